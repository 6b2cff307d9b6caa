// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The form with which an operator tells a robot where it stands. */

import { element } from '../parts/elements.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} name of the robot
 * @param {import('../steer/steering.js').Steering} steering
 */
export function locateForm(team, name, steering) {
  const places = Object.keys(team.now.floor.places ?? {}).map((value) => element('option', { value }));
  const where = element('input', {
    list: 'locate-places',
    required: true,
    placeholder: 'A place, or x,y,yaw',
    'aria-label': 'Where the robot stands',
  });
  /** @param {Event} event */
  function onsubmit(event) {
    event.preventDefault();
    steering.operate(name, 'locate', where.value.trim());
  }
  return element(
    'form.choices',
    { onsubmit, hidden: Boolean(steering.mayNot) },
    where,
    element('datalist', { id: 'locate-places' }, ...places),
    element('button.button', { type: 'submit' }, 'Locate'),
    element('button.button', { type: 'button', onclick: () => steering.operate(name, 'confirm-pose') }, 'Confirm its pose'),
  );
}
