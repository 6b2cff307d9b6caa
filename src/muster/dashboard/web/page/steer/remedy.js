// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The button that carries out the remedy of an alert, after saying what will happen. */

import { element } from '../parts/elements.js';
import { confirm } from './confirm.js';

/** @typedef {import('../types.js').Remedy} Remedy */

const MAY_MOVE = 'Robots may move at once. See that nobody is near them.';
/** @type {Record<string, (given: Remedy['arguments']) => string>} */
const WARNINGS = {
  clear_floor: ({ robot }) => `Others will walk where ${robot} was. Do this only if its body has been taken away.`,
  get_up: ({ robot }) => `${robot} moves at once, by its maker's routine. See that nobody is near it.`,
  confirm_pose: ({ robot }) => `${robot} must really stand where the map shows it. ${MAY_MOVE}`,
  lift_limits: ({ robot }) => `Whatever made the silent node restrict ${robot} must be gone. ${MAY_MOVE}`,
  help_take: ({ robot }) => `Only you can then answer or drive ${robot}, under Help.`,
  help_give_up: ({ robot }) => `${robot} gives its task up. ${MAY_MOVE}`,
  take_back: () => 'Robots that are at it stop and hold, and do not get it again.',
  confirm: ({ outcome }) =>
    outcome === 'repeat' ? `If the step did run, it now runs twice. A machine may start at once. ${MAY_MOVE}` : MAY_MOVE,
  cancel: () => 'Robots that are at it stop and hold. Tasks that wait for it end too.',
  remove_load: ({ name }) => `The team forgets where ${name} was left.`,
  skip_delivery: () => 'The receiver never gets what it has refused. Later events are sent.',
};

/**
 * @param {import('./steering.js').Steering} steering
 * @param {Remedy} remedy
 * @param {(choice: import('../types.js').Choice) => void} [choose] opens the form for a missing place
 */
export function remedyButton(steering, remedy, choose) {
  const { label, operation, arguments: given } = remedy;
  async function onclick() {
    if (operation === 'locate' && !given.where) choose?.({ kind: 'robot', id: String(given.robot) });
    else if (await confirm(label, WARNINGS[operation]?.(given) ?? MAY_MOVE, 'Confirm')) await steering.remedy(remedy);
  }
  return element('button.button.remedy', { type: 'button', onclick }, `${label} …`);
}

/** For a robot or vehicle that is lost. @param {import('./steering.js').Steering} steering @param {string} robot */
export function clearFloorButton(steering, robot) {
  const label = 'I have carried it away: free its floor';
  return remedyButton(steering, { label, operation: 'clear_floor', arguments: { robot } });
}
