// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * Puts what operators want to the team, and tells them its answer in its own words.
 *
 * Every request has an id of its own. Where no answer came, asking again under the same id does
 * nothing twice.
 */

import { tell } from './messages.js';
import { post } from './post.js';

/** @typedef {{accepted: boolean, task_id: string, reason: string}} Response */
/** @typedef {{typed: string, request: Record<string, any>, id: string}} Unanswered */

/** After so long without an answer, a stop may not have arrived. */
const STOP_MS = 1500;

function newId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** @param {Record<string, any>} request @param {string} id */
async function send(request, id) {
  const batch = await post('api/v1/requests', { requests: [{ ...request, request_id: id }] });
  return batch.responses ? batch.responses[0] : batch;
}

export class Steering {
  /** Why nothing can be asked from here; empty when it can. */
  mayNot = '';
  /** Who has signed in. */
  who = '';

  /**
   * @param {Record<string, any>} request as `muster.core.types.Request`, without its id
   * @param {(response: Response) => string} words what to say when it was accepted
   * @returns {Promise<Response | null>} null unless it was
   */
  async ask(request, words, id = newId()) {
    return this.#report(await send(request, id), words, () => this.ask(request, words, id));
  }

  /**
   * Send a form. Until an answer has come, sending the same form again repeats the first request.
   *
   * @param {{unanswered?: Unanswered}} form what is typed into it
   * @param {Record<string, any>} request
   * @param {(response: Response) => string} words
   */
  async askOnce(form, request, words) {
    const typed = JSON.stringify({ ...form, unanswered: undefined });
    if (form.unanswered?.typed !== typed) form.unanswered = { typed, request, id: newId() };
    const first = form.unanswered;
    const answer = await send(first.request, first.id);
    if (answer && !answer.unknown) delete form.unanswered;
    return this.#report(answer, words, () => this.ask(first.request, words, first.id));
  }

  /**
   * Several requests with one message: that of the first that was not accepted, if there is one.
   *
   * @param {Record<string, any>[]} requests
   * @param {() => string} words
   */
  async askAll(requests, words, id = newId()) {
    const batch = await post('api/v1/requests', { requests: requests.map((one, index) => ({ ...one, request_id: `${id}-${index}` })) });
    const failed = batch.responses?.findIndex((/** @type {Response | null} */ one) => !one?.accepted);
    this.#report(batch.responses ? batch.responses.at(failed) : batch, words, () => this.askAll(requests, words, id));
  }

  /** @param {import('../types.js').Remedy} remedy @returns {Promise<Response | null>} */
  async remedy(remedy, id = newId()) {
    const answer = await post('api/v1/remedies', remedy, undefined, { 'Idempotency-Key': id });
    return this.#report(answer, () => `Done: ${remedy.label}.`, () => this.remedy(remedy, id));
  }

  /** @param {any} answer @param {(response: Response) => string} words @param {() => void} again */
  #report(answer, words, again) {
    if (!answer || answer.unknown) {
      tell('No answer: it may have been done, or not.', { offer: { text: 'Ask again', act: again } });
    } else if (answer.error || !answer.accepted) {
      tell(answer.error || answer.reason, { isRefusal: true });
    } else {
      tell(words(answer));
      return answer;
    }
    return null;
  }

  /**
   * Stop robots where they are, or let them go on.
   *
   * @param {boolean} isStopped
   * @param {string[]} robots none: all
   */
  async stop(isStopped, robots = []) {
    const route = isStopped ? 'api/v1/estop' : 'api/v1/estop/release';
    const offer = { text: 'Send again', act: () => this.stop(isStopped, robots) };
    const late = "The stop has not been confirmed, and may not have arrived. Use the robots' own stops.";
    let withdraw = () => {};
    const timer = setTimeout(() => isStopped && (withdraw = tell(late, { isRefusal: true, offer })), STOP_MS);
    const report = await post(route, { robots });
    clearTimeout(timer);
    withdraw();
    if (report.unknown) {
      if (isStopped) tell(late, { isRefusal: true, offer });
      else tell('No answer: the robots may have been released, or not.', { isRefusal: true });
      return;
    }
    const { error, troubles = [], still_stopped: held = [] } = report;
    const whom = robots.length ? robots.join(', ') : 'All robots';
    const notes = held.length ? [`Still stopped by name: ${held.join(', ')}. Select each to let it go on`] : [];
    if (error || troubles.length) tell(error ?? `${[...troubles, ...notes].join('. ')}.`, { isRefusal: true });
    else if (held.length) tell(`${notes[0]}.`, { isRefusal: true });
    else if (report.is_committed) tell(`${whom}: stopped. The stop is committed.`);
    else if (report.is_committed === false) tell(`${whom}: stopped. The stop is not committed yet.`);
    else tell(`${whom}: ${isStopped ? 'stopped' : 'going on'}.`);
  }

  /**
   * Locate a robot, confirm its pose, or have it get up.
   *
   * @param {string} robot
   * @param {'locate' | 'confirm-pose' | 'get-up'} operation
   * @param {string} where a place, or x,y,yaw
   */
  async operate(robot, operation, where = '') {
    const { error, detail } = await post(`api/v1/robots/${encodeURIComponent(robot)}/${operation}`, { where });
    if (detail) tell(`${detail}.`);
    else tell(error ?? 'No answer: it may have been done, or not.', { isRefusal: true });
  }

  /**
   * Have the simulator break something.
   *
   * @param {{robot: string, failure: string, duration_s: number}} failure as `muster.runtime.faults.failures`
   */
  async inject(failure) {
    const { error, detail = 'no answer from the simulator' } = await post('failures', failure);
    if (error) tell(error, { isRefusal: true });
    else tell(`${failure.robot}: ${detail}`);
  }
}
