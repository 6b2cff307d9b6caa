// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The form for a new task, mission, schedule or saved job. Its places are clicked on the map, or typed. */

import { element, icon } from '../parts/elements.js';
import { place, plain } from '../parts/words.js';
import { confirm } from '../steer/confirm.js';
import { checked, field, select } from './fields.js';
import { jobButtons } from './jobs.js';
import { recurrence } from './recurrence.js';
import { startTime } from './start.js';
import { CONFIRM, work } from './step.js';
import { stepList } from './steps.js';

/** What robots do by themselves. */
const OWN = 'charge';
const MISSION = 'mission';

/**
 * @param {import('../live/team.js').Team} team
 * @param {{place?: string, isRecurring?: boolean}} start what the form begins with
 * @param {import('../steer/steering.js').Steering} steering
 * @param {import('../map/map.js').TeamMap} map
 * @param {(choice: import('../types.js').Choice | null) => void} choose
 */
export function composer(team, start, steering, map, choose) {
  const kinds = Object.keys(team.now.floor.skills ?? {}).filter((kind) => kind !== OWN);
  let isOpen = true;

  /** @param {string} name @param {[string, string]} extra a choice besides the skills */
  function chooser(name, extra, properties = {}) {
    if (!kinds.length) {
      return element('input', { name, required: true, placeholder: `go_to, ${extra[0]}`, ...properties });
    }
    return select([...kinds.map((kind) => [kind, plain(kind)]), extra], { name, ...properties });
  }

  const kind = chooser('kind', [MISSION, 'mission of several steps']);
  const single = work(team, kind, mark, start.place ? [start.place] : []);
  /** Takes the clicks on the map. @type {import('./step.js').Work | null} */
  let active = single;
  const [steps, onCancel, onFailure] = ['Steps', 'If cancelled', 'If it fails'].map((name) =>
    stepList(team, {
      name,
      chooser: () => chooser('step', [CONFIRM, 'wait for a confirmation'], { 'aria-label': 'Step' }),
      activate,
      changed: mark,
    }),
  );
  const mission = element('div.work', {}, steps.node, cleanUp('If cancelled', onCancel), cleanUp('If it fails', onFailure));
  const room = element('div', {}, single.node);

  const priority = select([['50', 'Low'], ['100', 'Normal'], ['200', 'High']]);
  priority.value = '100';
  const deadline = element('input', { type: 'number', min: 1, placeholder: 'none' });
  const commanded = Object.keys(team.now.vehicles).filter((name) => !team.now.vehicles[name].is_watched);
  const robot = select([['', 'Any'], ...[...Object.keys(team.now.robots), ...commanded].map((name) => [name, name])]);
  const labels = checked(element('input', { placeholder: 'order=4711, ward=3' }), readLabels);
  const repeat = recurrence(Boolean(start.isRecurring));
  const begin = startTime(team);
  const jobName = element('input', { maxlength: 64, placeholder: 'Morning round', name: 'job' });
  const save = element('button.button', { type: 'button', onclick: saveJob }, 'Save');
  const saving = element('details', {}, element('summary', {}, 'Save as a job'), element('div.saving', {}, field('Job name', jobName), save));
  // Enter in this field must not give the team the task.
  jobName.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    saveJob();
  });
  const places = Object.keys(team.now.floor.places ?? {}).map((name) => element('option', { value: name }));
  const submit = element('button.button.primary', { type: 'submit' }, 'Ask the team');
  const form = element(
    'form.body.composer',
    { onsubmit: send },
    start.isRecurring ? '' : jobButtons(team, choose),
    field('What', kind),
    room,
    element('div.pair', {}, field('Priority', priority), field('Done within, seconds', deadline), field('Robot', robot), field('Labels', labels), begin.node),
    repeat.node,
    saving,
    element('datalist', { id: 'places' }, ...places),
    element('div.choices', {}, submit),
  );
  const showStart = () => begin.show(!repeat.read());
  repeat.node.addEventListener('change', showStart);
  showStart();
  kind.addEventListener('change', () => {
    const isMission = kind.value === MISSION;
    room.replaceChildren(isMission ? mission : single.node);
    if (isMission && !steps.steps().length) steps.add(single.stops().map(place));
    activate(isMission ? (steps.steps().at(-1) ?? null) : single);
  });
  map.askForPlaces(([x, y, level], name) => {
    active?.addStop(name || `${x.toFixed(2)}, ${y.toFixed(2)}${level ? `@${level}` : ''}`);
  });
  mark();

  /** @param {import('./step.js').Work | null} step */
  function activate(step) {
    active?.node.classList.remove('active');
    active = step;
    active?.node.classList.add('active');
    mark();
  }

  function stops() {
    return kind.value === MISSION ? steps.steps().flatMap((step) => step.stops()) : single.stops();
  }

  function mark() {
    map.markStops(stops());
  }

  /** As `muster.core.types.TaskSpec`, with a deadline that counts from its start. */
  function spec() {
    const read = (/** @type {typeof steps} */ list) => list.steps().map((step) => step.read());
    const what =
      kind.value === MISSION
        ? { kind: MISSION, steps: read(steps), on_cancel: read(onCancel), on_failure: read(onFailure) }
        : single.read();
    return {
      ...what,
      priority: Number(priority.value),
      deadline_s: Number(deadline.value),
      robot: robot.value,
      labels: readLabels(labels.value),
    };
  }

  async function submitTask() {
    const said = `${plain(kind.value)} ${stops().map(place).join(' → ')}`;
    const answer = await steering.ask(begin.submission(spec()), ({ task_id }) => `${task_id}: ${said}`);
    // Whoever has gone on to something else is not called back.
    if (answer && isOpen) choose({ kind: 'task', id: answer.task_id });
  }

  /** @param {{name: string}} times */
  async function setSchedule(times) {
    const text = 'A schedule of this name exists.';
    if (team.now.schedules[`#${times.name}`] && !(await confirm(`Replace ${times.name}?`, text, 'Replace it'))) return;
    const request = { type: 'set_schedule', schedule: { ...times, spec: { ...spec(), requester: steering.who } } };
    if ((await steering.ask(request, () => `The schedule ${times.name} is set.`)) && isOpen) choose(null);
  }

  async function saveJob() {
    const name = jobName.value.trim();
    if (!name) return jobName.focus();
    if (!form.reportValidity()) return;
    if (team.now.jobs[`#${name}`] && !(await confirm(`Replace ${name}?`, 'A job of this name exists.', 'Replace it'))) return;
    await steering.ask({ type: 'save_job', name, spec: spec() }, () => `The job ${name} is saved.`);
  }

  /** @param {SubmitEvent} event */
  async function send(event) {
    event.preventDefault();
    submit.disabled = true;
    const times = repeat.read();
    await (times ? setSchedule(times) : submitTask());
    submit.disabled = false;
  }

  return {
    title: start.isRecurring ? 'New schedule' : 'New task',
    sign: icon('plus'),
    node: form,
    focus: () => kind.focus(),
    close() {
      isOpen = false;
      map.askForPlaces(null);
    },
    update: () => true,
  };
}

/** @param {string} name @param {{node: HTMLElement}} list */
function cleanUp(name, list) {
  const node = element('details', {}, element('summary', {}, name), list.node);
  node.addEventListener('invalid', () => (node.open = true), true);
  return node;
}

/** A comma begins a new label only before `name=`. @param {string} text @returns {Record<string, string>} */
function readLabels(text) {
  const parts = text.split(/,(?=[^,=]*=)/).filter((part) => part.trim());
  return Object.fromEntries(
    parts.map((part) => {
      const [name, ...value] = part.split('=');
      if (!name.trim() || !value.length) throw new Error('Write labels as name=value, with commas between them.');
      return [name.trim(), value.join('=').trim()];
    }),
  );
}
