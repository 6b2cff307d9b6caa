// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Mouse, fingers and keys on the map: drag, wheel, pinch, click. */

const CLICK_PX = 5;
const STEP_PX = 60;

/**
 * @typedef {object} Drag of something on the map, instead of the map itself
 * @property {(left: number, top: number) => void} move
 * @property {(left: number, top: number) => void} drop
 * @property {() => void} cancel
 */

/**
 * @param {HTMLElement} surface
 * @param {import('./viewport.js').Viewport} view
 * @param {object} hear
 * @param {() => void} hear.moved the view is another
 * @param {(left: number, top: number) => void} hear.click
 * @param {(left: number, top: number) => void} hear.hover
 * @param {(left: number, top: number) => Drag | null} hear.grab
 * @param {() => void} hear.leave
 * @param {() => void} hear.fit
 */
export function gestures(surface, view, { moved, click, hover, grab, leave, fit }) {
  /** @type {Map<number, {left: number, top: number}>} */
  const fingers = new Map();
  let travelled = 0;
  /** @type {Drag | null} */
  let drag = null;

  const spread = () => {
    const [a, b] = [...fingers.values()];
    return b ? Math.hypot(a.left - b.left, a.top - b.top) : 0;
  };

  surface.addEventListener('pointerdown', (event) => {
    surface.setPointerCapture(event.pointerId);
    if (!fingers.size) travelled = 0;
    drag?.cancel();
    drag = fingers.size ? null : grab(event.offsetX, event.offsetY);
    fingers.set(event.pointerId, { left: event.offsetX, top: event.offsetY });
  });
  surface.addEventListener('pointermove', (event) => {
    const finger = fingers.get(event.pointerId);
    if (!finger) {
      hover(event.offsetX, event.offsetY);
      return;
    }
    const before = spread();
    const [right, down] = [event.offsetX - finger.left, event.offsetY - finger.top];
    travelled += Math.hypot(right, down);
    finger.left = event.offsetX;
    finger.top = event.offsetY;
    if (travelled < CLICK_PX) return;
    if (drag) drag.move(event.offsetX, event.offsetY);
    else view.pan(right / fingers.size, down / fingers.size);
    if (before) view.zoom(spread() / before, event.offsetX, event.offsetY);
    moved();
  });
  surface.addEventListener('pointerup', (event) => {
    if (fingers.size === 1 && travelled < CLICK_PX) click(event.offsetX, event.offsetY);
    else drag?.drop(event.offsetX, event.offsetY);
    drag = null;
    fingers.delete(event.pointerId);
  });
  surface.addEventListener('pointercancel', (event) => {
    drag?.cancel();
    drag = null;
    fingers.delete(event.pointerId);
  });
  surface.addEventListener('pointerleave', leave);
  surface.addEventListener(
    'wheel',
    (event) => {
      event.preventDefault();
      view.zoom(Math.exp(-event.deltaY * (event.deltaMode ? 0.05 : 0.0015)), event.offsetX, event.offsetY);
      moved();
    },
    { passive: false },
  );
  surface.addEventListener('keydown', (event) => {
    /** @type {Record<string, () => void>} */
    const acts = {
      ArrowLeft: () => view.pan(STEP_PX, 0),
      ArrowRight: () => view.pan(-STEP_PX, 0),
      ArrowUp: () => view.pan(0, STEP_PX),
      ArrowDown: () => view.pan(0, -STEP_PX),
      '+': () => view.zoom(1.3),
      '=': () => view.zoom(1.3),
      '-': () => view.zoom(1 / 1.3),
      0: fit,
    };
    const act = acts[event.key];
    if (!act || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    act();
    moved();
  });
}
