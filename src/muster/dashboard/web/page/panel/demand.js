// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The team's forecast of orders, beside the orders that came. */

import { chart } from '../parts/chart.js';
import { element } from '../parts/elements.js';
import { barRow, group } from '../parts/figures.js';
import { plain } from '../parts/words.js';

/**
 * @typedef {object} Demand orders a minute; `expected` goes on into the future
 * @property {number[]} expected
 * @property {number[]} came
 * @property {{kind: string, place: string, expected: number, came: number}[]} origins per hour
 */

/** @param {number[]} values */
const sum = (values) => Math.round(values.reduce((a, b) => a + b, 0));

/** @param {Demand | undefined} demand */
export function demandGroups(demand) {
  if (!demand) return [];
  const { expected, came, origins } = demand;
  const ahead = expected.slice(came.length);
  const past = `In the last ${came.length} min, ${sum(came)} came (bars) and ${sum(expected.slice(0, came.length))} were expected (line).`;
  const peak = Math.max(1, ...origins.map((one) => one.expected));
  const rows = origins.map((one) =>
    barRow(`${one.place} (${plain(one.kind)})`, one.expected / peak, `${Math.round(one.expected)}`, `${Math.round(one.came)}`),
  );
  return [
    group(`${sum(ahead)} orders expected`, `in the next ${ahead.length} min`, picture(demand), element('p.quiet', {}, past)),
    ...(rows.length ? [group('Where orders begin', 'per hour: expected, and lately', ...rows)] : []),
  ];
}

/** @param {Demand} demand */
function picture({ expected, came }) {
  const node = chart('Orders a minute, expected and as they came');
  const peak = Math.max(1, ...expected, ...came);
  node.setAttribute('viewBox', `0 0 ${expected.length} ${peak}`);
  const [bars, line] = node.children;
  bars.setAttribute('d', came.map((count, minute) => `M${minute + 0.1} ${peak}v${-count}h0.8v${count}Z`).join(''));
  line.setAttribute('d', `M${expected.map((count, minute) => `${minute + 0.5} ${peak - count}`).join('L')}`);
  return node;
}
