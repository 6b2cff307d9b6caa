// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws each station as a frame around its place, filled as far as the station is. */

const SIDE_M = 0.7;
/** @type {Record<string, string>} */
const COLOURS = { faulty: 'bad', unknown: 'warn' };

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {import('./viewport.js').Viewport} view
 * @param {import('../types.js').Station[]} stations
 * @param {import('../types.js').Floor['places']} places of the level that is shown
 * @param {import('./colours.js').Colours} colours
 */
export function drawStations(ink, view, stations, places, colours) {
  const side = Math.min(Math.max(SIDE_M * view.scale, 10), 17);
  ink.save();
  ink.lineWidth = 1.5;
  for (const { name, state, count, capacity } of stations) {
    const at = places?.[name];
    if (!at) continue;
    const [x, y] = view.toScreen(at.x, at.y);
    const filled = side * (state === 'full' ? 1 : (count ?? 0) / capacity);
    ink.strokeStyle = ink.fillStyle = colours[COLOURS[state] ?? 'good'];
    ink.setLineDash(state in COLOURS ? [3, 3] : []);
    ink.globalAlpha = 1;
    ink.strokeRect(x - side / 2, y - side / 2, side, side);
    ink.globalAlpha = 0.3;
    ink.fillRect(x - side / 2, y + side / 2 - filled, side, filled);
  }
  ink.restore();
}
