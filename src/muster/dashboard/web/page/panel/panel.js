// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The views beside the map, one at a time. Only the one that is seen is kept up to date. */

import { byId, element } from '../parts/elements.js';

/** @typedef {import('../live/team.js').Patch} Patch */
/** @typedef {import('../types.js').Choice} Choice */

/**
 * @typedef {object} View
 * @property {string} name
 * @property {string} title
 * @property {string} [key] that opens it, if not its number
 * @property {HTMLElement} node
 * @property {HTMLElement} [input] where a search is typed
 * @property {(patch: Patch | null) => void} update
 * @property {(choice: Choice | null) => void} mark
 * @property {(isOpen: boolean) => void} [toggle] called when a view is opened
 */

export class Panel {
  /** @type {Choice | null} */
  #choice = null;

  /**
   * @param {import('../live/team.js').Team} team
   * @param {View[]} views
   */
  constructor(team, views) {
    this.views = views;
    this.open = views[0];
    this.tabs = views.map((view, index) => {
      const tab = element(
        'button.tab',
        { type: 'button', role: 'tab', id: `tab-${view.name}`, title: `${view.title} (${view.key?.toUpperCase() ?? index + 1})` },
        view.title,
      );
      tab.addEventListener('click', () => this.show(view.name));
      tab.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => this.#press(event, index));
      view.node.setAttribute('role', 'tabpanel');
      view.node.setAttribute('aria-labelledby', tab.id);
      return tab;
    });
    byId('tabs').append(...this.tabs);
    byId('views').append(...views.map((view) => view.node));
    this.show(views[0].name);
    team.listen((patch) => this.open.update(patch));
  }

  /** @param {string} name */
  show(name) {
    this.open = this.views.find((view) => view.name === name) ?? this.open;
    this.views.forEach((view, index) => {
      const isOpen = view === this.open;
      view.node.hidden = !isOpen;
      view.toggle?.(isOpen);
      this.tabs[index].setAttribute('aria-selected', String(isOpen));
      this.tabs[index].tabIndex = isOpen ? 0 : -1;
    });
    this.open.update(null);
    this.open.mark(this.#choice);
  }

  /** @param {Choice | null} choice */
  mark(choice) {
    this.#choice = choice;
    this.open.mark(choice);
  }

  /** @param {KeyboardEvent} event @param {number} index */
  #press(event, index) {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    const next = (index + step + this.views.length) % this.views.length;
    this.show(this.views[next].name);
    this.tabs[next].focus();
  }
}
