// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The colours of the style sheets, for canvases, which know no variables. */

const NAMES = [
  ...['floor', 'floor-lane', 'floor-box', 'floor-wall', 'floor-name'],
  ...['ink', 'ink-quiet', 'surface', 'accent', 'good', 'warn', 'bad', 'line-strong', 'parcel'],
];

/** @typedef {Record<string, string> & {squads: string[]}} Colours */

/** @returns {Colours} */
export function readColours() {
  const probe = document.createElement('i');
  document.body.append(probe);
  const read = (/** @type {string} */ name) => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  const colours = Object.fromEntries(NAMES.map((name) => [name, read(name)]));
  const squads = Array.from({ length: 8 }, (_, number) => read(`squad-${number}`));
  probe.remove();
  return /** @type {any} */ ({ ...colours, squads });
}
