// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Boxes of figures with bars, for the views that sum up. */

import { element } from './elements.js';

/** @param {string} title @param {string} note @param {...Node} content */
export function group(title, note, ...content) {
  const header = element('header', {}, element('h2', {}, title), element('span.commit', {}, note));
  return element('section.group', {}, header, ...content);
}

/** @param {string} name @param {number} length of the bar, 0 to 1 @param {...string} numbers */
export function barRow(name, length, ...numbers) {
  const bar = element('i');
  bar.style.transform = `scaleX(${length})`;
  return element(
    'div.wait-row',
    {},
    element('span', {}, name),
    element('div.progress', {}, bar),
    ...numbers.map((text) => element('span.number', {}, text)),
  );
}
