// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The present state of traffic in words: who waits for whom, and the doors and lifts. */

import { element } from '../parts/elements.js';
import { group } from '../parts/figures.js';
import { doing } from '../parts/words.js';

/** @typedef {import('../types.js').Document} Document */

/** Titles with their lines, each a name and a text. @param {Document} now @returns {[string, string[][]][]} */
export function holdups(now) {
  const bodies = { ...now.robots, ...now.vehicles };
  const waiting = Object.keys(bodies).filter((name) => bodies[name].waits_for && bodies[name].mode !== 'lost');
  const passages = [
    ...Object.entries(now.doors).map(([key, door]) => [key.slice(1), `door, ${stateOf(door, door.state)}`]),
    ...Object.entries(now.lifts).map(([key, lift]) => [key.slice(1), `lift, ${liftInWords(lift)}`]),
  ];
  return [
    ['Who waits for whom', waiting.map((name) => [name, chainOf(name, now, bodies)])],
    ['Doors and lifts', passages],
  ];
}

/** @param {ReturnType<typeof holdups>} parts */
export function holdupGroups(parts) {
  const line = (/** @type {string[]} */ [name, text]) => element('p', {}, element('b', {}, name), ` ${text}`);
  return parts.filter(([, lines]) => lines.length).map(([title, lines]) => group(title, 'now', ...lines.map(line)));
}

/** Follows the waits to the robot that waits for no other. @param {string} first @param {Document} now @param {Document['robots']} bodies */
function chainOf(first, now, bodies) {
  const chain = [first];
  for (let next = bodies[first].waits_for; next && bodies[next]; next = bodies[next].waits_for) {
    const isCircle = chain.includes(next);
    chain.push(next);
    if (isCircle) return `→ ${chain.slice(1).join(' → ')}: they wait for each other`;
    if (bodies[next].mode === 'lost') break;
  }
  return `→ ${chain.slice(1).join(' → ')}: ${doing(chain[chain.length - 1], now)}`;
}

/** @param {import('../types.js').Door} one @param {string} known */
function stateOf({ state, doubt }, known) {
  return state === 'unknown' ? `unknown: ${doubt}` : known;
}

/** @param {import('../types.js').Lift} lift */
function liftInWords(lift) {
  const { state, level, user, waiting } = lift;
  const known = state === 'out_of_service' ? 'out of service' : level ? `open on ${level}` : 'shut or moving';
  const queue = waiting.length ? `next: ${waiting.join(', ')}` : '';
  return [stateOf(lift, known), user && `reserved by ${user}`, queue].filter(Boolean).join('; ');
}
