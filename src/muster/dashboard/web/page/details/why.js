// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Why a task is with its robots: the team's own words, and what each robot offered. */

import { element, prose } from '../parts/elements.js';
import { plain } from '../parts/words.js';

/**
 * @typedef {object} Explanation
 * @property {string} summary
 * @property {{robot: string, won: boolean, cost: number, terms: Record<string, number>}[]} offers
 * @property {Record<string, string>} refusals
 * @property {string[]} silent
 */

/** @param {Explanation} explanation */
export function why({ summary, offers, refusals, silent }) {
  const terms = [...new Set(offers.flatMap((offer) => Object.keys(offer.terms)))];
  const others = [
    ...Object.entries(refusals).map(([robot, reason]) => `${robot} made no offer: ${reason}`),
    ...silent.map((robot) => `${robot} did not answer in time`),
  ];
  const account = element('p', {}, ...prose(summary));
  const isAwarded = offers.some((offer) => offer.won);
  const node = element('div.why', {}, ...(isAwarded ? [] : [account]));
  if (offers.length) {
    const unit = element('p.quiet', {}, 'Offers: the cost to the team, in weighted seconds. Less is better.');
    node.append(unit, compared(offers, terms), legend(terms));
  }
  if (others.length) {
    node.append(element('ul.quiet', {}, ...others.map((text) => element('li', {}, text))));
  }
  if (isAwarded) node.append(element('details', {}, element('summary', {}, 'How it was awarded'), account));
  return node;
}

/** @param {Explanation['offers']} offers @param {string[]} terms */
function compared(offers, terms) {
  const dearest = Math.max(...offers.map((offer) => sum(offer.terms)), 1e-9);
  return element(
    'div.offers',
    {},
    ...offers.map((offer) =>
      element(
        `div.offer${offer.won ? '.won' : ''}`,
        {},
        element('span', {}, offer.robot),
        bars(offer.terms, terms, dearest),
        element('span.number', {}, offer.cost.toFixed(1)),
      ),
    ),
  );
}

/** @param {string[]} terms */
function legend(terms) {
  return element(
    'p.terms',
    {},
    ...terms.map((name, index) => element('span', {}, element(`i.term-${index % 8}`), plain(name))),
  );
}

/** @param {Record<string, number>} costs @param {string[]} terms @param {number} dearest */
function bars(costs, terms, dearest) {
  const node = element('span.bar-of-terms', { 'aria-hidden': 'true' });
  terms.forEach((name, index) => {
    if (!(costs[name] > 0)) return;
    const part = element(`i.term-${index % 8}`, { title: `${plain(name)} ${costs[name].toFixed(1)}` });
    part.style.width = `${(100 * costs[name]) / dearest}%`;
    node.append(part);
  });
  return node;
}

/** What a task saves counts less than nothing, and has no bar. @param {Record<string, number>} costs */
function sum(costs) {
  return Object.values(costs).reduce((total, cost) => total + Math.max(cost, 0), 0);
}
