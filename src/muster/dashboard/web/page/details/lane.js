// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** One lane of the roadmap, which can be closed: a spill, a door that is locked. */

import { field } from '../compose/fields.js';
import { restrictionInWords } from '../map/rules.js';
import { element, icon, say } from '../parts/elements.js';
import { moment } from '../parts/outlook.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} id the two places
 * @param {import('../steer/steering.js').Steering} steering
 */
export function laneDetails(team, id, steering) {
  const [a, b] = id.split('|');
  const isClosed = () => `${a}|${b}` in team.now.closed || `${b}|${a}` in team.now.closed;
  const [state, access] = [element('p'), element('p')];
  /** @param {boolean} wanted */
  const set = (wanted) => () =>
    steering.ask(
      { type: 'set_lane', a, b, is_closed: wanted },
      () => `The way between ${a} and ${b} is ${wanted ? 'closed' : 'open'}.`,
    );
  const minutes = element('input', { type: 'number', min: 0.1, step: 'any', placeholder: 'until it is opened' });
  function close() {
    if (!minutes.reportValidity()) return;
    if (!minutes.value) return set(true)();
    const request = { type: 'close_lane_until', a, b, for_s: 60 * Number(minutes.value) };
    return steering.ask(request, () => `The way between ${a} and ${b} is closed for ${minutes.value} min.`);
  }
  const lasts = field('For how long, minutes', minutes);
  lasts.hidden = Boolean(steering.mayNot);
  // Both, always: a lane may have been closed before this page began to listen.
  const choices = element(
    'div.choices',
    { hidden: Boolean(steering.mayNot) },
    element('button.button', { type: 'button', onclick: close }, 'Close it'),
    element('button.button', { type: 'button', onclick: set(false) }, 'Open it'),
  );
  return {
    title: `${a} to ${b}`,
    sign: icon('minus'),
    node: element('div.body', {}, state, access, lasts, choices),
    update() {
      const ends = team.now.controls.closure_ends ?? {};
      const until = ends[`${a}|${b}`] ?? ends[`${b}|${a}`];
      say(
        state,
        isClosed()
          ? `Closed${until ? ` until ${moment(until, team.now.now)}` : ''}: no way is planned over it.`
          : 'Robots walk here. While it is closed no way is planned over it; a robot that is on it leaves by the nearer end.',
      );
      const rules = (team.now.floor.restrictions ?? []).filter(({ lanes = [] }) =>
        lanes.some((ends) => ends.includes(a) && ends.includes(b)),
      );
      say(access, rules.map((one) => `${restrictionInWords(one)} (${one.name})`).join('; '));
      access.hidden = !rules.length;
      return true;
    },
  };
}
