// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * Draws robots, where they have been and where they are going.
 *
 * A disc in the colour of the squad, with an arrow the way it faces: full while it has work, an
 * outline while it has none. A ring around it: it leads. Whatever is wrong has a shape of its own.
 */

import { colourOf } from '../parts/squads.js';
import { writeName } from './names.js';

/** @typedef {import('../types.js').Robot} Robot */
/** @typedef {import('../types.js').Point} Point */
/** @typedef {import('./viewport.js').Viewport} Viewport */
/** @typedef {import('./colours.js').Colours} Colours */

const LABEL = '500 11px Inter, "Segoe UI", Roboto, system-ui, sans-serif';
/** Longer pieces of a walked path are no path: the robot lost its bearings there. */
const LEAP_M = 2;
/** Points of a walked path that are drawn for all; for the chosen robot it is the whole. */
const RECENT = 24;

/** @param {Viewport} view @returns {number} pixels */
export function robotRadius(view) {
  return Math.min(Math.max(0.24 * view.scale, 6), 15);
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{name: string, robot: Robot, pose: {x: number, y: number, yaw: number}, isLeader: boolean, isChosen: boolean}} one
 * @param {Colours} colours
 */
export function drawRobot(ink, view, { robot, pose, isLeader, isChosen }, colours) {
  const [left, top] = view.toScreen(pose.x, pose.y);
  const radius = robotRadius(view);
  const isLost = robot.mode === 'lost' || Boolean(robot.unheard_s);
  const squad = isLost ? colours['ink-quiet'] : colours.squads[colourOf(robot.squad)];
  const isBusy = Boolean(robot.task) && !isLost;
  ink.save();
  ink.translate(left, top);
  if (isChosen) {
    ink.fillStyle = colours.accent;
    ink.globalAlpha = 0.22;
    disc(ink, radius * 2.1);
    ink.fill();
    ink.globalAlpha = 1;
  }
  if (isLeader) {
    ink.strokeStyle = squad;
    ink.lineWidth = 1.5;
    disc(ink, radius + 4);
    ink.stroke();
  }
  ink.fillStyle = isBusy ? squad : colours.surface;
  ink.strokeStyle = squad;
  ink.lineWidth = 2;
  if (isLost) ink.setLineDash([3, 3]);
  disc(ink, radius);
  ink.fill();
  ink.stroke();
  ink.setLineDash([]);
  if (isLost) drawMark(ink, '?', colours['ink-quiet'], radius);
  else if (robot.mode === 'unfit') drawMark(ink, '!', isBusy ? colours.surface : colours.bad, radius);
  else drawArrow(ink, pose.yaw, radius, isBusy ? colours.surface : squad);
  if (robot.mode !== 'well' && !isLost) drawBadge(ink, radius, robot.mode, colours);
  ink.restore();
}

/**
 * A fallen robot: a large disc with a cross, and its name in a label. It is drawn before the other
 * robots, so that it covers none.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{name: string, pose: {x: number, y: number}}} one
 * @param {Colours} colours
 */
export function drawFallen(ink, view, { name, pose }, colours) {
  const radius = Math.max(2 * robotRadius(view), 18);
  const [left, top] = view.toScreen(pose.x, pose.y);
  ink.save();
  ink.translate(left, top);
  ink.fillStyle = colours.bad;
  for (const [size, alpha] of [[1.6, 0.25], [1, 1]]) {
    ink.globalAlpha = alpha;
    disc(ink, size * radius);
    ink.fill();
  }
  ink.strokeStyle = colours.surface;
  ink.lineWidth = radius / 4;
  ink.beginPath();
  for (const arm of [-radius / 2, radius / 2]) {
    ink.moveTo(-radius / 2, arm);
    ink.lineTo(radius / 2, -arm);
  }
  ink.stroke();
  const label = `${name} FALLEN`;
  ink.font = LABEL.replace('500 11px', '700 13px');
  const half = ink.measureText(label).width / 2 + 6;
  const x = left < 0 || left > view.width ? 0 : Math.min(Math.max(0, half - left), view.width - left - half);
  const y = (top < radius + 26 ? 1 : -1) * (radius + 14);
  ink.fillRect(x - half, y - 10, 2 * half, 20);
  ink.fillStyle = colours.surface;
  ink.textAlign = 'center';
  ink.textBaseline = 'middle';
  ink.fillText(label, x, y + 1);
  ink.restore();
}

