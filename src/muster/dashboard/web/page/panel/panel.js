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

/** The other views are behind the tab More. */
const DAILY = ['tasks', 'robots', 'help', 'stations', 'events'];

export class Panel {
  /** The view that More opens. */
  #further = 'schedules';
  #more = tab('more', 'More', () => this.show(this.#further));
  /** @type {Choice | null} */
  #choice = null;

  /**
   * @param {import('../live/team.js').Team} team
   * @param {View[]} views
   */
  constructor(team, views) {
    this.views = views;
    this.open = views[0];
    this.tabs = new Map(
      views.map((view, index) => {
        const key = view.key?.toUpperCase() ?? (index < 9 ? index + 1 : '');
        const node = tab(view.name, view.title, () => this.show(view.name));
        if (key) node.title = `${view.title} (${key})`;
        view.node.setAttribute('role', 'tabpanel');
        view.node.setAttribute('aria-labelledby', node.id);
        return [view.name, node];
      }),
    );
    byId('tabs').append(...DAILY.map((name) => this.tabs.get(name)), this.#more);
    byId('more-tabs').append(...[...this.tabs].filter(([name]) => !DAILY.includes(name)).map(([, node]) => node));
    byId('views').append(...views.map((view) => view.node));
    this.show(views[0].name);
    team.listen((patch) => this.open.update(patch));
  }

  /** @param {string} name */
  show(name) {
    this.open = this.views.find((view) => view.name === name) ?? this.open;
    for (const view of this.views) {
      const isOpen = view === this.open;
      view.node.hidden = !isOpen;
      view.toggle?.(isOpen);
      select(this.tabs.get(view.name), isOpen);
    }
    const isFurther = !DAILY.includes(this.open.name);
    if (isFurther) this.#further = this.open.name;
    select(this.#more, isFurther);
    byId('more-tabs').hidden = !isFurther;
    this.open.update(null);
    this.open.mark(this.#choice);
  }

  /** @param {Choice | null} choice */
  mark(choice) {
    this.#choice = choice;
    this.open.mark(choice);
  }
}

/** The arrow keys go along the tabs of its row. @param {string} name @param {string} title @param {() => void} onclick */
function tab(name, title, onclick) {
  const node = element('button.tab', { type: 'button', role: 'tab', id: `tab-${name}`, onclick }, title);
  node.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    const row = [...node.parentElement.children];
    const next = row[(row.indexOf(node) + step + row.length) % row.length];
    next.click();
    next.focus();
  });
  return node;
}

/** @param {HTMLElement} node @param {boolean} isSelected */
function select(node, isSelected) {
  node.setAttribute('aria-selected', String(isSelected));
  node.tabIndex = isSelected ? 0 : -1;
}
