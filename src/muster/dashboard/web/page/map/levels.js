// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The map shows one level of a building at a time: its selector, and what lies on it. */

import { byId, element, say } from '../parts/elements.js';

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
  /** Its value is the next level with robots. */
  #elsewhere = /** @type {HTMLButtonElement} */ (byId('map-elsewhere'));

  /** @param {() => void} changed */
  constructor(changed) {
    this.changed = changed;
    this.#selector.addEventListener('change', () => this.show(this.#selector.value));
    this.#elsewhere.addEventListener('click', () => this.show(this.#elsewhere.value));
  }

  /** @param {Floor} floor */
  take(floor) {
    this.#whole = floor;
    const names = (floor.levels ?? []).map((level) => level.name);
    this.#selector.replaceChildren(...names.map((name) => element('option', { value: name }, name)));
    this.#selector.hidden = names.length < 2;
    this.show(names.includes(this.shown) ? this.shown : (names[0] ?? ''));
  }

  /**
   * Say in the selector how many robots each level has, and beside it how many are out of sight.
   *
   * @param {import('../types.js').Robot[]} robots
   */
  count(robots) {
    const options = [...this.#selector.options];
    const levels = robots.filter((one) => one.x !== undefined).map((one) => one.level || options[0]?.value);
    for (const option of options) {
      const count = levels.filter((level) => level === option.value).length;
      say(option, count ? `${option.value} (${inWords(count)})` : option.value);
    }
    const elsewhere = options.length > 1 ? levels.filter((level) => level !== this.shown).length : 0;
    this.#elsewhere.hidden = !elsewhere;
    say(this.#elsewhere, `${inWords(elsewhere)} on other levels`);
    const next = this.#selector.selectedIndex + 1;
    const others = [...options.slice(next), ...options.slice(0, next)];
    this.#elsewhere.value = others.find((option) => levels.includes(option.value))?.value ?? '';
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
      areas: here(whole.areas),
      gates: here(whole.gates),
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

/** @param {number} count */
function inWords(count) {
  return `${count} robot${count === 1 ? '' : 's'}`;
}
