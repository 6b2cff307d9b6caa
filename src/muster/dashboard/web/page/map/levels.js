// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The map shows one level of a building at a time: its selector, and what lies on it. */

import { byId, element } from '../parts/elements.js';

/** @typedef {import('../types.js').Floor} Floor */
/** @typedef {import('../types.js').Point} Point */

export class Levels {
  /** The level that is shown; empty in a world without levels. */
  shown = '';
  /** The part of the floor that lies on it. @type {Floor} */
  floor = {};
  /** @type {Floor} */
  #whole = {};
  #selector = /** @type {HTMLSelectElement} */ (byId('map-level'));

  /** @param {() => void} changed */
  constructor(changed) {
    this.changed = changed;
    this.#selector.addEventListener('change', () => this.show(this.#selector.value));
  }

  /** @param {Floor} floor */
  take(floor) {
    this.#whole = floor;
    const names = (floor.levels ?? []).map((level) => level.name);
    this.#selector.replaceChildren(...names.map((name) => element('option', { value: name }, name)));
    this.#selector.hidden = names.length < 2;
    this.show(names.includes(this.shown) ? this.shown : (names[0] ?? ''));
  }

  /** @param {string} level */
  show(level) {
    const whole = this.#whole;
    this.shown = this.#selector.value = level;
    const places = Object.fromEntries(
      Object.entries(whole.places ?? {}).filter(([, place]) => this.has(place.level)),
    );
    const here = (/** @type {any[]} */ things = []) => things.filter((one) => this.has(one.level));
    this.floor = {
      ...whole,
      places,
      walls: (whole.walls ?? []).filter((wall) => this.has(wall[4])),
      boxes: here(whole.boxes),
      steps: here(whole.steps),
      doors: here(whole.doors),
      maps: here(whole.maps),
    };
    this.changed();
  }

  /** Whether a level is the one shown; what names none is on the first. @param {string} [level] */
  has(level) {
    return (level || (this.#whole.levels?.[0]?.name ?? '')) === this.shown || !this.shown;
  }

  /** The stretches of a path that lie on the level. @param {Point[]} points @returns {Point[][]} */
  stretches(points) {
    /** @type {Point[][]} */
    const found = [[]];
    for (const point of points) {
      if (this.has(point[2])) found[found.length - 1].push(point);
      else if (found[found.length - 1].length) found.push([]);
    }
    return found;
  }
}
