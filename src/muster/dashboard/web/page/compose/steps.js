// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The editor of a list of steps: a mission's, or those of its clean-up. */

import { element } from '../parts/elements.js';
import { tool } from './fields.js';
import { work } from './step.js';

/** @typedef {import('./step.js').Work} Work */

/**
 * @param {import('../live/team.js').Team} team
 * @param {object} how
 * @param {string} how.name of the list
 * @param {() => HTMLSelectElement | HTMLInputElement} how.chooser makes the field for a step's skill
 * @param {(step: Work | null) => void} how.activate called with the step that clicks on the map go to
 * @param {() => void} how.changed called when the stops are others
 */
export function stepList(team, { name, chooser, activate, changed }) {
  const list = element('ol.step-list', { 'aria-label': name });
  /** @type {Map<Element, Work>} */
  const editors = new Map();
  const steps = () => [...list.children].map((item) => /** @type {Work} */ (editors.get(item)));

  /** @param {string[]} stops to begin with */
  function add(stops = []) {
    const kind = chooser();
    const step = work(team, kind, changed, stops);
    const earlier = () => {
      item.previousElementSibling?.before(item);
      changed();
    };
    const remove = () => {
      item.remove();
      editors.delete(item);
      activate(steps().at(-1) ?? null);
    };
    const tools = [tool('up', 'Move up', earlier), tool('close', 'Remove step', remove)];
    const item = element('li', { onfocusin: () => activate(step) }, element('header', {}, kind, ...tools), step.node);
    editors.set(item, step);
    list.append(item);
    activate(step);
    return kind;
  }

  const more = element('button.button', { type: 'button', onclick: () => add().focus() }, 'Add a step');
  return { node: element('div.step-editor', {}, list, more), add, steps };
}
