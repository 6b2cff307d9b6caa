// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws what does not move: walls, shelves, stairs, lanes, places and their names. */

import { drawBuilding, drawMaps } from './building.js';
import { writeName } from './names.js';
import { drawAreas, drawRestrictions } from './rules.js';

/** @typedef {import('../types.js').Floor} Floor */
/** @typedef {import('./viewport.js').Viewport} Viewport */
/** @typedef {import('./colours.js').Colours} Colours */

/** Below this scale, names of zones would lie over one another. */
const NAMES_FROM = 30;
const LINE_PX = 12;
const LABEL = '11px Inter, "Segoe UI", Roboto, system-ui, sans-serif';

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Floor} floor
 * @param {Record<string, [string, string]>} closed
 * @param {Colours} colours
 * @param {() => void} loaded called when there is more to draw
 */
export function drawFloor(ink, view, floor, closed, colours, loaded) {
  ink.lineCap = 'round';
  if (floor.bounds) {
    const [x1, y1, x2, y2] = floor.bounds;
    const [left, top] = view.toScreen(x1, y2);
    ink.fillStyle = colours.floor;
    ink.fillRect(left, top, (x2 - x1) * view.scale, (y2 - y1) * view.scale);
  }
  drawMaps(ink, view, floor, loaded);
  for (const zone of floor.zones ?? []) drawZone(ink, view, zone, floor, colours);
  for (const box of floor.boxes ?? []) drawBox(ink, view, box, colours);
  for (const step of floor.steps ?? []) drawStep(ink, view, step, colours);
  drawAreas(ink, view, floor, colours);
  drawLanes(ink, view, floor, closed, colours);
  ink.strokeStyle = colours['floor-wall'];
  ink.lineWidth = Math.max(0.1 * view.scale, 2);
  ink.beginPath();
  for (const [x1, y1, x2, y2] of floor.walls ?? []) {
    ink.moveTo(...view.toScreen(x1, y1));
    ink.lineTo(...view.toScreen(x2, y2));
  }
  ink.stroke();
  drawBuilding(ink, view, floor, colours);
  drawRestrictions(ink, view, floor, colours);
  const places = Object.entries(floor.places ?? {}).filter(([, place]) => place.kind !== 'waypoint');
  for (const [, place] of places) drawPlace(ink, view, place, colours);
  drawPlaceNames(ink, view, places, colours);
}

/**
 * Each name goes to the first side of its place on which it covers no other name or place. A name
 * without such a side appears when the map is zoomed in.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {[string, import('../types.js').Place][]} places
 * @param {Colours} colours
 */
function drawPlaceNames(ink, view, places, colours) {
  ink.font = LABEL;
  ink.fillStyle = colours['floor-name'];
  ink.textAlign = 'left';
  ink.textBaseline = 'top';
  const seen = places
    .map(([name, { x, y, kind }]) => ({ name, at: view.toScreen(x, y), half: halfOf(kind, view) }))
    .filter(({ at: [x, y] }) => x >= 0 && y >= 0 && x <= view.width && y <= view.height);
  const taken = seen.map(({ at: [x, y], half }) => [x - half, y - half, 2 * half, 2 * half]);
  for (const { name, at: [x, y], half } of seen) {
    const [width, gap] = [ink.measureText(name).width, half + 4];
    const side = [
      [x - width / 2, y + gap],
      [x - width / 2, y - gap - LINE_PX],
      [x + gap, y - LINE_PX / 2],
      [x - gap - width, y - LINE_PX / 2],
    ].find(
      ([left, top]) =>
        left >= 0 &&
        left + width <= view.width &&
        !taken.some(([l, t, w, h]) => left < l + w + 3 && l < left + width + 3 && top < t + h && t < top + LINE_PX),
    );
    if (!side) continue;
    taken.push([...side, width, LINE_PX]);
    writeName(ink, name, side[0], side[1]);
  }
}

/** Half the width of a place's symbol. @param {string} kind @param {Viewport} view */
function halfOf(kind, view) {
  return Math.min(Math.max(0.09 * view.scale, 2), 6) * (kind === 'dock' ? 1.7 : 1);
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{at: [number, number, number], size: [number, number], name: string}} box
 * @param {Colours} colours
 */
function drawBox(ink, view, { at: [x, y, yaw], size: [length, depth], name }, colours) {
  const [left, top] = view.toScreen(x, y);
  const [width, height] = [length * view.scale, depth * view.scale];
  ink.save();
  ink.translate(left, top);
  ink.rotate(-yaw);
  ink.fillStyle = colours['floor-box'];
  ink.beginPath();
  ink.roundRect(-width / 2, -height / 2, width, height, Math.min(3, height / 4));
  ink.fill();
  ink.font = LABEL;
  if (ink.measureText(name).width < width - 8 && height > 14) {
    ink.fillStyle = colours['floor-name'];
    ink.textAlign = 'center';
    ink.textBaseline = 'middle';
    writeName(ink, name, 0, 0);
  }
  ink.restore();
}

