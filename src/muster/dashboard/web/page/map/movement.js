// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws, beneath the robots, where they have been, what they hold and where they are going. */

import { colourOf } from '../parts/squads.js';
import { drawWalked, drawWay } from './robots.js';
import { drawHeld, drawRoute, drawWaitsFor } from './traffic.js';

/** @typedef {import('../types.js').Point} Point */
/** @typedef {import('../types.js').Robot} Robot */
/** @typedef {{x: number, y: number}} Pose */
/** @typedef {{ink: CanvasRenderingContext2D, view: import('./viewport.js').Viewport, colours: import('./colours.js').Colours, levels: import('./levels.js').Levels}} Canvas */

/** Also that of robots on other levels, such as the cabin of a lift. @param {Canvas} canvas @param {Robot[]} robots */
export function drawHeldFloor({ ink, view, colours, levels }, robots) {
  for (const { held = [], mode, squad } of robots) {
    const [colour, strength] = mode === 'lost' ? [colours.bad, 0.25] : [colours.squads[colourOf(squad)], 0.14];
    for (const band of held) if (levels.has(band.line[0][2])) drawHeld(ink, view, band, colour, strength);
  }
}

/**
 * The controller's route is a full line. Dashes are the server's estimate of the rest.
 *
 * @param {Canvas} canvas
 * @param {{robot: Robot, pose: Pose, isChosen: boolean}} one
 * @param {Point[]} walked
 */
export function drawCourse({ ink, view, colours, levels }, { robot, pose, isChosen }, walked) {
  const colour = colours.squads[colourOf(robot.squad)];
  /** @type {Point} */
  const here = [pose.x, pose.y, robot.level];
  if (walked.length) drawWalked(ink, view, levels.stretches([...walked, here]).at(-1) ?? [], colour, isChosen);
  if (robot.mode === 'lost') return;
  const { way = [], route } = robot;
  const later = isChosen ? [way.at(-1) ?? here, ...(robot.later ?? [])] : [];
  for (const part of levels.stretches(later)) drawWay(ink, view, part, colour, 0.45);
  const isRouted = route !== undefined && route.length > 1;
  if (isRouted && levels.has(route[0][2])) drawRoute(ink, view, route, colour, isChosen ? 1 : 0.7);
  if (route && !isChosen) return;
  const strength = route ? 0.45 : isChosen ? 1 : 0.55;
  for (const part of levels.stretches([here, ...way])) drawWay(ink, view, part, colour, strength);
}

/** @param {Canvas} canvas @param {{name: string, pose: Pose, waitsFor?: string}[]} bodies that are shown */
export function drawWaits({ ink, view, colours }, bodies) {
  const poses = new Map(bodies.map((one) => [one.name, one.pose]));
  for (const { pose, waitsFor } of bodies) {
    const other = poses.get(waitsFor ?? '');
    if (other) drawWaitsFor(ink, view, pose, other, colours.bad);
  }
}
