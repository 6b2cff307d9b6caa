// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * The world file that is being edited, with its earlier states for undo.
 *
 * The server makes each edit and checks the result. Edits wait for each other, so quick clicks and
 * keys are applied in order.
 */

import { post } from '../steer/post.js';

/**
 * @typedef {{kind: 'place' | 'area' | 'rule', id: string} | {kind: 'lane', id: [string, string]}} Subject
 *
 * @typedef {object} State see `muster.dashboard.web.site_desk`
 * @property {string} text
 * @property {import('../types.js').Floor} floor
 * @property {Record<string, any>} entries places, areas and restrictions as the file has them, and stairs
 * @property {{severity: string, message: string, subjects: Subject[], at?: number[]}[]} findings
 * @property {string[]} notes
 * @property {Map<string, string>} origins the first name of each place that was there at the start
 */

/** The field of the world file that holds each kind of subject. */
export const FIELDS = { place: 'places', area: 'areas', rule: 'restrictions' };
const MOST_STATES = 200;

/** @param {Record<string, any>} body */
async function check(body) {
  const answer = await post('site/edit', body);
  if (!answer.text) throw new Error(answer.error ?? 'The server has not answered. Try again.');
  return answer;
}

export class Draft {
  /** @type {State[]} */
  #before = [];
  /** @type {State[]} */
  #after = [];
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve();

  /** @param {{text: string, name: string, version?: number, is_base64?: boolean}} file with its version, if it is the team's */
  static async open({ text, name, version, is_base64 }) {
    const state = await check({ text, is_base64 });
    const origins = new Map(Object.keys(state.entries.places).map((name) => [name, name]));
    return new Draft({ ...state, origins }, name, version);
  }

  /** @param {State} state @param {string} name of the file @param {number | undefined} version */
  constructor(state, name, version) {
    this.state = state;
    this.name = name;
    this.version = version;
    /** The text that exists outside this page too. */
    this.saved = state.text;
  }

  get canUndo() {
    return this.#before.length > 0;
  }

  get canRedo() {
    return this.#after.length > 0;
  }

  /** New names of places by their first ones, however often they were renamed. */
  get renames() {
    const pairs = [...this.state.origins].filter(([name, first]) => name !== first);
    return Object.fromEntries(pairs.map(([name, first]) => [first, name]));
  }

  /**
   * Rejects with the reason if the edit is refused.
   *
   * @param {(state: State) => Record<string, any>} make gives the edit, when its turn has come
   */
  edit(make) {
    return this.inTurn(async () => {
      const edit = make(this.state);
      const state = await check({ text: this.state.text, edit });
      const origins = new Map(this.state.origins);
      const old = edit.type === 'remove' ? edit.name : edit.old;
      const first = edit.field === 'places' ? origins.get(old) : undefined;
      if (first !== undefined) {
        origins.delete(old);
        if (edit.type === 'put') origins.set(edit.name, first);
      }
      if (state.text !== this.state.text) {
        this.#before = [...this.#before.slice(1 - MOST_STATES), this.state];
        this.#after = [];
      }
      this.state = { ...state, origins };
      return edit;
    });
  }

  undo() {
    return this.inTurn(() => this.#step(this.#before, this.#after));
  }

  redo() {
    return this.inTurn(() => this.#step(this.#after, this.#before));
  }

  /** Do something after all edits so far. @template T @param {() => T | Promise<T>} work */
  inTurn(work) {
    const done = this.#queue.then(work);
    this.#queue = done.catch(() => {});
    return done;
  }

  /** @param {State[]} from @param {State[]} to */
  #step(from, to) {
    const state = from.pop();
    if (!state) return;
    to.push(this.state);
    this.state = state;
  }
}

/** A name that nothing has. @param {State} state @param {string} stem */
export function freeName({ entries }, stem) {
  let number = 1;
  while (Object.values(FIELDS).some((field) => Object.hasOwn(entries[field], `${stem}_${number}`))) number += 1;
  return `${stem}_${number}`;
}

/** @param {string[]} one @param {string[]} other */
export function isSameLane([a, b], [c, d]) {
  return (a === c && b === d) || (a === d && b === c);
}
