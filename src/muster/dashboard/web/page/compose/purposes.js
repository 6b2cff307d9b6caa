// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** What the form for work begins with, and which request it makes, for each thing that it can make or change. */

import { confirm } from '../steer/confirm.js';
import { readTimes } from './recurrence.js';
import { changesOf, specOf } from './typed.js';

/** @typedef {import('../types.js').Choice} Choice */
/** @typedef {import('../types.js').Document} Document */
/** @typedef {import('./composer.js').Typed} Typed */

/**
 * @typedef {object} Purpose
 * @property {string} title
 * @property {import('./typed.js').Spec} [spec]
 * @property {Record<string, any>} [schedule]
 * @property {string} [revision] of what is changed; none if something new is made
 * @property {() => string | undefined} [revisionNow]
 * @property {(typed: Typed) => Promise<Record<string, any> | null>} [change] makes the request; null if the operator goes back
 */

/** Without what only held for the first task. @param {import('./typed.js').Spec} spec */
export function repeatable({ deadline_s, earliest_start_s, first_step, requester, ...wanted }) {
  return wanted;
}

/** @param {import('../live/team.js').Team} team @param {Choice} choice @returns {Purpose} */
export function purposeOf(team, { kind, id, given }) {
  const [job, row] = [team.now.jobs[`#${id}`], team.now.schedules[`#${id}`]];
  const schedule = row && JSON.parse(row.schedule);
  switch (kind) {
    case 'schedule':
      return { title: 'New schedule', schedule: {} };
    case 'copy_task':
      return { title: `Copy of ${id}`, spec: repeatable(given.spec) };
    case 'copy_job':
      return { title: `Copy of ${id}`, spec: job && JSON.parse(job.spec) };
    case 'copy_schedule':
      return { title: `Copy of ${id}`, spec: schedule?.spec, schedule: { ...schedule, name: '' } };
    case 'amend':
      return { title: `Change ${id}`, ...given, revisionNow: () => given.revision, change: (typed) => amendment(team.now, id, typed) };
    case 'edit_job':
      return {
        title: `Change ${id}`,
        spec: job && JSON.parse(job.spec),
        revision: job?.revision ?? 'removed',
        revisionNow: () => team.now.jobs[`#${id}`]?.revision,
        change: async ({ task, revision }) => ({ type: 'save_job', name: id, spec: specOf(task, team.now), if_match: [revision] }),
      };
    case 'edit_schedule':
      return {
        title: `Change ${id}`,
        spec: schedule?.spec,
        schedule: schedule ?? { name: id },
        revision: row?.revision ?? 'removed',
        revisionNow: () => team.now.schedules[`#${id}`]?.revision,
        async change({ task, times, revision }) {
          return { type: 'set_schedule', schedule: { ...readTimes(times), spec: specOf(task, team.now) }, if_match: [revision] };
        },
      };
    default:
      return { title: 'New task' };
  }
}

/** @param {Document} now @param {string} id @param {Typed} typed */
async function amendment(now, id, { task, revision }) {
  const changes = changesOf(task, now);
  const fields = Object.keys(changes).sort();
  const settingOf = (/** @type {string} */ name) => now.task_settings.find((one) => one.name === name);
  const harmless = { AWARDED: ['describes'], EXECUTING: ['describes', 'keeps_running'] }[now.tasks[id]?.state];
  const stopsRobots = harmless && fields.some((name) => !harmless.includes(settingOf(name)?.amending));
  const text = 'The robots that have it stop, and it is awarded anew. A mission goes on if only its later steps change.';
  if (stopsRobots && !(await confirm(`Change ${id}?`, text, 'Change it'))) return null;
  // A correction of team time keeps a time that was given as a date.
  const dates = fields.filter((name) => settingOf(name)?.kind === 'moment' && changes[name] && !task.offset);
  const times = dates.map((name) => `${name}=${Math.round(changes[name])}`).join(' ');
  return { type: 'patch', task_id: id, spec: { kind: '', ...changes }, fields, if_match: [revision], times };
}
