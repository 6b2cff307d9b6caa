// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The form that makes, copies or changes a task, mission, schedule or saved job. Its places are clicked on the map, or typed. */

import { element, icon, say } from '../parts/elements.js';
import { place, plain } from '../parts/words.js';
import { confirm } from '../steer/confirm.js';
import { draftOf } from './drafts.js';
import { bound, field, folded, select } from './fields.js';
import { jobButtons } from './jobs.js';
import { purposeOf } from './purposes.js';
import { readTimes, recurrence, typedTimes } from './recurrence.js';
import { settingsForm } from './settings.js';
import { startTime } from './start.js';
import { work } from './step.js';
import { stepList } from './steps.js';
import { CONFIRM, LISTS, MISSION, offsetOf, specOf, typedTask } from './typed.js';

/** @typedef {import('../types.js').Choice} Choice */

/**
 * @typedef {object} Typed all that a draft keeps
 * @property {import('./typed.js').TypedTask} task
 * @property {import('./recurrence.js').TypedTimes} times
 * @property {string} [revision] of what is changed
 * @property {string} [start]
 * @property {string} [job] the name to save it under
 * @property {import('../steer/steering.js').Unanswered} [unanswered]
 */

/** What robots do by themselves. */
const OWN = 'charge';
const OUTDATED = 'Somebody has changed or removed this since you began. Your changes cannot be saved over theirs.';

/**
 * @param {import('../live/team.js').Team} team
 * @param {Choice} choice
 * @param {import('../steer/steering.js').Steering} steering
 * @param {import('../map/map.js').TeamMap} map
 * @param {(choice: Choice | null) => void} choose
 */
