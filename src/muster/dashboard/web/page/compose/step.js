// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The editor of one piece of work: a task's, or one step of a mission. */

import { element } from '../parts/elements.js';
import { bound, field, folded, jsonField, parameterForm, tool } from './fields.js';
import { CONFIRM, MISSION, readStop } from './typed.js';

/** @typedef {ReturnType<typeof work>} Work */

const MOST_STOPS = 8;

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('./typed.js').TypedWork} typed
 * @param {HTMLSelectElement | HTMLInputElement} kind where the skill is chosen
 * @param {() => void} changed called when the stops are others
 * @param {boolean} isStep
 */
export function work(team, typed, kind, changed, isStep = false) {
  const list = element('ol.stops');
  const more = element('button.chip', { type: 'button', onclick: () => addStop('') }, 'Add a stop');
  const where = element('div.field', {}, element('span', {}, 'Where: click on the map, or type a place or x, y'), list, more);
  const node = element('div.work');
  const { stops } = typed;
  bound(kind, typed, 'kind').addEventListener('change', () => {
    Object.assign(typed, { parameters: {}, json: '', seconds: '' });
    if (typed.kind !== MISSION) stops.splice(skill().stops[1]);
    lay();
    changed();
  });
  lay();

  function skill() {
    if (typed.kind === CONFIRM) return { stops: [0, 0], parameters: [] };
    return team.now.floor.skills?.[typed.kind] ?? { stops: [0, MOST_STOPS], parameters: undefined };
  }

  function lay() {
    const isConfirm = typed.kind === CONFIRM;
    const parameters = parameterForm(skill().parameters, typed, team.now);
    const seconds = element('input', { type: 'number', min: 0, step: 'any', placeholder: isConfirm ? 'never' : 'as usual' });
    const time = field(isConfirm ? 'Fails after, seconds' : 'Takes, seconds', bound(seconds, typed, 'seconds'));
    node.replaceChildren(where, element('div.pair', {}, ...parameters.fields, time), isConfirm ? '' : parameters.rest);
    if (isStep) {
      const rules = folded('Rules of the step', jsonField('Rules as JSON', typed, 'rules', '{"name": "fetch", "retries": 1}'));
      rules.open = Boolean(typed.rules);
      node.append(rules);
    }
    layStops();
  }

  /** Fill the first empty stop, or add one; when there can be no more, the last one moves. */
  function addStop(/** @type {string} */ stop) {
    const empty = stop ? stops.indexOf('') : -1;
    if (empty >= 0) stops[empty] = stop;
    else if (stops.length < skill().stops[1]) stops.push(stop);
    else if (stops.length) stops[stops.length - 1] = stop;
    layStops();
    changed();
  }

  function layStops() {
    const [least, most] = skill().stops;
    while (stops.length < Math.max(least, Math.min(most, 1))) stops.push('');
    where.hidden = !stops.length;
    more.hidden = stops.length >= most;
    list.replaceChildren(
      ...stops.map((_, index) => {
        const properties = { list: 'places', required: index < least, 'aria-label': `Stop ${index + 1}` };
        const input = bound(element('input', properties), stops, index);
        input.addEventListener('input', changed);
        const away = () => {
          stops.splice(index, 1);
          layStops();
          changed();
        };
        const remove = stops.length > Math.max(least, 1) ? tool('close', 'Remove', away) : '';
        return element('li', {}, element('span.ordinal', {}, `${index + 1}.`), input, remove);
      }),
    );
  }

  return { node, addStop, stops: () => stops.filter((stop) => stop.trim()).map((stop) => readStop(stop, team.now.floor)) };
}
