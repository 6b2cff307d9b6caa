// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws keep-out and slow areas, and marks the lanes, lifts and stairs that have an access rule. */

import { writeName } from './names.js';

/** @typedef {import('../types.js').Floor} Floor */
/** @typedef {import('./viewport.js').Viewport} Viewport */
/** @typedef {import('./colours.js').Colours} Colours */

const HATCH_PX = 9;
const LABEL = '11px Inter, "Segoe UI", Roboto, system-ui, sans-serif';

/**
 * A keep-out area is hatched, so that colour is not needed to tell it from a slow one. An area that
 * is not in force has only a dashed outline.
 *
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Floor} floor
 * @param {Colours} colours
 */
export function drawAreas(ink, view, { areas = [] }, colours) {
  for (const { name, kind, polygon, speed, is_dormant } of areas) {
    const corners = polygon.map(([x, y]) => view.toScreen(x, y));
    const outline = new Path2D(`M${corners.join('L')}Z`);
    ink.save();
    ink.fillStyle = ink.strokeStyle = kind === 'keep_out' ? colours.bad : colours.warn;
    ink.lineWidth = 1.5;
    ink.setLineDash(is_dormant ? [5, 5] : []);
    ink.stroke(outline);
    const top = Math.min(...corners.map(([, y]) => y));
    const highest = corners.filter(([, y]) => y < top + 8).map(([x]) => x);
    ink.font = LABEL;
    ink.textAlign = 'center';
    ink.textBaseline = 'bottom';
    const label = [name, kind === 'no_radio' && 'no radio', speed && `${speed} m/s`].filter(Boolean).join(', ');
    writeName(ink, label, (Math.min(...highest) + Math.max(...highest)) / 2, top - 2);
    if (!is_dormant) {
      ink.globalAlpha = 0.13;
      ink.fill(outline);
    }
    if (!is_dormant && kind === 'keep_out') {
      ink.clip(outline);
      ink.globalAlpha = 0.3;
      ink.beginPath();
      for (let x = 0; x < view.width + view.height; x += HATCH_PX) {
        ink.moveTo(x, 0);
        ink.lineTo(x - view.height, view.height);
      }
      ink.stroke();
    }
    ink.restore();
  }
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Floor} floor
 * @param {Colours} colours
 */
export function drawRestrictions(ink, view, { gates = [] }, colours) {
  ink.save();
  ink.fillStyle = colours.floor;
  ink.strokeStyle = colours.warn;
  ink.lineWidth = 2;
  for (const { at } of gates) {
    const [x, y] = view.toScreen(at[0], at[1]);
    const diamond = new Path2D(`M${x},${y - 7}l7,7l-7,7l-7,-7Z`);
    ink.fill(diamond);
    ink.stroke(diamond);
  }
  ink.restore();
}

/** @param {import('../types.js').Area} area */
export function areaInWords({ kind, speed, until, cron, duration_s, time_zone = 'UTC' }) {
  return [
    kind === 'no_radio' && 'no radio',
    kind === 'keep_out' ? 'keep out' : speed && `at most ${speed} m/s`,
    cron && `for ${+((duration_s ?? 0) / 60).toFixed(2)} min at ${cron} (${time_zone})`,
    until && `until ${until.replace('T', ' ')}`,
  ]
    .filter(Boolean)
    .join(', ');
}

/** @param {import('../types.js').Restriction} restriction */
export function restrictionInWords({ requires = [], max_width_m }) {
  const limits = [requires.length && `with ${requires.join(' and ')}`, max_width_m && `up to ${max_width_m} m wide`];
  return `only robots ${limits.filter(Boolean).join(', ')}`;
}
