// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Rings the subject of each open alert, around any names. The ring is dashed once somebody has seen the alert. */

import { spareNames } from './names.js';
import { drawMark, robotRadius } from './robots.js';
import { pointOf } from './waiting.js';

/** @typedef {import('../types.js').Point} Point */

/**
 * Where the subject of an alert is: nowhere, at one point, or at each landing of a lift.
 *
 * @param {import('../types.js').Alert} alert
 * @param {import('../live/team.js').Team['now']} now
 * @returns {(Point | null | undefined)[]}
 */
function pointsOf({ subject, subject_kind: kind, where }, { floor, stations, tasks }) {
  if (where) return [where];
  const named = (/** @type {any[]} */ things = []) => things.filter((one) => one.name === subject);
  if (kind === 'door') return named(floor.doors).map(({ posts: [a, b, c, d], level }) => [(a + c) / 2, (b + d) / 2, level]);
  const stops = {
    lift: named(floor.lifts).flatMap((lift) => lift.places),
    lane: subject.split(' to '),
    station: Object.values(stations).flatMap(({ name, group }) => ([name, group].includes(subject) ? [name] : [])),
    task: tasks[subject]?.stops?.slice(0, 1),
  }[kind];
  return (stops ?? []).map((stop) => pointOf(stop, floor));
}

/**
 * @param {import('./movement.js').Canvas} canvas
 * @param {import('../live/team.js').Team['now']} now
 * @param {{name: string, pose: {x: number, y: number}}[]} bodies those on the level that is shown
 */
export function drawAlerts({ ink, view, colours, levels }, now, bodies) {
  const radius = robotRadius(view) + 6;
  for (const alert of Object.values(now.alerts)) {
    const body = ['robot', 'vehicle'].includes(alert.subject_kind) && bodies.find((one) => one.name === alert.subject);
    for (const point of body ? [[body.pose.x, body.pose.y, levels.shown]] : pointsOf(alert, now)) {
      if (!point || !levels.has(point[2])) continue;
      ink.save();
      ink.translate(...view.toScreen(point[0], point[1]));
      spareNames(ink, radius + 12);
      ink.strokeStyle = ink.fillStyle = alert.severity === 'ERROR' ? colours.bad : colours.warn;
      ink.lineWidth = 3;
      ink.setLineDash(alert.seen_by ? [4, 4] : []);
      ink.beginPath();
      ink.arc(0, 0, radius, 0, 2 * Math.PI);
      ink.stroke();
      ink.translate(-radius - 3, 0);
      ink.beginPath();
      ink.arc(0, 0, 8, 0, 2 * Math.PI);
      ink.fill();
      drawMark(ink, '!', colours.surface, 9);
      ink.restore();
    }
  }
}
