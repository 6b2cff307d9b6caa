// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The field for the time before which a task does not start. */

import { element } from '../parts/elements.js';
import { WALL_TIME_S } from '../parts/words.js';
import { bound, checked, field } from './fields.js';

/** The field has no seconds, so the present minute is not yet past. */
const MINUTE_MS = 60_000;

/** @param {import('../live/team.js').Team} team @param {{start?: string}} typed */
export function startTime(team, typed) {
  const input = checked(bound(element('input', { type: 'datetime-local', name: 'start' }), typed, 'start'), (text) => {
    if (new Date(text).getTime() < Date.now() - MINUTE_MS) throw new Error('This time has passed. Clear it to start at once.');
  });
  const node = field('Start at', input, 'Empty: as soon as possible');

  return {
    node,
    /** @param {boolean} isShown */
    show(isShown) {
      node.hidden = input.disabled = !isShown;
    },
    /**
     * The request for a task whose times count from its start.
     *
     * @param {Record<string, any>} spec as `muster.core.types.TaskSpec`
     */
    submission({ deadline_s = 0, earliest_start_s = 0, ...spec }) {
      const { now } = team.now;
      const date = new Date(input.value).getTime() / 1000;
      // The clock of a simulation shows no date, so the wait is that on this computer's clock.
      const chosen = now > WALL_TIME_S ? date : now + date - Date.now() / 1000;
      const from = chosen > now ? chosen : now;
      const begins = from > now || earliest_start_s ? from + earliest_start_s : 0;
      // A correction of team time keeps a time that was given as a date.
      const times = from === date ? `earliest_start_s=${Math.round(begins)}` : '';
      return { type: 'submit', spec: { ...spec, earliest_start_s: begins, deadline_s: deadline_s && from + deadline_s }, times };
    },
  };
}
