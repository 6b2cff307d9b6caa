// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The closed lanes, and two ways to find the lane that is to be closed. */

import { field, select } from '../compose/fields.js';
import { nearestLane } from '../map/hits.js';
import { element, icon } from '../parts/elements.js';

/** [px] A finger need not hit the line. */
const REACH_PX = 60;

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('../map/map.js').TeamMap} map
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function closureDetails(team, map, choose) {
  const open = (/** @type {string} */ id) => id && choose({ kind: 'lane', id });
  const lanes = (team.now.floor.lanes ?? []).map((ends) => [ends.join('|'), ends.join(' to ')]);
  const picker = select([['', 'choose'], ...lanes], { onchange: () => open(picker.value) });
  const closed = element('div.choices');
  const list = element('div.field', {}, element('span', {}, 'Closed now'), closed);
  let shown = null;
  map.askForPlaces(([x, y]) => open(nearestLane(...map.view.toScreen(x, y), map.view, map.levels.floor, REACH_PX)?.id ?? ''));
  return {
    title: 'Close a lane',
    sign: icon('minus'),
    node: element('div.body.composer', {}, element('p', {}, 'Click on or near the lane on the map.'), field('Or choose the lane', picker), list),
    close: () => map.askForPlaces(null),
    update() {
      const entries = Object.entries(team.now.closed);
      if (entries.join() === shown) return true;
      shown = entries.join();
      list.hidden = !entries.length;
      closed.replaceChildren(...entries.map(([id, ends]) => element('button.button', { type: 'button', onclick: () => open(id) }, ends.join(' to '))));
      return true;
    },
  };
}
