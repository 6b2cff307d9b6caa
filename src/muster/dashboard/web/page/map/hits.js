// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** What lies under a pixel of the map: a robot, else a place, else a lane. */

/** @typedef {import('../types.js').Choice} Choice */

const NEAR_PX = 11;
const BESIDE_PX = 6;

/**
 * @param {number} left
 * @param {number} top
 * @param {import('./viewport.js').Viewport} view
 * @param {{name: string, pose: {x: number, y: number}}[]} robots
 * @param {import('../types.js').Floor} floor
 * @returns {Choice | null}
 */
export function hit(left, top, view, robots, floor) {
  const { places = {} } = floor;
  /** @type {Choice | null} */
  let found = null;
  let nearest = Math.max(NEAR_PX, 0.3 * view.scale);
  for (const { name, pose } of robots) {
    const [x, y] = view.toScreen(pose.x, pose.y);
    const gap = Math.hypot(x - left, y - top);
    if (gap < nearest) [found, nearest] = [{ kind: 'robot', id: name }, gap];
  }
  if (found) return found;
  nearest = NEAR_PX;
  for (const [name, place] of Object.entries(places)) {
    const [x, y] = view.toScreen(place.x, place.y);
    const gap = Math.hypot(x - left, y - top);
    if (gap < nearest) [found, nearest] = [{ kind: 'place', id: name }, gap];
  }
  return found ?? nearestLane(left, top, view, floor, BESIDE_PX);
}

/**
 * @param {number} left
 * @param {number} top
 * @param {import('./viewport.js').Viewport} view
 * @param {import('../types.js').Floor} floor
 * @param {number} nearest [px] within which it must be
 * @returns {Choice | null}
 */
export function nearestLane(left, top, view, { places = {}, lanes = [] }, nearest) {
  /** @type {Choice | null} */
  let found = null;
  for (const [a, b] of lanes) {
    const [from, to] = [places[a], places[b]];
    if (!from || !to) continue;
    const gap = gapToLine(left, top, view.toScreen(from.x, from.y), view.toScreen(to.x, to.y));
    if (gap < nearest) [found, nearest] = [{ kind: 'lane', id: `${a}|${b}` }, gap];
  }
  return found;
}

/**
 * @param {number} x
 * @param {number} y
 * @param {[number, number]} from
 * @param {[number, number]} to
 */
function gapToLine(x, y, [x1, y1], [x2, y2]) {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const along = ((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy || 1);
  const share = Math.min(Math.max(along, 0), 1);
  return Math.hypot(x - x1 - share * dx, y - y1 - share * dy);
}
