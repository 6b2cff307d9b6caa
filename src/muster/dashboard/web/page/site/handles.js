// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** What the editor draws over the map: handles, the selection, findings, and what is being drawn. */

/** @typedef {import('./draft.js').State} State */
/** @typedef {import('./draft.js').Subject} Subject */
/** @typedef {import('../types.js').Floor} Floor */
/** @typedef {import('../map/viewport.js').Viewport} Viewport */

/**
 * The lines of a subject in metres; a place is a line of one point. Only what lies on `floor` counts.
 *
 * @param {Subject} subject
 * @param {Floor} floor
 * @returns {number[][][]}
 */
export function linesOf(subject, { places = {}, areas = [], gates = [] }) {
  if (subject.kind === 'area') return areas.filter(({ name }) => name === subject.id).map(({ polygon }) => polygon);
  if (subject.kind === 'rule') return gates.filter(({ name }) => name === subject.id).map(({ at }) => [at]);
  const names = subject.kind === 'lane' ? subject.id : [subject.id];
  const isHere = names.every((name) => Object.hasOwn(places, name));
  return isHere ? [names.map((name) => [places[name].x, places[name].y])] : [];
}

/**
 * The same, with the handles of a lane short of its ends, so that its places can still be dragged.
 *
 * @param {Subject} subject
 * @param {Floor} floor
 */
export function handlesOf(subject, floor) {
  const lines = linesOf(subject, floor);
  if (subject.kind !== 'lane') return lines;
  return lines.map(([a, b]) => [0.25, 0.75].map((share) => a.map((from, axis) => from + share * (b[axis] - from))));
}

/** @param {number[]} point @param {number[][]} polygon */
export function isInside([x, y], polygon) {
  const crossed = polygon.filter(([x1, y1], index) => {
    const [x2, y2] = polygon[(index + 1) % polygon.length];
    return y1 > y !== y2 > y && x < x1 + ((y - y1) / (y2 - y1)) * (x2 - x1);
  });
  return crossed.length % 2 === 1;
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Floor} floor the part that is shown
 * @param {import('../map/colours.js').Colours} colours
 * @param {State['findings']} findings
 * @param {number[][][]} selected lines with a handle at each point
 */
export function drawHandles(ink, view, floor, colours, findings, selected) {
  const onScreen = (/** @type {number[]} */ [x, y]) => view.toScreen(x, y);
  /** @param {number[]} at @param {number} radius */
  const disc = ([left, top], radius) => {
    ink.beginPath();
    ink.arc(left, top, radius, 0, 2 * Math.PI);
  };
  ink.save();
  ink.fillStyle = colours['floor-wall'];
  for (const { x, y, kind } of Object.values(floor.places ?? {})) {
    disc(view.toScreen(x, y), 3);
    if (kind === 'waypoint') ink.fill();
  }
  ink.font = '700 11px Inter, "Segoe UI", Roboto, system-ui, sans-serif';
  ink.textAlign = 'center';
  ink.textBaseline = 'middle';
  for (const [index, { severity, subjects, at }] of [...findings.entries()].reverse()) {
    for (const line of subjects.flatMap((one) => linesOf(one, floor))) {
      const points = line.map(onScreen);
      ink.fillStyle = ink.strokeStyle = severity === 'error' ? colours.bad : colours.warn;
      ink.lineWidth = 2.5;
      ink.stroke(new Path2D(`M${points.join('L')}Z`));
      const [left, top] = at ? onScreen(at) : [0, 1].map((axis) => points.reduce((sum, one) => sum + one[axis], 0) / points.length);
      const badge = points.length > 1 ? [left, top] : [left + 12, top - 12];
      disc(badge, 9);
      ink.fill();
      ink.fillStyle = colours.surface;
      ink.fillText(String(index + 1), badge[0], badge[1] + 0.5);
    }
  }
  ink.strokeStyle = colours.accent;
  ink.lineWidth = 2.5;
  for (const points of selected.filter((line) => line.length).map((line) => line.map(onScreen))) {
    ink.stroke(new Path2D(`M${points.join('L')}Z`));
    for (const point of points) {
      disc(point, points.length > 1 ? 5 : 10);
      ink.stroke();
    }
  }
  ink.restore();
}
