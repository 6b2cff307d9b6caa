// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The tasks that wait for one robot, which an operator can put into another order. */

import { element, icon, say } from '../parts/elements.js';
import { plain, short, stops } from '../parts/words.js';

/** As many as one order can name. */
const MOST = 64;

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} name
 * @param {import('../steer/steering.js').Steering} steering
 */
export function taskQueue(team, name, steering) {
  /** @type {string[]} the tasks that were moved, and those above them, until they are sent */
  let draft = [];
  let shown = '';
  const heading = element('p');
  const list = element('ol', { 'aria-label': `Next tasks of ${name}` });
  const apply = element('button.button.primary', { type: 'button', onclick: () => send(draft.filter(waits)) }, 'Use this order');
  const undo = element('button.button', { type: 'button', onclick: () => send([]) }, 'Let the team order them');
  const node = element('section.queue', {}, heading, list, element('div.choices', {}, apply, undo));
  const ordered = () => team.now.controls.sequences?.[name] ?? [];

  /** @param {string} id */
  function waits(id) {
    const task = team.now.tasks[id];
    if (task?.state === 'PENDING') return task.for_robot === name || ordered().includes(id);
    return Boolean(task && team.now.robots[name].queue?.includes(id));
  }

  function waiting() {
    const { robots, tasks } = team.now;
    const named = Object.keys(tasks).filter((id) => tasks[id].for_robot === name);
    return [...new Set([...draft, ...ordered(), ...(robots[name].queue ?? []), ...named])].filter(waits).slice(0, MOST);
  }

  /** @param {string[]} tasks */
  async function send(tasks) {
    const said = tasks.length ? `${name} does ${tasks.map(short).join(', ')} in this order.` : `The team orders the tasks of ${name}.`;
    if (await steering.ask({ type: 'order_tasks', robot: name, tasks }, () => said)) draft = [];
    update();
  }

  /** @param {string} id @param {number} by */
  function move(id, by) {
    const ids = waiting();
    const from = ids.indexOf(id);
    if (from < 0 || !ids[from + by]) return;
    const fixed = (draft.length ? draft : ordered()).filter(waits).length;
    ids.splice(from + by, 0, ...ids.splice(from, 1));
    draft = ids.slice(0, Math.max(fixed, from + 1, from + by + 1));
    update();
  }

  /** @param {string} id @param {number} index @param {string[]} ids */
  function row(id, index, ids) {
    const task = team.now.tasks[id];
    const tools = Object.entries(steering.mayNot ? {} : { up: -1, down: 1 }).map(([way, by]) => {
      const label = { 'aria-label': `Move ${short(id)} ${way}`, 'aria-disabled': String(!ids[index + by]) };
      return element(`button.tool.${way}`, { type: 'button', ...label, onclick: () => move(id, by) }, icon('up'));
    });
    const mark = ordered().includes(id) ? ' (by hand)' : '';
    return element('li', {}, element('span', {}, `${short(id)} ${plain(task.kind)} ${stops(task)}${mark}`), ...tools);
  }

  function update() {
    const ids = waiting();
    node.hidden = !ids.length;
    say(heading, draft.length ? 'next tasks: this order is not in use yet' : 'next tasks');
    apply.hidden = !draft.length;
    undo.hidden = Boolean(steering.mayNot) || !(draft.length || ordered().length);
    const before = shown;
    shown = JSON.stringify([ids, ordered(), ids.map((id) => team.now.tasks[id].stops)]);
    if (shown === before) return;
    const focused = list.contains(document.activeElement) && document.activeElement?.ariaLabel;
    list.replaceChildren(...ids.map(row));
    [...list.querySelectorAll('button')].find((one) => one.ariaLabel === focused)?.focus();
  }

  return { node, update };
}
