// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * A long list of which only the rows in view exist: 5,000 tasks cost as much as 30.
 *
 * Rows are made once and filled again for whatever they come to show. The list is one stop for the
 * Tab key; arrows move the choice in it.
 */

import { element } from './elements.js';

/** Rows beyond the edges, so that a flick of the wheel shows no gap. */
const SPARE = 4;

/**
 * @template Parts
 */
export class Rows {
  /** @type {string[]} */
  #ids = [];
  /** @type {{node: HTMLElement, parts: Parts, id: string, place: number}[]} */
  #pool = [];
  #chosen = '';
  #isWaiting = false;

  /**
   * @param {object} how
   * @param {string} how.label for those who do not see it
   * @param {number} how.height of a row in pixels
   * @param {string} how.kind class of the rows
   * @param {() => Parts & {children: (Node | string)[]}} how.make the changing parts of one row
   * @param {(parts: Parts, id: string) => void} how.fill
   * @param {(id: string) => void} how.choose
   */
  constructor({ label, height, kind, make, fill, choose }) {
    const target = parseFloat(getComputedStyle(document.documentElement).getPropertyValue('--target'));
    this.height = Math.max(height, target || 0);
    this.make = make;
    this.fill = fill;
    this.choose = choose;
    this.kind = kind;
    this.spacer = element('div', { role: 'presentation' });
    this.nothing = element('p.nothing', { hidden: true });
    this.node = element(
      'div.rows',
      { role: 'listbox', tabindex: 0, 'aria-label': label },
      this.spacer,
      this.nothing,
    );
    this.node.style.setProperty('--row', `${this.height}px`);
    this.node.addEventListener('scroll', () => this.#soon(), { passive: true });
    this.node.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => this.#press(event));
    new ResizeObserver(() => this.#soon()).observe(this.node);
  }

  /**
   * Show these, in this order.
   *
   * @param {string[]} ids
   * @param {string} nothing what to say when there are none
   * @param {boolean} growsOnTop keep what is being read in place when rows come in above it
   */
  list(ids, nothing = '', growsOnTop = false) {
    const top = this.node.scrollTop;
    const first = this.#ids[Math.floor(top / this.height)];
    this.#ids = ids;
    this.spacer.style.height = `${ids.length * this.height}px`;
    this.nothing.hidden = ids.length > 0;
    this.node.setAttribute('role', ids.length ? 'listbox' : 'group');
    if (!ids.length) this.nothing.textContent = nothing;
    const place = growsOnTop && top > 0 ? ids.indexOf(first) : -1;
    if (place >= 0) {
      this.node.scrollTop = place * this.height + (top % this.height);
    }
    this.#lay();
  }

  /** Fill the rows in view anew. */
  refresh() {
    for (const row of this.#pool) if (row.id) this.fill(row.parts, row.id);
  }

  /** @param {string} id marks a row as the chosen one; '' marks none */
  mark(id) {
    this.#chosen = id;
    const place = id ? this.#ids.indexOf(id) : -1;
    if (place >= 0) this.#reveal(place);
    this.#lay();
  }

  /** @param {number} place */
  #reveal(place) {
    const top = place * this.height;
    const { scrollTop, clientHeight } = this.node;
    if (top < scrollTop) this.node.scrollTop = top;
    else if (top + this.height > scrollTop + clientHeight) {
      this.node.scrollTop = top + this.height - clientHeight;
    }
  }

  #soon() {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    requestAnimationFrame(() => {
      this.#isWaiting = false;
      this.#lay();
    });
  }

  #lay() {
    const { scrollTop, clientHeight } = this.node;
    if (!clientHeight) return;
    const first = Math.max(Math.floor(scrollTop / this.height) - SPARE, 0);
    const last = Math.min(
      Math.ceil((scrollTop + clientHeight) / this.height) + SPARE,
      this.#ids.length,
    );
    while (this.#pool.length < last - first) this.#grow();
    const size = this.#pool.length;
    // A place keeps its row while it is in view, so that scrolling fills only what comes in.
    for (let place = first; place < first + size; place++) {
      const row = this.#pool[place % size];
      const id = place < last ? this.#ids[place] : '';
      if (row.id !== id || row.place !== place) {
        row.id = id;
        row.place = place;
        row.node.hidden = !id;
        row.node.style.transform = `translateY(${place * this.height}px)`;
        row.node.id = id && `${this.kind}-${id}`;
        row.node.setAttribute('aria-posinset', String(place + 1));
      }
      if (!id) continue;
      const isChosen = String(id === this.#chosen);
      if (row.node.getAttribute('aria-selected') !== isChosen) {
        row.node.setAttribute('aria-selected', isChosen);
      }
      row.node.setAttribute('aria-setsize', String(this.#ids.length));
      this.fill(row.parts, id);
    }
    if (this.#chosen && this.#ids.includes(this.#chosen)) {
      this.node.setAttribute('aria-activedescendant', `${this.kind}-${this.#chosen}`);
    } else {
      this.node.removeAttribute('aria-activedescendant');
    }
  }

  #grow() {
    const { children, ...parts } = this.make();
    const node = element(`div.row.${this.kind}`, { role: 'option' }, ...children);
    const row = { node, parts: /** @type {any} */ (parts), id: '', place: -1 };
    node.addEventListener('click', () => this.choose(row.id));
    this.#pool.push(row);
    this.node.append(node);
  }

  /** @param {KeyboardEvent} event */
  #press(event) {
    const page = Math.max(Math.floor(this.node.clientHeight / this.height) - 1, 1);
    const place = this.#ids.indexOf(this.#chosen);
    /** @type {Record<string, number>} */
    const goals = {
      ArrowDown: place + 1,
      ArrowUp: Math.max(place, 1) - 1,
      PageDown: place + page,
      PageUp: place - page,
      Home: 0,
      End: this.#ids.length - 1,
    };
    if (!(event.key in goals) || !this.#ids.length) return;
    event.preventDefault();
    this.choose(this.#ids[Math.min(Math.max(goals[event.key], 0), this.#ids.length - 1)]);
  }
}
