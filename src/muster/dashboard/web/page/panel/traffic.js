// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Tasks per hour and waiting by cause. While this view is open, the map shows where robots wait. */

import { longestWait } from '../map/heat.js';
import { chart, plot } from '../parts/chart.js';
import { element } from '../parts/elements.js';
import { barRow, group } from '../parts/figures.js';
import { duration } from '../parts/words.js';
import { demandGroups } from './demand.js';
import { holdupGroups, holdups } from './holdups.js';

/** @typedef {import('../types.js').Traffic} Traffic */
/** @typedef {import('../types.js').Waited} Waited */

/** @param {import('../map/map.js').TeamMap} map */
export function trafficView(map) {
  const list = element('div.groups.traffic', { tabindex: 0, role: 'group', 'aria-label': 'Traffic' });
  const node = element('section.view', {}, element('div'), list);
  let shown = '';

  function update() {
    if (node.hidden) return;
    const { traffic } = map;
    const present = holdups(map.team.now);
    const { demand } = map.team.now.controls;
    const content = JSON.stringify([traffic, present, demand]);
    if (content === shown) return;
    shown = content;
    const nothing = element('p.nothing', {}, 'Nothing has been measured yet.');
    list.replaceChildren(...holdupGroups(present), ...demandGroups(demand), ...(traffic.span_s ? [throughput(traffic), ...waiting(traffic)] : [nothing]));
  }

  map.onLookBack = update;
  return {
    name: 'traffic',
    title: 'Traffic',
    node,
    update,
    mark() {},
    /** @param {boolean} isOpen */
    toggle: (isOpen) => map.showHeat(isOpen),
  };
}

/** @param {Traffic} traffic */
function throughput({ tasks_per_hour = 0, done, span_s = 0, trend = [], trend_s = 0 }) {
  const rates = trend.map(([, rate]) => rate);
  const peak = Math.max(...rates, 0);
  const picture = chart('Tasks per hour over time');
  plot(picture, rates.map((rate) => rate / (peak || 1)));
  const latest = Math.round(rates.at(-1) ?? 0);
  return group(
    `${Math.round(tasks_per_hour)} tasks per hour`,
    `${done} done in ${duration(span_s)}`,
    picture,
    element('p.quiet', {}, `Mean of up to ${duration(trend_s)}: now ${latest}, at best ${Math.round(peak)}`),
  );
}

/** @param {Traffic} traffic */
function waiting(traffic) {
  const { causes = [], resources = [], levels = [], waited_share = 0, cell_m } = traffic;
  if (!causes.length) return [element('p.nothing', {}, 'No robot has waited.')];
  const scale = element('p.heat-scale', {}, '0 s', element('i'), duration(longestWait(traffic)));
  return [
    group('Waiting by cause', `${percent(waited_share)} of working time`, ...rows(causes)),
    group('Where robots wait', `on the map, in squares of ${cell_m} m`, scale),
    ...(resources.length ? [group('Most waited for', '', ...rows(resources))] : []),
    ...(levels.length > 1 ? levels : []).map((one) =>
      group(one.level, `${Math.round(one.tasks_per_hour)} tasks per hour`, ...rows(one.causes)),
    ),
  ];
}

/** @param {Waited[]} waits the longest first */
function rows(waits) {
  return waits.map(({ cause, name, seconds, share }) =>
    barRow(name ? `${name} (${cause})` : cause, seconds / (waits[0].seconds || 1), duration(seconds), percent(share)),
  );
}

/** @param {number} share */
function percent(share) {
  return `${(100 * share).toFixed(1)} %`;
}
