// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws parcels: filled where a robot has seen them, hollow where the world file puts them. */

import { writeName } from './names.js';

/** Scale, in pixels a metre, from which parcels are named. */
const NAMED_FROM = 40;
/** Metres within which a name would cover a robot. */
const NEAR_M = 1;

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {import('./viewport.js').Viewport} view
 * @param {[string, import('../types.js').Parcel][]} parcels by name
 * @param {{x: number, y: number}[]} robots
 * @param {import('./colours.js').Colours} colours
 */
export function drawParcels(ink, view, parcels, robots, colours) {
  ink.font = '11px Inter, "Segoe UI", Roboto, system-ui, sans-serif';
  ink.textAlign = 'center';
  ink.textBaseline = 'bottom';
  ink.lineWidth = 1.5;
  for (const [name, { at, size, is_seen }] of parcels) {
    const [left, top] = view.toScreen(at[0], at[1]);
    const half = Math.min(Math.max((size * view.scale) / 2, 4), 9);
    ink.fillStyle = is_seen ? colours.parcel : colours.floor;
    ink.strokeStyle = is_seen ? colours.floor : colours.parcel;
    ink.beginPath();
    ink.rect(left - half, top - half, 2 * half, 2 * half);
    ink.fill();
    ink.moveTo(left, top - half);
    ink.lineTo(left, top);
    ink.stroke();
    ink.fillStyle = colours.parcel;
    const isFree = robots.every(({ x, y }) => Math.hypot(x - at[0], y - at[1]) > NEAR_M);
    if (view.scale >= NAMED_FROM && isFree) writeName(ink, name, left, top - half - 2);
  }
}