/**
 * The edge of one level of some stairs.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{at: [number, number, number], size: [number, number]}} step
 * @param {Colours} colours
 */
function drawStep(ink, view, { at: [x, y, yaw], size: [length, depth] }, colours) {
  ink.save();
  ink.translate(...view.toScreen(x, y));
  ink.rotate(-yaw);
  ink.strokeStyle = colours['floor-wall'];
  ink.lineWidth = 1;
  const [width, height] = [length * view.scale, depth * view.scale];
  ink.strokeRect(-width / 2, -height / 2, width, height);
  ink.restore();
}

/**
 * A band along the lanes on which robots take turns.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {{name: string, lanes: [string, string][], width: number}} zone
 * @param {Floor} floor
 * @param {Colours} colours
 */
function drawZone(ink, view, { name, lanes, width }, { places = {} }, colours) {
  ink.save();
  ink.strokeStyle = colours.accent;
  ink.globalAlpha = 0.12;
  ink.lineCap = 'butt';
  ink.lineWidth = width * view.scale;
  ink.beginPath();
  for (const [a, b] of lanes) {
    if (!places[a] || !places[b]) continue;
    ink.moveTo(...view.toScreen(places[a].x, places[a].y));
    ink.lineTo(...view.toScreen(places[b].x, places[b].y));
  }
  ink.stroke();
  ink.restore();
  const [first, last] = [places[lanes[0][0]], places[lanes[lanes.length - 1][1]]];
  if (view.scale < NAMES_FROM || !first || !last) return;
  const [left, top] = view.toScreen((first.x + last.x) / 2, (first.y + last.y) / 2);
  ink.font = LABEL;
  ink.fillStyle = colours['floor-name'];
  ink.textAlign = 'center';
  ink.textBaseline = 'bottom';
  writeName(ink, name, left, top - 4);
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Floor} floor
 * @param {Record<string, [string, string]>} closed
 * @param {Colours} colours
 */
function drawLanes(ink, view, { lanes = [], places = {} }, closed, colours) {
  ink.strokeStyle = colours['floor-lane'];
  ink.lineWidth = Math.min(Math.max(0.04 * view.scale, 1), 3);
  ink.beginPath();
  const shut = [];
  for (const [a, b] of lanes) {
    const [from, to] = [places[a], places[b]];
    if (!from || !to) continue;
    const ends = [view.toScreen(from.x, from.y), view.toScreen(to.x, to.y)];
    if (`${a}|${b}` in closed || `${b}|${a}` in closed) {
      shut.push(ends);
      continue;
    }
    ink.moveTo(...ends[0]);
    ink.lineTo(...ends[1]);
  }
  ink.stroke();
  for (const [from, to] of shut) drawClosed(ink, from, to, colours);
}

/**
 * Dashes, and a bar across the middle: no colour is needed to see that there is no way.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {[number, number]} from
 * @param {[number, number]} to
 * @param {Colours} colours
 */
function drawClosed(ink, from, to, colours) {
  ink.save();
  ink.strokeStyle = colours.bad;
  ink.lineWidth = 2;
  ink.setLineDash([3, 5]);
  ink.beginPath();
  ink.moveTo(...from);
  ink.lineTo(...to);
  ink.stroke();
  ink.setLineDash([]);
  ink.translate((from[0] + to[0]) / 2, (from[1] + to[1]) / 2);
  ink.rotate(Math.atan2(to[1] - from[1], to[0] - from[0]));
  ink.lineWidth = 4;
  ink.beginPath();
  ink.moveTo(0, -7);
  ink.lineTo(0, 7);
  ink.stroke();
  ink.restore();
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {import('../types.js').Place} place
 * @param {Colours} colours
 */
function drawPlace(ink, view, { x, y, kind }, colours) {
  const [left, top] = view.toScreen(x, y);
  const half = halfOf(kind, view);
  ink.fillStyle = colours.floor;
  ink.strokeStyle = colours['floor-wall'];
  ink.lineWidth = 1.2;
  ink.beginPath();
  if (kind === 'dock') ink.roundRect(left - half, top - half, 2 * half, 2 * half, half * 0.35);
  else ink.rect(left - half, top - half, 2 * half, 2 * half);
  ink.fill();
  ink.stroke();
  if (kind === 'dock') drawBolt(ink, left, top, half * 0.65, colours);
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {number} x
 * @param {number} y
 * @param {number} size
 * @param {Colours} colours
 */
function drawBolt(ink, x, y, size, colours) {
  ink.fillStyle = colours['floor-wall'];
  ink.beginPath();
  for (const [right, down] of [[0.25, -1], [-0.6, 0.2], [-0.05, 0.2], [-0.25, 1], [0.6, -0.25], [0.05, -0.25]]) {
    ink.lineTo(x + right * size, y + down * size);
  }
  ink.fill();
}
