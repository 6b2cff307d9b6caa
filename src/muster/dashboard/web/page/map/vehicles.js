// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * Draws vehicles as squares, filled while they have work, and grey if another system commands them.
 *
 * The base is a band as wide as the vehicle, since that floor is taken. The horizon is dashed.
 */

import { drawArrow, drawMark, drawWay, robotRadius } from './robots.js';

/** @typedef {import('../types.js').Point} Point */
/** @typedef {import('../types.js').Vehicle} Vehicle */
/** @typedef {import('./colours.js').Colours} Colours */
/** @typedef {import('./viewport.js').Viewport} Viewport */
/** @typedef {{vehicle: Vehicle, pose: {x: number, y: number, yaw: number}, isChosen: boolean}} Shown */

/** @param {Vehicle} vehicle @param {Colours} colours */
function colourOf(vehicle, colours) {
  return vehicle.is_watched ? colours['ink-quiet'] : colours.accent;
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Shown} one
 * @param {Colours} colours
 */
export function drawOrder(ink, view, { vehicle, pose }, colours) {
  /** @type {Point[]} */
  const base = [[pose.x, pose.y], ...vehicle.base];
  ink.save();
  ink.strokeStyle = colourOf(vehicle, colours);
  ink.globalAlpha = 0.25;
  ink.lineWidth = Math.max(2 * vehicle.radius * view.scale, 6);
  ink.lineCap = ink.lineJoin = 'round';
  ink.beginPath();
  for (const [x, y] of base) ink.lineTo(...view.toScreen(x, y));
  ink.stroke();
  ink.restore();
  drawWay(ink, view, [base[base.length - 1], ...vehicle.horizon], colourOf(vehicle, colours), 0.8);
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Shown} one
 * @param {Colours} colours
 */
export function drawVehicle(ink, view, { vehicle, pose, isChosen }, colours) {
  const half = robotRadius(view);
  const colour = colourOf(vehicle, colours);
  const isLost = vehicle.mode === 'lost';
  const isBusy = Boolean(vehicle.task) && !isLost;
  ink.save();
  ink.translate(...view.toScreen(pose.x, pose.y));
  ink.save();
  ink.rotate(-pose.yaw);
  if (isChosen) {
    ink.fillStyle = colours.accent;
    ink.globalAlpha = 0.22;
    ink.fillRect(-1.8 * half, -1.8 * half, 3.6 * half, 3.6 * half);
    ink.globalAlpha = 1;
  }
  ink.fillStyle = isBusy ? colour : colours.surface;
  ink.strokeStyle = colour;
  ink.lineWidth = 2;
  if (isLost) ink.setLineDash([3, 3]);
  ink.fillRect(-half, -half, 2 * half, 2 * half);
  ink.strokeRect(-half, -half, 2 * half, 2 * half);
  ink.restore();
  if (isLost) drawMark(ink, '?', colours['ink-quiet'], half);
  else if (vehicle.mode === 'unfit') drawMark(ink, '!', isBusy ? colours.surface : colours.bad, half);
  else drawArrow(ink, pose.yaw, half, isBusy ? colours.surface : colour);
  ink.restore();
}
