// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The steps of a mission: which are done, which is under way, and which are to come. */

import { element, icon } from '../parts/elements.js';
import { plain, stops } from '../parts/words.js';

/** @typedef {import('../types.js').Task} Task */

/** By the status of a step. @type {Record<string, string>} */
const SIGNS = { done: 'DONE', failed: 'FAILED', skipped: 'CANCELLED' };

export function missionSteps() {
  const node = element('ol.mission', { 'aria-label': 'Steps' });
  /** @type {Task['steps']} */
  let shown;
  let state = '';

  return {
    node,
    /** @param {Task} task */
    set(task) {
      const now = `${task.state} ${task.step} ${task.awaits_confirmation} ${task.is_interrupted}`;
      node.hidden = !task.steps;
      if (task.steps === shown && now === state) return;
      [shown, state] = [task.steps, now];
      const done = task.step ?? 0;
      const items = (task.steps ?? []).map((step, index) => {
        const sign = SIGNS[step.status ?? ''] ?? (index < done ? 'DONE' : index > done ? 'DEBUG' : signOf(task));
        const about = [stops(step), step.name, step.status !== 'done' && step.status].filter(Boolean).join(' · ');
        return element(
          'li',
          { 'aria-current': index === done && 'step' },
          icon(sign),
          element('span.ordinal', {}, `${index + 1}.`),
          element('span', {}, element('b', {}, plain(step.kind)), ' ', element('span.quiet', {}, about)),
        );
      });
      node.replaceChildren(...items);
      node.scrollTop = (items[Math.max(done - 2, 0)]?.offsetTop ?? 0);
    },
  };
}

/** The symbol for a task's state. @param {Task} task */
export function signOf(task) {
  return task.awaits_confirmation || task.is_interrupted ? 'holding' : task.state;
}
