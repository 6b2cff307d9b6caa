// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Writes names on the map's canvases and remembers where, so that alerts can keep off them. */

/** The corners of each name, in the pixels that all canvases of the map share. @type {Map<CanvasRenderingContext2D, DOMPoint[][]>} */
const written = new Map();

/** For a canvas that has been cleared. @param {CanvasRenderingContext2D} ink */
export function forgetNames(ink) {
  written.set(ink, []);
}

/**
 * As `fillText`.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {string} name
 * @param {number} x
 * @param {number} y
 */
export function writeName(ink, name, x, y) {
  ink.fillText(name, x, y);
  const size = ink.measureText(name);
  const [left, right] = [x - size.actualBoundingBoxLeft - 2, x + size.actualBoundingBoxRight + 2];
  const [top, bottom] = [y - size.actualBoundingBoxAscent - 2, y + size.actualBoundingBoxDescent + 2];
  const toPixels = ink.getTransform();
  const corners = [{ x: left, y: top }, { x: right, y: top }, { x: right, y: bottom }, { x: left, y: bottom }];
  written.get(ink)?.push(corners.map((corner) => toPixels.transformPoint(corner)));
}

/**
 * Until `restore`, nothing is drawn on the names within `reach` of the present origin.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {number} reach
 */
export function spareNames(ink, reach) {
  const fromPixels = ink.getTransform().inverse();
  for (const name of [...written.values()].flat()) {
    const corners = name.map((corner) => fromPixels.transformPoint(corner));
    const isAway = (/** @type {number[]} */ along) => Math.min(...along) > reach || Math.max(...along) < -reach;
    if (isAway(corners.map(({ x }) => x)) || isAway(corners.map(({ y }) => y))) continue;
    ink.beginPath();
    for (const { x, y } of corners) ink.lineTo(x, y);
    ink.rect(-reach, -reach, 2 * reach, 2 * reach);
    ink.clip('evenodd');
  }
}
