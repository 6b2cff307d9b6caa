// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The stations, with the slots of each group together. */

import { element, icon, say, show } from '../parts/elements.js';
import { activityOf, SIGNS, stockOf } from '../parts/stations.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function stationsView(team, choose) {
  const nothing = element('p.nothing', {}, 'The team file has no stations.');
  const list = element('div');
  /** @type {Map<string, ReturnType<typeof row>>} */
  const rows = new Map();
  let layout = '';

  /** @param {string} name */
  function row(name) {
    const [sign, stock, activity] = [icon(), element('span'), element('span.quiet')];
    const onclick = () => choose({ kind: 'place', id: name });
    const node = element('button.station', { type: 'button', onclick }, sign, element('b', {}, name), stock, activity);
    return { node, sign, stock, activity };
  }

  /** Rows outlast changes of state, so that they keep the focus. @param {import('../types.js').Station[]} stations */
  function arrange(stations) {
    rows.clear();
    list.replaceChildren();
    for (const group of new Set(['', ...stations.map((one) => one.group)])) {
      if (group) list.append(element('h2', {}, `Slots of ${group}`));
      for (const { name } of stations.filter((one) => one.group === group)) {
        const parts = row(name);
        rows.set(name, parts);
        list.append(parts.node);
      }
    }
  }

  return {
    name: 'stations',
    title: 'Stations',
    key: 's',
    node: element('section.view', {}, element('div.stations', {}, nothing, list)),
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      if (patch && !patch.stations) return;
      const stations = Object.values(team.now.stations);
      const wanted = JSON.stringify(stations.map((one) => [one.name, one.group]));
      if (wanted !== layout) arrange(stations);
      layout = wanted;
      nothing.hidden = stations.length > 0;
      for (const [name, parts] of rows) {
        const station = team.now.stations[`#${name}`];
        show(parts.sign, SIGNS[station.state]);
        say(parts.stock, stockOf(station));
        say(parts.activity, activityOf(station));
      }
    },
    mark() {},
  };
}
