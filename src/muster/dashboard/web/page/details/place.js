// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** One place of the roadmap, and what is to be done there. */

import { element, icon } from '../parts/elements.js';
import { isOpen, plain, STATES } from '../parts/words.js';
import { stationDetails } from './station.js';

const MOST = 6;

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} name
 * @param {import('../steer/steering.js').Steering} steering
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function placeDetails(team, name, steering, choose) {
  const station = stationDetails(team, name, steering);
  const tasks = element('ul');
  const send = () => choose({ kind: 'new', id: name });
  const choices = element(
    'div.choices',
    { hidden: Boolean(steering.mayNot) },
    element('button.button', { type: 'button', onclick: send }, 'New task here'),
  );
  let shown = '';
  return {
    title: name,
    sign: icon('fit'),
    node: element('div.body', {}, station.node, tasks, choices),
    update() {
      station.update();
      const here = Object.entries(team.now.tasks).filter(
        ([, task]) => isOpen(task) && task.stops.includes(name),
      );
      const rows = here.slice(0, MOST).map(([id, task]) => `${id}: ${plain(task.kind)}, ${STATES[task.state]}`);
      if (here.length > MOST) rows.push(`and ${here.length - MOST} more`);
      if (!rows.length) rows.push('No open task comes here.');
      if (rows.join() !== shown) {
        shown = rows.join();
        tasks.replaceChildren(...rows.map((text) => element('li', {}, text)));
      }
      return name in (team.now.floor.places ?? {});
    },
  };
}
