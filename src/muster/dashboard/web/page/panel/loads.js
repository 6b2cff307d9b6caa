// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The loads that the team knows: where each was last known to be, and its history. */

import { element, say } from '../parts/elements.js';
import { clock } from '../parts/words.js';

/** @typedef {import('../types.js').LoadEntry} LoadEntry */

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function loadsView(team, choose) {
  const input = element('input', { type: 'search', placeholder: 'Load or place', 'aria-label': 'Search the loads' });
  const nothing = element('p.nothing');
  const list = element('div');
  /** Rows are kept, so that an open history stays open. @type {Map<string, HTMLElement>} */
  const rows = new Map();

  /** @param {LoadEntry} entry */
  function line(entry) {
    const onclick = () => choose({ kind: 'task', id: entry.task_id });
    const task = entry.task_id && element('button.chip', { type: 'button', onclick }, entry.task_id);
    return element('li', {}, element('span.quiet', {}, clock(entry.time)), ` ${describe(entry)} `, task);
  }

  /** @param {import('../live/team.js').Patch | null} patch */
  function update(patch) {
    if (patch && !patch.loads) return;
    const { loads } = team.now;
    for (const [key, node] of rows) {
      if (key in loads) continue;
      node.remove();
      rows.delete(key);
    }
    const wanted = input.value.trim().toLowerCase();
    for (const [key, { name, history, now }] of Object.entries(loads).reverse()) {
      const last = now || describe(history[history.length - 1]);
      const node = rows.get(key) ?? element('details.load');
      if (!rows.has(key)) list.prepend(node);
      if (!rows.has(key) || !patch || key in patch.loads) {
        const summary = element('summary', {}, element('b', {}, name), ` ${last}`);
        node.replaceChildren(summary, element('ol', {}, ...history.map(line)));
      }
      rows.set(key, node);
      node.hidden = !`${name} ${last}`.toLowerCase().includes(wanted);
    }
    say(nothing, rows.size ? 'No load matches.' : 'No robot has moved a load recently.');
    nothing.hidden = [...rows.values()].some((node) => !node.hidden);
  }

  input.addEventListener('input', () => update(null));
  return {
    name: 'loads',
    title: 'Loads',
    key: 'b',
    input,
    node: element('section.view', {}, element('div.controls', {}, input), element('div.loads', {}, nothing, list)),
    update,
    mark() {},
  };
}

/** @param {LoadEntry} entry */
function describe({ event, where, robot, is_assumed }) {
  const by = event === 'reported' ? '' : ` by ${robot || 'an operator'}`;
  return `${event}${where ? ` at ${where}` : ''}${by}${is_assumed ? ' (assumed)' : ''}`;
}
