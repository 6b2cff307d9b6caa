// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** A task that is being written: the map is clicked where it is to go, or places are typed. */

import { element, icon } from '../parts/elements.js';
import { place, plain } from '../parts/words.js';

/** @typedef {import('../types.js').Stop} Stop */

/** What robots do by themselves. */
const OWN = 'charge';

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} first a place to begin with, or ''
 * @param {import('../steer/steering.js').Steering} steering
 * @param {import('../map/map.js').TeamMap} map
 * @param {(choice: import('../types.js').Choice | null) => void} choose
 */
export function composer(team, first, steering, map, choose) {
  const skills = team.now.floor.skills ?? {};
  const kinds = Object.keys(skills).filter((kind) => kind !== OWN);
  /** @type {string[]} */
  let typed = first ? [first] : [];
  let isOpen = true;

  const kind = kinds.length
    ? element('select', { name: 'kind' }, ...kinds.map((name) => element('option', { value: name }, plain(name))))
    : element('input', { name: 'kind', required: true, placeholder: 'go_to' });
  const priority = element(
    'select',
    {},
    element('option', { value: 50 }, 'Low'),
    element('option', { value: 100, selected: true }, 'Normal'),
    element('option', { value: 200 }, 'High'),
  );
  const deadline = element('input', { type: 'number', min: 1, placeholder: 'none' });
  const parameters = element('input', { placeholder: '{"parcel": "parcel_1"}' });
  const places = element(
    'datalist',
    { id: 'places' },
    ...Object.keys(team.now.floor.places ?? {}).map((name) => element('option', { value: name })),
  );
  const list = element('ol.stops');
  const submit = element('button.button.primary', { type: 'submit' }, 'Ask the team');
  const form = element(
    'form.body.composer',
    { onsubmit: send },
    element(
      'div.pair',
      {},
      field('What', kind),
      field('Priority', priority),
      field('Done within, seconds', deadline),
    ),
    element('div.field', {}, element('span', {}, 'Where: click on the map, or type a place or x, y'), list),
    field('Parameters of the skill, if it takes any', parameters),
    places,
    element('div.choices', {}, submit),
  );
  kind.addEventListener('change', layStops);
  map.askForPlaces(([x, y, level], name) => add(name || `${x.toFixed(2)}, ${y.toFixed(2)}${level ? `@${level}` : ''}`));
  layStops();

  function limits() {
    return skills[kind.value]?.stops ?? [1, 8];
  }

  /** Fill the first empty stop, or add one; when there can be no more, the last one moves. */
  function add(/** @type {string} */ stop) {
    const [, most] = limits();
    const empty = typed.indexOf('');
    if (empty >= 0) typed[empty] = stop;
    else if (typed.length < most) typed.push(stop);
    else typed[typed.length - 1] = stop;
    layStops();
  }

  function layStops() {
    const [least, most] = limits();
    typed = typed.slice(0, most);
    while (typed.length < Math.max(least, 1)) typed.push('');
    list.replaceChildren(
      ...typed.map((stop, index) => {
        const input = element('input', { list: 'places', value: stop, required: true });
        input.setAttribute('aria-label', `Stop ${index + 1}`);
        input.addEventListener('input', () => {
          typed[index] = input.value;
          mark();
        });
        const away = () => {
          typed.splice(index, 1);
          layStops();
        };
        return element(
          'li',
          {},
          element('span.ordinal', {}, `${index + 1}.`),
          input,
          typed.length > least
            ? element('button.tool.bare', { type: 'button', 'aria-label': 'Remove', onclick: away }, icon('close'))
            : '',
        );
      }),
    );
    mark();
  }

  function mark() {
    map.markStops(typed.filter(Boolean).map(read));
  }

  /** @param {SubmitEvent} event */
  async function send(event) {
    event.preventDefault();
    submit.disabled = true;
    const within = Number(deadline.value);
    const spec = {
      kind: kind.value,
      stops: typed.map(read).map((stop) => {
        return typeof stop === 'string' ? { place: stop } : { pose: { x: stop[0], y: stop[1], level: stop[2] ?? '' } };
      }),
      priority: Number(priority.value),
      deadline_s: within ? team.now.now + within : 0,
      parameters: parameters.value,
      requester: 'dashboard',
    };
    const answer = await steering.ask({ type: 'submit', spec }, ({ task_id }) => {
      return `${task_id}: ${plain(spec.kind)} ${typed.map(read).map(place).join(' → ')}`;
    });
    submit.disabled = false;
    // Whoever has gone on to something else is not called back.
    if (answer && isOpen) choose({ kind: 'task', id: answer.task_id });
  }

  return {
    title: 'New task',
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

/** @param {string} text @returns {Stop} */
function read(text) {
  const [coordinates, ...level] = text.split('@');
  const numbers = coordinates.split(',').map(Number);
  if (numbers.length < 2 || !numbers.every(Number.isFinite)) return text.trim();
  return [numbers[0], numbers[1], level.join('@').trim()];
}

/** @param {string} name @param {HTMLElement} input */
function field(name, input) {
  return element('label.field', {}, element('span', {}, name), input);
}
