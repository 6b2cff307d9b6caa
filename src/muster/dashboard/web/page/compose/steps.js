// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The editor of a list of steps: a mission's, or those of its clean-up. */

import { element } from '../parts/elements.js';
import { tool } from './fields.js';
import { work } from './step.js';
import { typedWork } from './typed.js';

/** @typedef {import('./step.js').Work} Work */
/** @typedef {import('./typed.js').TypedWork} TypedWork */

/**
 * @param {import('../live/team.js').Team} team
 * @param {TypedWork[]} typed
 * @param {object} how
 * @param {string} how.name of the list
 * @param {(given?: string) => HTMLSelectElement | HTMLInputElement} how.chooser makes the field for a step's skill
 * @param {(step: Work | null) => void} how.activate called with the step that clicks on the map go to
 * @param {() => void} how.changed called when the stops are others
 */
export function stepList(team, typed, { name, chooser, activate, changed }) {
  const list = element('ol.step-list', { 'aria-label': name });
  /** @type {Map<TypedWork, Work>} */
  const editors = new Map();
  const steps = () => typed.map((one) => /** @type {Work} */ (editors.get(one)));

  /** @param {TypedWork} one */
  function show(one) {
    const kind = chooser(one.kind);
    const step = work(team, one, kind, changed, true);
    const earlier = () => {
      const index = typed.indexOf(one);
      if (index) typed.splice(index - 1, 2, one, typed[index - 1]);
      item.previousElementSibling?.before(item);
      changed();
    };
    const remove = () => {
      item.remove();
      typed.splice(typed.indexOf(one), 1);
      activate(steps().at(-1) ?? null);
    };
    const tools = [tool('up', 'Move up', earlier), tool('close', 'Remove step', remove)];
    const item = element('li', { onfocusin: () => activate(step) }, element('header', {}, kind, ...tools), step.node);
    editors.set(one, step);
    list.append(item);
    return kind;
  }

  /** @param {string[]} stops to begin with */
  function add(stops = []) {
    const one = { ...typedWork({ kind: chooser().value }, team.now), stops };
    typed.push(one);
    const kind = show(one);
    activate(editors.get(one) ?? null);
    return kind;
  }

  typed.forEach(show);
  const more = element('button.button', { type: 'button', onclick: () => add().focus() }, 'Add a step');
  return { node: element('div.step-editor', {}, list, more), add, steps };
}
