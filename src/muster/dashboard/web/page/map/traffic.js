// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws what the traffic controller knows: held floor, routes, and who waits for whom. */

import { robotRadius } from './robots.js';

/** @typedef {import('../types.js').Point} Point */
/** @typedef {import('./viewport.js').Viewport} Viewport */

const HEAD_PX = 8;

/**
 * One band of held floor. Its round ends make a disc of a single point.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{line: Point[], radius: number}} band
 * @param {string} colour
 * @param {number} strength 0 to 1
 */
export function drawHeld(ink, view, { line, radius }, colour, strength) {
  const [left, top] = view.toScreen(line[0][0], line[0][1]);
  // Browsers leave out a line without length.
  trace(ink, [[left + 0.01, top], ...line.map(([x, y]) => view.toScreen(x, y))], colour, 2 * radius * view.scale, strength);
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Point[]} route
 * @param {string} colour
 * @param {number} strength 0 to 1
 */
export function drawRoute(ink, view, route, colour, strength) {
  if (route.length < 2) return;
  const points = route.map(([x, y]) => view.toScreen(x, y));
  const [left, top] = points[points.length - 1];
  trace(ink, points, colour, 2, strength);
  trace(ink, [[left, top], [left + 0.01, top]], colour, 8, strength);
}

/**
 * An arrow from a robot to the one that holds it up. It is bent, so that both of a pair show.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{x: number, y: number}} from
 * @param {{x: number, y: number}} to
 * @param {string} colour
 */
export function drawWaitsFor(ink, view, from, to, colour) {
  const [[x1, y1], [x2, y2]] = [view.toScreen(from.x, from.y), view.toScreen(to.x, to.y)];
  const [length, gap] = [Math.hypot(x2 - x1, y2 - y1), robotRadius(view) + 2];
  const bend = Math.min(Math.max(length / 4, 2 * gap), 60);
  ink.save();
  ink.translate(x2, y2);
  ink.rotate(Math.atan2(y1 - y2, x1 - x2));
  const angle = Math.atan2(bend, length / 2);
  const [dx, dy] = [gap * Math.cos(angle), gap * Math.sin(angle)];
  ink.strokeStyle = ink.fillStyle = colour;
  ink.lineWidth = 2;
  ink.beginPath();
  ink.moveTo(length - dx, dy);
  ink.quadraticCurveTo(length / 2, bend, dx, dy);
  ink.stroke();
  ink.rotate(angle);
  ink.beginPath();
  ink.moveTo(gap - 1, 0);
  ink.lineTo(gap + HEAD_PX, HEAD_PX / 1.7);
  ink.lineTo(gap + HEAD_PX, -HEAD_PX / 1.7);
  ink.fill();
  ink.restore();
}

/** @param {CanvasRenderingContext2D} ink @param {number[][]} points @param {string} colour @param {number} width @param {number} strength */
function trace(ink, points, colour, width, strength) {
  ink.save();
  ink.strokeStyle = colour;
  ink.globalAlpha = strength;
  ink.lineWidth = width;
  ink.lineCap = ink.lineJoin = 'round';
  ink.beginPath();
  for (const [left, top] of points) ink.lineTo(left, top);
  ink.stroke();
  ink.restore();
}
