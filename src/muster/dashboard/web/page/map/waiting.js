// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws the places of tasks that nobody has yet, with how many there are. */

/** @typedef {import('../types.js').Document} Document */
/** @typedef {import('../types.js').Stop} Stop */
/** @typedef {import('../types.js').Point} Point */

const ASIDE_PX = 13;

/**
 * @param {Document['tasks']} tasks
 * @param {Document['floor']} floor
 * @returns {{at: Point, count: number}[]}
 */
export function placesOfWaiting(tasks, floor) {
  /** @type {Map<string, {at: Point, count: number}>} */
  const places = new Map();
  for (const task of Object.values(tasks)) {
    const at = task.state === 'PENDING' && pointOf(task.stops[0], floor);
    if (!at) continue;
    const key = at.join();
    const known = places.get(key);
    if (known) known.count++;
    else places.set(key, { at, count: 1 });
  }
  return [...places.values()];
}

/**
 * @param {Stop | undefined} stop
 * @param {Document['floor']} floor
 * @returns {Point | null}
 */
export function pointOf(stop, floor) {
  if (!stop) return null;
  if (typeof stop !== 'string') return stop;
  const place = floor.places?.[stop];
  return place ? [place.x, place.y, place.level] : null;
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {import('./viewport.js').Viewport} view
 * @param {{at: Point, count: number}[]} places
 * @param {import('./colours.js').Colours} colours
 */
export function drawWaiting(ink, view, places, colours) {
  ink.font = '600 11px Inter, "Segoe UI", Roboto, system-ui, sans-serif';
  ink.textAlign = 'center';
  ink.textBaseline = 'middle';
  for (const { at, count } of places) {
    const [x, y] = view.toScreen(...at);
    // Beside the place: a robot may stand on it.
    const [left, top] = [x + ASIDE_PX, y - ASIDE_PX];
    const width = 8 + 7 * String(count).length;
    ink.fillStyle = colours.warn;
    ink.strokeStyle = colours.floor;
    ink.lineWidth = 2;
    ink.beginPath();
    ink.roundRect(left - width / 2, top - 8, width, 16, 4);
    ink.stroke();
    ink.fill();
    ink.fillStyle = colours.floor;
    ink.fillText(String(count), left, top + 0.5);
  }
}
