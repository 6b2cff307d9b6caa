// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The heat map of where robots wait. */

/** @typedef {import('../types.js').Traffic} Traffic */

/** From the shortest wait to the longest, as `.heat-scale` in the style sheet. */
const RAMP = [
  [255, 224, 138],
  [240, 124, 30],
  [165, 15, 21],
];
/** So that a cell can be seen from far away. */
const SMALLEST_PX = 5;

/** The longest wait in any cell of any level, in seconds. @param {Traffic} traffic */
export function longestWait(traffic) {
  return Math.max(0, ...(traffic.levels ?? []).map((level) => level.cells[0]?.[2] ?? 0));
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {import('./viewport.js').Viewport} view
 * @param {Traffic} traffic
 * @param {import('./levels.js').Levels} levels
 */
export function drawHeat(ink, view, traffic, levels) {
  const longest = longestWait(traffic);
  const side = traffic.cell_m ?? 0;
  const size = Math.max(side * view.scale, SMALLEST_PX);
  for (const { level, cells } of traffic.levels ?? []) {
    if (!levels.has(level)) continue;
    // The longest waits last, on top.
    for (const [column, row, seconds] of [...cells].reverse()) {
      const [left, top] = view.toScreen((column + 0.5) * side, (row + 0.5) * side);
      ink.fillStyle = colourOf(Math.sqrt(seconds / longest));
      ink.fillRect(left - size / 2, top - size / 2, size, size);
    }
  }
}

/** @param {number} heat 0 to 1 */
function colourOf(heat) {
  const [from, to, part] = heat < 0.5 ? [RAMP[0], RAMP[1], 2 * heat] : [RAMP[1], RAMP[2], 2 * heat - 1];
  return `rgb(${from.map((value, index) => Math.round(value + (to[index] - value) * part)).join(' ')} / 0.85)`;
}
