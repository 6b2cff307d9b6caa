// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** One task: where it is in its life, and why it is with the robots that have it. */

import { repeatable } from '../compose/purposes.js';
import { element, icon, show } from '../parts/elements.js';
import { expectedEnd, moment, waitsFor } from '../parts/outlook.js';
import { age, clock, duration, isOpen, plain, stateOf, stops } from '../parts/words.js';
import { confirm } from '../steer/confirm.js';
import { tell } from '../steer/messages.js';
import { remedyButton } from '../steer/remedy.js';
import { facts } from './facts.js';
import { result } from './result.js';
import { missionSteps, signOf } from './steps.js';
import { why } from './why.js';

/** @typedef {import('../types.js').Task} Task */

const PRIORITIES = { 50: 'Low', 100: 'Normal', 200: 'High' };

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} id
 * @param {import('../steer/steering.js').Steering} steering
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function taskDetails(team, id, steering, choose) {
  const sign = icon();
  const told = facts({
    state: 'state',
    reason: '+because',
    waits: '+waits for',
    end: '+should end',
    crew: 'robot',
    age: 'for',
    submitted: 'submitted',
    earliest: 'starts from',
    deadline: 'deadline',
    after: 'after',
    backup: 'stands by',
    attempt: 'attempt',
    requester: 'asked for by',
    ended: 'ended',
    named: 'only for',
    labels: '+labels',
  });
  const steps = missionSteps();
  const reasons = element('div', { 'aria-live': 'polite' });
  const outcome = element('section.result');
  let hasResult = false;
  const choices = element('div.choices');
  const decision = element('div.choices.decision', { hidden: true });
  let offered = '[]';
  /** Of the state that is explained. */
  let explained = '';
  /** Remembers a repetition that has had no answer. */
  const repetition = {};

  const priority = element('select', { 'aria-label': 'Priority' });
  priority.addEventListener('change', prioritise);
  const back = element('button.button', { type: 'button', onclick: takeBack }, 'Give it to others …');
  const cancel = element('button.button.grave', { type: 'button', onclick: callOff }, 'Cancel task …');
  const again = element('button.button', { type: 'button', onclick: repeat }, 'Do it again');
  const edit = element('button.button', { type: 'button', onclick: () => openForm('amend') }, 'Edit …');
  const copy = element('button.button', { type: 'button', onclick: () => openForm('copy_task') }, 'Copy …');
  const revive = element('button.button', { type: 'button', onclick: bringBack }, 'Revive …');
  const goOn = button('.primary', 'Confirm', { type: 'confirm' }, 'goes on');
  const interrupt = button('', 'Interrupt', { type: 'interrupt' }, 'is interrupted');
  const resume = button('.primary', 'Resume task', { type: 'interrupt', is_interrupted: false }, 'is resumed');
  if (!steering.mayNot) choices.append(goOn, resume, priority, edit, copy, interrupt, back, cancel, revive, again);

  /** @param {string} look @param {string} text @param {Record<string, any>} request @param {string} said */
  function button(look, text, request, said) {
    const node = element(`button.button${look}`, { type: 'button' }, text);
    node.addEventListener('click', async () => {
      node.disabled = true;
      // A confirmation that arrives late must not answer a later step.
      const step = request.type === 'confirm' ? { step: (team.now.tasks[id]?.step ?? 0) + 1 } : {};
      await steering.ask({ ...request, ...step, task_id: id }, () => `${id} ${said}.`);
      node.disabled = false;
    });
    return node;
  }

  async function read() {
    const answer = await (await fetch(`tasks/${encodeURIComponent(id)}`)).json();
    if (answer.error) throw new Error(answer.error);
    return answer;
  }

  /** @param {Error} error */
  function tellOf(error) {
    tell(`${id} cannot be read: ${error.message}`, { isRefusal: true });
  }

  async function explain() {
    try {
      reasons.replaceChildren(why((await read()).explanation));
    } catch (error) {
      reasons.replaceChildren(element('p.quiet', {}, String(/** @type {Error} */ (error).message)));
    }
  }

  /** @param {'amend' | 'copy_task'} kind */
  async function openForm(kind) {
    const found = await read().catch(tellOf);
    if (found && choices.isConnected) choose({ kind, id, given: { spec: found.spec, revision: found.revision } });
  }

  /** The same anew, in the name of whoever asks now, and without times that have passed. */
  async function repeat() {
    again.disabled = true;
    const found = await read().catch(tellOf);
    const words = (/** @type {{task_id: string}} */ { task_id }) => `${task_id} does ${id} again.`;
    if (found) await steering.askOnce(repetition, { type: 'submit', spec: repeatable(found.spec) }, words);
    again.disabled = false;
  }

  async function bringBack() {
    const text = 'It goes on as a new task, with the tasks that waited for it. No step that runs only once is repeated unasked.';
    if (!(await confirm(`Revive ${id}?`, text, 'Revive'))) return;
    await steering.ask({ type: 'revive', task_id: id }, ({ task_id }) => `${id} goes on as ${task_id}.`);
  }

  async function prioritise() {
    const value = Number(priority.value);
    const isHeld = team.now.tasks[id]?.state === 'AWARDED';
    const text = 'The robots that have it stop, and it is awarded anew.';
    if (isHeld && !(await confirm(`Change the priority of ${id}?`, text, 'Change it'))) {
      priority.dataset.value = '';
      return;
    }
    await steering.ask(
      { type: 'patch', task_id: id, spec: { kind: '', priority: value }, fields: ['priority'] },
      () => `${id} has priority ${value}.`,
    );
    priority.dataset.value = '';
  }

  async function takeBack() {
    const text = 'Robots that are at it stop and hold, and do not get it again.';
    if (!(await confirm(`Give ${id} to others?`, text, 'Take it back'))) return;
    await steering.ask({ type: 'take_back', task_id: id }, () => `${id} is taken back.`);
  }

  async function callOff() {
    const text = 'Robots that are at it stop and hold. Tasks that wait for it end too.';
    if (!(await confirm(`Cancel ${id}?`, text, 'Cancel task'))) return;
    await steering.ask({ type: 'cancel', task_id: id }, () => `${id} is cancelled.`);
  }

  /** Offer the remedies of the alert about a step whose outcome is unknown. */
  function offerDecision() {
    const alert = Object.values(team.now.alerts).find((one) => one.kind === 'outcome_unknown' && one.subject === id);
    const remedies = (!steering.mayNot && alert?.remedies) || [];
    if (JSON.stringify(remedies) === offered) return;
    offered = JSON.stringify(remedies);
    decision.hidden = !remedies.length;
    const question = element('p', {}, `The outcome of step ${remedies[0]?.arguments.step} is unknown. Go and look, then decide.`);
    decision.replaceChildren(question, ...remedies.map((one) => remedyButton(steering, one)));
  }

  /** @param {Task} task */
  function offerPriorities(task) {
    if (priority.dataset.value === String(task.priority)) return;
    priority.dataset.value = String(task.priority);
    const names = { ...PRIORITIES, [task.priority]: PRIORITIES[/** @type {50} */ (task.priority)] ?? 'Own' };
    priority.replaceChildren(
      ...Object.entries(names).map(([value, name]) =>
        element(
          'option',
          { value, selected: Number(value) === task.priority },
          `${name} priority (${value})`,
        ),
      ),
    );
  }

  return {
    title: id,
    sign,
    node: element('div.body', {}, told.node, steps.node, decision, outcome, choices, reasons),
    update() {
      const task = team.now.tasks[id];
      if (!task) return false;
      const { now } = team.now;
      show(sign, signOf(task));
      this.title = `${plain(task.kind)} ${stops(task)}`;
      const [waits, end] = [waitsFor(id, team.now), expectedEnd(id, team.now)];
      told.set({
        state: stateOf(task),
        reason: isOpen(task) || task.state === 'DONE' ? '' : (task.why ?? ''),
        waits,
        end: end && `${end}, at ${moment(Math.max(team.now.ends[id], now), now)}`,
        crew: (task.crew ?? []).join(', '),
        age: isOpen(task) ? age(task, now) : '',
        submitted: clock(task.submitted),
        earliest: task.earliest ? moment(task.earliest, now) : '',
        deadline: task.deadline ? deadline(task, now) : '',
        after: (task.after ?? []).join(', '),
        backup: task.backup ?? '',
        attempt: (task.attempt ?? 1) > 1 ? (task.attempt ?? '') : '',
        requester: task.requester ?? '',
        ended: task.ended ? `${clock(task.ended)}, ${task.started ? 'took' : 'had waited'} ${age(task, now)}` : '',
        named: task.for_robot ?? '',
        labels: (task.labels ?? []).join(', '),
      });
      steps.set(task);
      offerDecision();
      goOn.hidden = !task.awaits_confirmation;
      resume.hidden = !task.is_interrupted;
      interrupt.hidden = !isOpen(task) || Boolean(task.is_interrupted);
      offerPriorities(task);
      priority.hidden = edit.hidden = cancel.hidden = !isOpen(task);
      back.hidden = !isOpen(task) || task.state === 'PENDING';
      again.hidden = isOpen(task);
      revive.hidden = isOpen(task) || task.state === 'DONE';
      if (!isOpen(task) && !hasResult) {
        hasResult = true;
        result(id).then((nodes) => outcome.replaceChildren(...nodes));
      }
      const state = `${task.state} ${task.attempt} ${task.changes} ${task.priority} ${task.steps ? task.is_interrupted : task.why} ${id in team.now.cut_off}`;
      if (state !== explained) {
        explained = state;
        explain();
      }
      return true;
    },
  };
}

/** @param {Task} task @param {number} now */
function deadline(task, now) {
  if (!isOpen(task) && task.state !== 'DONE') return `${moment(task.deadline ?? 0, now)}, not met`;
  const left = (task.deadline ?? 0) - (task.ended ?? now);
  const words = left < 0 ? `missed by ${duration(-left)}` : isOpen(task) ? `in ${duration(left)}` : 'met';
  return task.is_soft ? `${words} (soft)` : words;
}
