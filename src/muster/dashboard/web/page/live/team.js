// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The team as the server last told, and whoever wants to know when it changes. */

import { merge } from './merge.js';

/** @typedef {import('../types.js').Document} Document */
/** @typedef {Partial<Record<keyof Document, any>>} Patch */

/** @returns {Document} */
function blank() {
  return {
    now: 0,
    sight: { state: 'waiting' },
    banners: [],
    incidents: [],
    team: {},
    floor: {},
    closed: {},
    blocked: {},
    robots: {},
    vehicles: {},
    members: {},
    tasks: {},
    ends: {},
    cut_off: {},
    waits: {},
    doors: {},
    lifts: {},
    schedules: {},
    jobs: {},
    stations: {},
    loads: {},
    models: {},
    parcels: {},
    alerts: {},
    controls: {},
    events: {},
    walked: {},
    charge: {},
    traffic: {},
    failures: {},
    task_settings: [],
  };
}

export class Team {
  /** @type {Document} */
  now = blank();
  /** @type {((patch: Patch | null) => void)[]} */
  #listeners = [];

  /**
   * @param {(patch: Patch | null) => void} listener called with what has changed; with null when all
   *   may have
   */
  listen(listener) {
    this.#listeners.push(listener);
  }

  /** @param {{whole?: Partial<Document>, patch?: Patch}} message */
  take({ whole, patch }) {
    if (whole) this.now = { ...blank(), ...whole };
    if (patch) {
      merge(this.now, patch);
      // What is gone as a whole is empty here, so that nobody has to ask whether it is there.
      for (const [name, value] of Object.entries(blank())) {
        if (!(name in this.now)) Object.assign(this.now, { [name]: value });
      }
    }
    for (const listener of this.#listeners) listener(patch ?? null);
  }

  /** @param {string} id of a task @returns the robots that have it, or had it last */
  crewOf(id) {
    return this.now.tasks[id]?.crew ?? [];
  }
}