export function composer(team, choice, steering, map, choose) {
  const kinds = Object.keys(team.now.floor.skills ?? {}).filter((kind) => kind !== OWN);
  const purpose = purposeOf(team, choice);
  const isAmendment = choice.kind === 'amend';
  const given = purpose.spec ?? { kind: kinds[0] ?? '', stops: choice.kind === 'new' && choice.id ? [{ place: choice.id }] : [] };
  const draft = draftOf(JSON.stringify(['draft', team.now.team.name, steering.who, choice.kind, choice.id]), {
    task: typedTask(given, team.now, isAmendment ? offsetOf(team.now) : null),
    times: typedTimes(purpose.schedule),
    revision: purpose.revision,
  });
  /** @type {Typed} */
  const typed = draft.typed;
  const isMission = () => typed.task.work.kind === MISSION;
  let isOpen = true;

  /** @param {string} name @param {[string, string]} extra a choice besides the skills @param {string} [present] */
  function chooser(name, extra, present, properties = {}) {
    if (!kinds.length) {
      return element('input', { name, required: true, placeholder: `go_to, ${extra[0]}`, ...properties });
    }
    return select([...kinds.map((kind) => [kind, plain(kind)]), extra], { name, ...properties }, present);
  }

  const kind = chooser('kind', [MISSION, 'mission of several steps'], typed.task.work.kind);
  const single = work(team, typed.task.work, kind, mark);
  /** Takes the clicks on the map. @type {import('./step.js').Work | null} */
  let active = null;
  const [steps, ...cleanUps] = Object.entries(LISTS).map(([key, name]) => {
    const choices = (/** @type {string} */ present) => chooser('step', [CONFIRM, 'wait for a confirmation'], present, { 'aria-label': 'Step' });
    return { name, ...stepList(team, typed.task.lists[key], { name, chooser: choices, activate, changed: mark }) };
  });
  const mission = element('div.work', {}, steps.node, ...cleanUps.map(({ name, node }) => folded(name, node)));
  const room = element('div');

  const begin = startTime(team, typed);
  const jobName = bound(element('input', { maxlength: 64, placeholder: 'Morning round', name: 'job' }), typed, 'job');
  const save = element('button.button', { type: 'button', onclick: saveJob }, 'Save');
  const saving = folded('Save as a job', element('div.saving', {}, field('Job name', jobName), save));
  saving.open = choice.kind === 'copy_job';
  // Enter in this field must not give the team the task.
  jobName.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    saveJob();
  });
  const groups = Object.values(team.now.stations).map(({ group }) => group);
  const places = [...new Set([...groups, ...Object.keys(team.now.floor.places ?? {})])].filter(Boolean);
  const note = element('span', { role: 'status' });
  const kept = element('p.kept', {}, note, element('button.chip', { type: 'button', onclick: discard }, 'Discard my draft'));
  const submit = element('button.button.primary', { type: 'submit' }, purpose.change ? 'Save changes' : 'Ask the team');
  const form = element(
    'form.body.composer',
    { onsubmit: send, onchange: () => begin.show(!typed.times.how) },
    kept,
    choice.kind === 'new' ? jobButtons(team, choose) : '',
    field('What', kind),
    room,
    ...settingsForm(typed.task, team.now, isAmendment, purpose.change ? '' : begin.node),
    purpose.change && !purpose.schedule ? '' : recurrence(typed.times, team.now, Boolean(purpose.change)),
    purpose.change ? '' : saving,
    element('datalist', { id: 'places' }, ...places.map((value) => element('option', { value }))),
    element('div.choices', {}, submit),
  );
  begin.show(!typed.times.how);
  kind.addEventListener('change', lay);
  map.askForPlaces(([x, y, level], name) => {
    active?.addStop(name || `${x.toFixed(2)}, ${y.toFixed(2)}${level ? `@${level}` : ''}`);
  });
  lay();
  if (!draft.isRestored) draft.settle();

  function lay() {
    room.replaceChildren(isMission() ? mission : single.node);
    if (isMission() && !steps.steps().length) steps.add(single.stops().map(place));
    activate(isMission() ? (steps.steps().at(-1) ?? null) : single);
  }

  /** @param {import('./step.js').Work | null} step */
  function activate(step) {
    active?.node.classList.remove('active');
    active = step;
    active?.node.classList.add('active');
    mark();
  }

  function stops() {
    return isMission() ? steps.steps().flatMap((step) => step.stops()) : single.stops();
  }

  function mark() {
    map.markStops(stops());
  }

  function discard() {
    draft.settle();
    choose(isAmendment ? { kind: 'task', id: choice.id } : choice);
  }

  /** @param {string} name @param {string} noun @param {Record<string, unknown>} taken */
  async function mayReplace(name, noun, taken) {
    return !taken[`#${name}`] || confirm(`Replace ${name}?`, `A ${noun} of this name exists.`, 'Replace it');
  }

  /** @returns {Promise<[Record<string, any> | null, (answer: {task_id: string}) => string]>} */
  async function wanted() {
    if (purpose.change) return [await purpose.change(typed), () => `${choice.id} is changed.`];
    const spec = specOf(typed.task, team.now);
    if (!typed.times.how) {
      const said = `${plain(spec.kind)} ${stops().map(place).join(' → ')}`;
      return [begin.submission({ ...spec, requester: '' }), ({ task_id }) => `${task_id}: ${said}`];
    }
    const schedule = { ...readTimes(typed.times), spec: { ...spec, requester: steering.who } };
    const isWanted = await mayReplace(schedule.name, 'schedule', team.now.schedules);
    return [isWanted ? { type: 'set_schedule', schedule } : null, () => `The schedule ${schedule.name} is set.`];
  }

  async function saveJob() {
    const name = jobName.value.trim();
    if (!name) return jobName.focus();
    if (save.disabled || !form.reportValidity()) return;
    save.disabled = true;
    const request = { type: 'save_job', name, spec: specOf(typed.task, team.now) };
    if ((await mayReplace(name, 'job', team.now.jobs)) && (await steering.ask(request, () => `The job ${name} is saved.`))) draft.settle();
    save.disabled = false;
  }

  /** @param {SubmitEvent} event */
  async function send(event) {
    event.preventDefault();
    submit.disabled = true;
    const [request, words] = await wanted();
    const answer = request && (await steering.askOnce(typed, request, words));
    submit.disabled = false;
    if (!answer) return;
    draft.settle();
    // Whoever has gone on to something else is not called back.
    if (isOpen) choose(answer.task_id && !typed.times.how && choice.kind !== 'edit_job' ? { kind: 'task', id: answer.task_id } : null);
  }

  return {
    title: purpose.title,
    sign: icon('plus'),
    node: form,
    focus: () => kind.focus(),
    close() {
      isOpen = false;
      draft.close();
      map.askForPlaces(null);
    },
    update() {
      const isOutdated = !submit.disabled && typed.revision !== purpose.revisionNow?.();
      say(note, isOutdated ? OUTDATED : 'This is the draft that you left.');
      kept.hidden = !(isOutdated || draft.isRestored);
      return true;
    },
  };
}
