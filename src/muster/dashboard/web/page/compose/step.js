// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The editor of one piece of work: a task's, or one step of a mission. */

import { element } from '../parts/elements.js';
import { field, parameterForm, tool } from './fields.js';

/** @typedef {import('../types.js').Stop} Stop */
/** @typedef {ReturnType<typeof work>} Work */

export const CONFIRM = 'confirm';

/**
 * @param {import('../live/team.js').Team} team
 * @param {HTMLSelectElement | HTMLInputElement} kind where the skill is chosen
 * @param {() => void} changed called when the stops are others
 * @param {string[]} typed stops to begin with
 */
export function work(team, kind, changed, typed = []) {
  const list = element('ol.stops');
  const more = element('button.chip', { type: 'button', onclick: () => addStop('') }, 'Add a stop');
  const where = element('div.field', {}, element('span', {}, 'Where: click on the map, or type a place or x, y'), list, more);
  const seconds = element('input', { type: 'number', min: 0, step: 'any' });
  const node = element('div.work');
  let parameters = parameterForm(undefined, team.now);
  kind.addEventListener('change', () => {
    lay();
    changed();
  });
  lay();

  function skill() {
    if (kind.value === CONFIRM) return { stops: [0, 0], parameters: [] };
    return team.now.floor.skills?.[kind.value] ?? { stops: [0, 8], parameters: undefined };
  }

  function lay() {
    const isConfirm = kind.value === CONFIRM;
    parameters = parameterForm(skill().parameters, team.now);
    seconds.value = '';
    seconds.placeholder = isConfirm ? 'never' : 'as usual';
    const time = field(isConfirm ? 'Fails after, seconds' : 'Takes, seconds', seconds);
    node.replaceChildren(where, element('div.pair', {}, ...parameters.fields, time), isConfirm ? '' : parameters.rest);
    layStops();
  }

  /** Fill the first empty stop, or add one; when there can be no more, the last one moves. */
  function addStop(/** @type {string} */ stop) {
    const empty = stop ? typed.indexOf('') : -1;
    if (empty >= 0) typed[empty] = stop;
    else if (typed.length < skill().stops[1]) typed.push(stop);
    else if (typed.length) typed[typed.length - 1] = stop;
    layStops();
    changed();
  }

  function layStops() {
    const [least, most] = skill().stops;
    typed = typed.slice(0, most);
    while (typed.length < Math.max(least, Math.min(most, 1))) typed.push('');
    where.hidden = !most;
    more.hidden = typed.length >= most;
    list.replaceChildren(
      ...typed.map((stop, index) => {
        const input = element('input', { list: 'places', value: stop, required: index < least });
        input.setAttribute('aria-label', `Stop ${index + 1}`);
        input.addEventListener('input', () => {
          typed[index] = input.value;
          changed();
        });
        const away = () => {
          typed.splice(index, 1);
          layStops();
          changed();
        };
        const remove = typed.length > Math.max(least, 1) ? tool('close', 'Remove', away) : '';
        return element('li', {}, element('span.ordinal', {}, `${index + 1}.`), input, remove);
      }),
    );
  }

  const stops = () => typed.filter((stop) => stop.trim()).map((stop) => readStop(stop, team.now.floor));

  return {
    node,
    addStop,
    stops,
    /** As `muster.core.types.Step`. */
    read() {
      if (kind.value === CONFIRM) return { kind: CONFIRM, timeout_s: Number(seconds.value) };
      return {
        kind: kind.value,
        stops: stops().map((stop) => {
          return typeof stop === 'string' ? { place: stop } : { pose: { x: stop[0], y: stop[1], level: stop[2] ?? '' } };
        }),
        parameters: parameters.read(),
        duration_s: Number(seconds.value),
      };
    },
  };
}

/** @param {string} text @param {import('../types.js').Floor} floor @returns {Stop} */
function readStop(text, floor) {
  if (Object.hasOwn(floor.places ?? {}, text.trim())) return text.trim();
  const [coordinates, ...level] = text.split('@');
  const numbers = coordinates.split(',').map(Number);
  if (numbers.length < 2 || !numbers.every(Number.isFinite)) return text.trim();
  return [numbers[0], numbers[1], level.join('@').trim()];
}
