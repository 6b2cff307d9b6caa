// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The recurring tasks: when each is next due, and what it has made. Below them, the saved jobs. */

import { element, say } from '../parts/elements.js';
import { duration, plain, stops } from '../parts/words.js';
import { confirm } from '../steer/confirm.js';

/** @typedef {import('../types.js').Schedule} Schedule */

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('../steer/steering.js').Steering} steering
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function schedulesView(team, steering, choose) {
  const onclick = () => choose({ kind: 'schedule', id: '' });
  const add = element('button.button', { type: 'button', onclick }, 'Add a schedule');
  const nothing = element('p.nothing', {}, 'The team has no schedules.');
  const list = element('ul');
  /** @type {Map<string, ReturnType<typeof row>>} */
  const rows = new Map();

  const jobs = element('div');
  const late = element('ul.overdue');
  const overdue = element('div', {}, element('h2', {}, 'Overdue'), late, element('h2', {}, 'All schedules'));

  /** @param {'job' | 'schedule'} what @param {string} id */
  const editButtons = (what, id) => [
    element('button.button', { type: 'button', onclick: () => choose({ kind: `edit_${what}`, id }) }, 'Edit …'),
    element('button.button', { type: 'button', onclick: () => choose({ kind: `copy_${what}`, id }) }, 'Copy …'),
  ];

  /** @param {import('../types.js').Job} job */
  function jobRow(job) {
    const { name } = job;
    async function forget() {
      if (!(await confirm(`Remove ${name}?`, 'The tasks that were made from it stay.', 'Remove it'))) return;
      await steering.ask({ type: 'remove_job', name }, () => `The job ${name} is removed.`);
    }
    const start = element('button.button', { type: 'button', onclick: () => choose({ kind: 'job', id: name }) }, 'Start …');
    const remove = element('button.button.grave', { type: 'button', onclick: forget }, 'Remove …');
    const about = element('div', {}, element('b', {}, name), element('p', {}, `${plain(job.kind)} ${stops(job)}`));
    return element('li.job', {}, about, element('div.choices', { hidden: Boolean(steering.mayNot) }, start, ...editButtons('job', name), remove));
  }

  /** @param {string} name */
  function row(name) {
    const [what, when] = [element('p'), element('p.quiet')];
    const remove = element('button.button.grave', { type: 'button' }, 'Remove …');
    remove.addEventListener('click', async () => {
      if (!(await confirm(`Remove ${name}?`, 'The tasks that it has made stay.', 'Remove it'))) return;
      await steering.ask({ type: 'remove_schedule', name }, () => `The schedule ${name} is removed.`);
    });
    const choices = element('div.choices', {}, ...editButtons('schedule', name), remove);
    const node = element('li.schedule', {}, element('div', {}, element('b', {}, name), what, when), choices);
    list.append(node);
    return { node, what, when, choices };
  }

  return {
    name: 'schedules',
    title: 'Schedules',
    node: element('section.view', {}, element('div.controls', {}, element('div', {}, add)), element('div.schedules', {}, overdue, nothing, list, jobs)),
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      if (!patch || patch.jobs) {
        const saved = Object.values(team.now.jobs).map(jobRow);
        jobs.replaceChildren(...(saved.length ? [element('h2', {}, 'Saved jobs'), element('ul', {}, ...saved)] : []));
      }
      const { schedules, now } = team.now;
      add.disabled = Boolean(steering.mayNot);
      for (const [key, { node }] of rows) {
        if (key in schedules) continue;
        node.remove();
        rows.delete(key);
      }
      for (const [key, schedule] of Object.entries(schedules)) {
        const parts = rows.get(key) ?? row(schedule.name);
        rows.set(key, parts);
        say(parts.what, `${plain(schedule.kind)} ${stops(schedule)}`);
        say(parts.when, timing(schedule, now));
        parts.choices.hidden = Boolean(steering.mayNot);
      }
      nothing.hidden = rows.size > 0;
      const due = Object.values(schedules).filter((one) => one.after_success_s && one.due_by < now);
      const lines = due.sort((a, b) => a.due_by - b.due_by).map((one) => `${one.name}: by ${duration(now - one.due_by)}`);
      overdue.hidden = !lines.length;
      if (lines.join('') !== late.textContent) late.replaceChildren(...lines.map((text) => element('li', {}, text)));
    },
    mark() {},
  };
}

/** @param {Schedule} schedule @param {number} now */
function timing({ every_s, after_success_s, whenever, cron, time_zone, next, made, last_task }, now) {
  const interval = every_s % 60 ? `${+every_s.toFixed(3)} s` : duration(every_s);
  const times = [cron ? `${cron} (${time_zone})` : `every ${interval}`, next ? `next in ${duration(next - now)}` : 'does not occur again'];
  const bySuccess = [`${duration(after_success_s)} after its last success`, next && times[1]];
  return [
    ...(whenever ? [`whenever ${whenever} is ready`] : after_success_s ? bySuccess : times),
    made ? `${made} made, last ${last_task}` : '',
  ]
    .filter(Boolean)
    .join(' · ');
}
