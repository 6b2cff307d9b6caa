// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Which part of the floor is seen, and how large. Metres in the map frame, y up; pixels, y down. */

const CLOSEST = 400;
/** Pixels around the floor. A view that is lower than LOW, as on a phone, has none to spare. */
const [MARGIN, LOW_MARGIN, LOW] = [28, 8, 320];

export class Viewport {
  /** pixels per metre */
  scale = 40;
  /** the middle of the view, in metres */
  x = 0;
  y = 0;
  /** in pixels */
  width = 1;
  height = 1;
  /** Whether nobody has moved it: it then keeps showing everything. */
  isFitted = true;
  #farthest = 2;

  /** @param {number} x @param {number} y @returns {[number, number]} */
  toScreen(x, y) {
    return [(x - this.x) * this.scale + this.width / 2, (this.y - y) * this.scale + this.height / 2];
  }

  /** @param {number} left @param {number} top @returns {[number, number]} */
  toFloor(left, top) {
    return [(left - this.width / 2) / this.scale + this.x, this.y - (top - this.height / 2) / this.scale];
  }

  /** @param {[number, number, number, number]} bounds x and y of two corners */
  fit([x1, y1, x2, y2]) {
    const margin = this.height < LOW ? LOW_MARGIN : MARGIN;
    const across = (this.width - 2 * margin) / Math.max(x2 - x1, 1);
    const up = (this.height - 2 * margin) / Math.max(y2 - y1, 1);
    this.scale = Math.min(Math.max(Math.min(across, up), 0.2), 120);
    this.#farthest = this.scale / 3;
    this.x = (x1 + x2) / 2;
    this.y = (y1 + y2) / 2;
    this.isFitted = true;
  }

  /** Zoom so that what is under a pixel stays there. @param {number} factor */
  zoom(factor, left = this.width / 2, top = this.height / 2) {
    const [x, y] = this.toFloor(left, top);
    this.scale = Math.min(Math.max(this.scale * factor, this.#farthest), CLOSEST);
    const [newX, newY] = this.toFloor(left, top);
    this.x += x - newX;
    this.y += y - newY;
    this.isFitted = false;
  }

  /** @param {number} right pixels @param {number} down pixels */
  pan(right, down) {
    this.x -= right / this.scale;
    this.y += down / this.scale;
    this.isFitted = false;
  }

  /** Bring a point into view, if it is not. @param {number} x @param {number} y */
  reveal(x, y) {
    const [left, top] = this.toScreen(x, y);
    if (left > 40 && top > 40 && left < this.width - 40 && top < this.height - 40) return false;
    this.x = x;
    this.y = y;
    this.isFitted = false;
    return true;
  }
}
