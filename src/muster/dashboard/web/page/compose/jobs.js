// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Saved jobs: the form that starts one, and the buttons that open that form. */

import { element, icon } from '../parts/elements.js';
import { plain, stops } from '../parts/words.js';
import { startTime } from './start.js';

/** @typedef {import('../types.js').Choice} Choice */

/** @param {import('../live/team.js').Team} team @param {(choice: Choice) => void} choose */
export function jobButtons(team, choose) {
  const buttons = Object.values(team.now.jobs).map(({ name }) =>
    element('button.button', { type: 'button', onclick: () => choose({ kind: 'job', id: name }) }, name),
  );
  return element('div.field', { hidden: !buttons.length }, element('span', {}, 'Saved jobs'), element('div.choices.jobs', {}, ...buttons));
}

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} name
 * @param {import('../steer/steering.js').Steering} steering
 * @param {import('../map/map.js').TeamMap} map
 * @param {(choice: Choice | null) => void} choose
 */
export function jobStarter(team, name, steering, map, choose) {
  // A copy, so that what is sent is what is shown.
  const job = structuredClone(team.now.jobs[`#${name}`]);
  const typed = {};
  const start = startTime(team, typed);
  const anew = element('button.chip', { type: 'button', onclick: () => choose({ kind: 'job', id: name }) }, 'Show the present one');
  const outdated = element('p.kept', { role: 'status' }, 'Somebody has changed or removed this job. You would start it as it is shown here.', anew);
  const submit = element('button.button.primary', { type: 'submit', disabled: !job }, 'Ask the team');
  const what = element('p', {}, job ? `${plain(job.kind)} ${stops(job)}` : 'This job has been removed.');
  let isOpen = true;
  map.markStops(job?.stops ?? []);

  /** @param {SubmitEvent} event */
  async function onsubmit(event) {
    event.preventDefault();
    submit.disabled = true;
    const request = start.submission({ ...JSON.parse(job.spec), requester: '' });
    const answer = await steering.askOnce(typed, request, ({ task_id }) => `${task_id}: ${name}`);
    submit.disabled = false;
    if (answer && isOpen) choose({ kind: 'task', id: answer.task_id });
  }

  return {
    title: name,
    sign: icon('plus'),
    node: element('form.body.composer', { onsubmit }, outdated, what, start.node, element('div.choices', {}, submit)),
    focus: () => submit.focus(),
    close() {
      isOpen = false;
      map.markStops([]);
    },
    update() {
      outdated.hidden = job?.revision === team.now.jobs[`#${name}`]?.revision;
      return true;
    },
  };
}
