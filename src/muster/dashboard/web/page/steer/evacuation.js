// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Starts and ends an evacuation. */

import { byId } from '../parts/elements.js';
import { confirm } from './confirm.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('./steering.js').Steering} steering
 */
export function evacuation(team, steering) {
  const start = byId('evacuate');
  const end = byId('end-evacuation');

  /** @param {boolean} is_evacuating @param {string} said */
  const ask = (is_evacuating, said) => steering.ask({ type: 'set_evacuation', is_evacuating }, () => said);

  start.addEventListener('click', async () => {
    const text = 'All robots leave their work and walk to the marked places. They use no lift.';
    if (await confirm('Evacuate the site?', text, 'Evacuate')) await ask(true, 'The evacuation has started.');
  });
  end.addEventListener('click', async () => {
    const text = 'Robots go back to work at once. See that the site is safe.';
    if (await confirm('End the evacuation?', text, 'End it')) await ask(false, 'The evacuation has ended.');
  });
  team.listen((patch) => {
    if (patch && !patch.controls) return;
    start.hidden = Boolean(team.now.controls.is_evacuating);
    end.hidden = !start.hidden;
  });
}
