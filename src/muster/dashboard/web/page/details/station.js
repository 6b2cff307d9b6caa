// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The station at a place, and the form with which an operator reports its state. */

import { element } from '../parts/elements.js';
import { SIGNS, stockOf } from '../parts/stations.js';
import { confirm } from '../steer/confirm.js';
import { facts } from './facts.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} name
 * @param {import('../steer/steering.js').Steering} steering
 */
export function stationDetails(team, name, steering) {
  const told = facts({
    state: 'state',
    group: 'slot of',
    link: 'read by',
    waiting: 'tasks waiting',
    reason: '+reason',
    loads: '+loads',
    claims: '+kept for',
    command: '+last command',
    values: '+values',
  });
  const options = Object.keys(SIGNS).map((one) => element('option', {}, one));
  const state = element('select', { 'aria-label': 'State' }, ...options);
  const count = element('input', { type: 'number', min: 0, placeholder: 'Loads', 'aria-label': 'Number of loads' });
  const set = element('button.button', {}, 'Set state …');
  const form = element('form.choices', { onsubmit, hidden: Boolean(steering.mayNot) }, state, count, set);
  const node = element('div.station-details', {}, told.node, form);

  /** @param {Event} event */
  async function onsubmit(event) {
    event.preventDefault();
    const request = { type: 'report_station', name, state: state.value, count: count.value ? Number(count.value) : null };
    const isOut = ['faulty', 'unknown'].includes(request.state);
    const effect = isOut ? 'Tasks will wait for it. This stops no machine.' : 'Robots may use it at once.';
    const lasts = team.now.stations[`#${name}`]?.link ? ' The next report of its equipment replaces this.' : '';
    if (!(await confirm(`Is ${name} ${request.state}?`, effect + lasts, 'Set state'))) return;
    await steering.ask(request, () => `${name} is ${request.state}.`);
  }

  return {
    node,
    update() {
      const station = team.now.stations[`#${name}`];
      node.hidden = !station;
      if (!station) return;
      const { command } = station;
      count.max = station.capacity;
      told.set({
        state: stockOf(station),
        group: station.group,
        link: station.link,
        waiting: station.waiting || '',
        reason: station.reason,
        loads: station.loads.join(', '),
        claims: station.claims.join(', '),
        command: command ? `${command.name} (number ${command.number}) for ${command.task}: ${command.state}` : '',
        values: station.values.join(', '),
      });
    },
  };
}