/** @param {CanvasRenderingContext2D} ink @param {number} radius */
function disc(ink, radius) {
  ink.beginPath();
  ink.arc(0, 0, radius, 0, 2 * Math.PI);
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {number} yaw
 * @param {number} radius
 * @param {string} colour
 */
export function drawArrow(ink, yaw, radius, colour) {
  ink.save();
  ink.rotate(-yaw);
  ink.fillStyle = colour;
  ink.beginPath();
  ink.moveTo(radius * 0.68, 0);
  ink.lineTo(-radius * 0.45, radius * 0.5);
  ink.lineTo(-radius * 0.2, 0);
  ink.lineTo(-radius * 0.45, -radius * 0.5);
  ink.fill();
  ink.restore();
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {string} sign
 * @param {string} colour
 * @param {number} radius
 */
export function drawMark(ink, sign, colour, radius) {
  ink.fillStyle = colour;
  ink.font = `700 ${radius * 1.5}px system-ui, sans-serif`;
  ink.textAlign = 'center';
  ink.textBaseline = 'middle';
  ink.fillText(sign, 0, radius * 0.1);
}

/**
 * A triangle at the upper right: look at this one.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {number} radius
 * @param {string} mode
 * @param {Colours} colours
 */
function drawBadge(ink, radius, mode, colours) {
  const size = Math.max(radius * 0.62, 5);
  const [x, y] = [radius * 0.85, -radius * 0.85];
  ink.fillStyle = mode === 'unfit' ? colours.bad : colours.warn;
  ink.strokeStyle = colours.floor;
  ink.lineWidth = 1.5;
  ink.beginPath();
  ink.moveTo(x, y - size);
  ink.lineTo(x + size, y + size * 0.75);
  ink.lineTo(x - size, y + size * 0.75);
  ink.closePath();
  ink.fill();
  ink.stroke();
}

/**
 * Names, the chosen robot's first; one that would lie over another is left out.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{name: string, pose: {x: number, y: number}, isChosen: boolean}[]} robots
 * @param {Colours} colours
 */
export function drawNames(ink, view, robots, colours) {
  const radius = robotRadius(view);
  /** @type {[number, number, number][]} */
  const taken = [];
  ink.font = LABEL;
  ink.textAlign = 'center';
  ink.textBaseline = 'bottom';
  ink.lineJoin = 'round';
  ink.lineWidth = 3;
  ink.strokeStyle = colours.floor;
  ink.fillStyle = colours.ink;
  for (const { name, pose } of [...robots].sort((a, b) => Number(b.isChosen) - Number(a.isChosen))) {
    const [left, top] = view.toScreen(pose.x, pose.y);
    const half = name.length * 3.3;
    const line = top - radius - 8; // above an alert's ring
    if (taken.some(([x, y, other]) => Math.abs(x - left) < half + other && Math.abs(y - line) < 13)) {
      continue;
    }
    taken.push([left, line, half]);
    ink.strokeText(name, left, line);
    writeName(ink, name, left, line);
  }
}

/**
 * Where a robot has been: the longer ago, the fainter.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Point[]} points
 * @param {string} colour
 * @param {boolean} isChosen
 */
export function drawWalked(ink, view, points, colour, isChosen) {
  const PIECES = 4;
  const shown = isChosen ? points : points.slice(-RECENT);
  ink.strokeStyle = colour;
  ink.lineWidth = isChosen ? 2.5 : 2;
  ink.lineJoin = 'round';
  const size = Math.ceil(shown.length / PIECES);
  for (let piece = 0; piece < PIECES; piece++) {
    ink.globalAlpha = ((piece + 1) / PIECES) * (isChosen ? 0.55 : 0.22);
    ink.beginPath();
    let [lastX, lastY] = [Infinity, Infinity];
    // Each piece begins where the one before ends.
    for (const [x, y] of shown.slice(Math.max(piece * size - 1, 0), (piece + 1) * size)) {
      const at = view.toScreen(x, y);
      if (Math.hypot(x - lastX, y - lastY) > LEAP_M) ink.moveTo(...at);
      else ink.lineTo(...at);
      [lastX, lastY] = [x, y];
    }
    ink.stroke();
  }
  ink.globalAlpha = 1;
}

/**
 * Where a robot is going: dashes, and a ring at the end.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Point[]} way from where the robot is
 * @param {string} colour
 * @param {number} strength 0 to 1
 */
export function drawWay(ink, view, way, colour, strength) {
  if (way.length < 2) return;
  ink.strokeStyle = colour;
  ink.globalAlpha = strength;
  ink.lineWidth = 1.8;
  ink.setLineDash([5, 5]);
  ink.beginPath();
  for (const [x, y] of way) ink.lineTo(...view.toScreen(x, y));
  ink.stroke();
  ink.setLineDash([]);
  const [x, y] = view.toScreen(...way[way.length - 1]);
  ink.lineWidth = 2;
  ink.beginPath();
  ink.arc(x, y, 4.5, 0, 2 * Math.PI);
  ink.stroke();
  ink.globalAlpha = 1;
}
