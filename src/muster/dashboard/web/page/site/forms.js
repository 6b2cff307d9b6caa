// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The forms of the editor. Everything that the pointer does on the map can be typed here. */

import { element } from '../parts/elements.js';
import { localTime } from '../parts/words.js';
import { restrictionInWords } from '../map/rules.js';
import { isSameLane } from './draft.js';

/** @typedef {import('./draft.js').State} State */

/**
 * @typedef {object} Form
 * @property {Node[]} fields
 * @property {() => Record<string, any>} read the edit; throws if a field cannot be read
 * @property {(ends: [string, string]) => void} [takeLane] for a lane that is clicked on the map
 * @property {(corners: number[][]) => void} [takeCorners] for corners that are clicked on the map
 */

const KINDS = ['waypoint', 'station', 'shelf', 'dock', 'parking', 'evacuation', 'seat'];
const NUMBER = { type: 'number', step: 'any' };

/** @param {string} name @param {string | number} [value] @param {Record<string, any>} [more] */
const input = (name, value = '', more = {}) => element('input', { name, value, autocomplete: 'off', ...more });
/** @param {string} text @param {HTMLElement} control */
const field = (text, control, look = '') => element(`label.field${look}`, {}, element('span', {}, text), control);
/** @param {string} text @param {HTMLElement} box */
const ticked = (text, box) => element('label.ticked', {}, box, text);
/** @param {string} id @param {string[]} values */
const suggestions = (id, values) => element('datalist', { id }, ...values.map((value) => element('option', { value })));
/** @param {HTMLInputElement} control */
const numberOf = (control) => (control.value === '' ? undefined : Number(control.value));

/** @param {string} name @param {string[][]} options values and texts @param {string} chosen */
function select(name, options, chosen) {
  const all = options.map(([value, text]) => element('option', { value, selected: value === chosen }, text));
  return element('select', { name }, ...all);
}

/** @param {State} state @param {string} given */
function levelField({ floor: { levels = [] } }, given = '') {
  const shown = given || levels[0]?.name;
  const control = select('level', levels.map(({ name }) => [name, name]), shown);
  return {
    fields: levels.length ? [field('Level', control)] : [],
    read: () => (control.value === shown ? given : control.value),
  };
}

/** @param {State} state @param {string} name @param {any} entry @param {string | null} old @returns {Form} */
export function placeForm(state, name, entry, old) {
  const named = input('name', name, { required: true });
  const [x, y] = ['x', 'y'].map((axis) => input(axis, entry[axis], { ...NUMBER, required: true }));
  const degrees = +(((entry.yaw ?? 0) * 180) / Math.PI).toFixed(1);
  const heading = input('heading', degrees, NUMBER);
  const kind = input('kind', entry.kind ?? KINDS[0], { list: 'site-kinds', required: true });
  const level = levelField(state, entry.level);
  return {
    fields: [
      field('Name', named, '.wide'),
      field('Kind', kind),
      suggestions('site-kinds', KINDS),
      field('x (m)', x),
      field('y (m)', y),
      field('Heading (°)', heading),
      ...level.fields,
    ],
    read() {
      const turned = Number(heading.value);
      const yaw = turned === degrees ? entry.yaw : +(((turned % 360) * Math.PI) / 180).toFixed(4);
      const changed = { ...entry, x: numberOf(x), y: numberOf(y), yaw, kind: kind.value.trim(), level: level.read() };
      return { type: 'put', field: 'places', old, name: named.value.trim(), entry: changed };
    },
  };
}

/** @param {State} state @param {[string, string] | null} lane @returns {Form} */
export function laneForm({ floor, entries }, lane) {
  const directed = lane && floor.one_way?.find((ends) => isSameLane(ends, lane));
  const old = directed ?? lane;
  const [from, to] = ['from', 'to'].map((name, end) => input(name, old?.[end], { list: 'site-places', required: true }));
  const directions = [['both', 'Both ways'], ['forward', 'One way'], ['back', 'One way, reversed']];
  const direction = select('direction', directions, directed ? 'forward' : 'both');
  const rules = (floor.restrictions ?? []).filter((one) => lane && one.lanes?.some((ends) => isSameLane(ends, lane)));
  return {
    fields: [
      field('From', from),
      field('To', to),
      field('Direction', direction),
      suggestions('site-places', Object.keys(entries.places)),
      ...rules.map((one) => element('p.quiet.whole', {}, `${one.name}: ${restrictionInWords(one)}`)),
    ],
    read() {
      const inOrder = (/** @type {string[]} */ ends) => (direction.value === 'back' ? [...ends].reverse() : ends);
      const ends = inOrder([from.value, to.value]);
      return { type: 'put_lane', old: old && inOrder(old), ends, is_one_way: direction.value !== 'both' };
    },
  };
}

/** @param {State} state @param {string} name @param {any} entry @param {string | null} old @returns {Form} */
export function areaForm(state, name, entry, old) {
  const named = input('name', name, { required: true });
  const kind = select('kind', [['keep_out', 'Keep out'], ['slow', 'Slow'], ['no_radio', 'No radio']], entry.kind);
  const speed = input('speed', entry.speed ?? (entry.kind === 'no_radio' ? 0.5 : 0.25), NUMBER);
  const corners = element('textarea', { name: 'corners', rows: 4, required: true });
  const ends = localTime(entry.until);
  const until = input('until', ends, { type: 'datetime-local' });
  const cron = input('cron', entry.cron, { placeholder: '30 11 * * mon-fri' });
  const minutes = input('minutes', entry.duration_s ? entry.duration_s / 60 : '', NUMBER);
  const zone = input('zone', entry.cron ? (entry.time_zone ?? 'UTC') : Intl.DateTimeFormat().resolvedOptions().timeZone);
  const level = levelField(state, entry.level);
  const limit = field('Speed (m/s)', speed);
  const showSpeed = () => (limit.hidden = kind.value === 'keep_out');
  const takeCorners = (/** @type {number[][]} */ all) => (corners.value = all.map((one) => one.join(', ')).join('\n'));
  kind.addEventListener('change', showSpeed);
  showSpeed();
  takeCorners(entry.polygon);
  return {
    fields: [
      field('Name', named),
      field('Kind', kind),
      limit,
      ...level.fields,
      field('Corners: x, y in metres, one on each line', corners, '.whole'),
      field('Until (empty: no end)', until, '.whole'),
      field('Schedule (cron)', cron),
      field('For (minutes)', minutes),
      field('Time zone', zone),
    ],
    takeCorners,
    read() {
      const isScheduled = cron.value.trim() !== '';
      const changed = {
        kind: kind.value,
        polygon: polygonOf(corners.value),
        level: level.read(),
        speed: kind.value === 'keep_out' ? undefined : numberOf(speed),
        max_silence_s: kind.value === 'no_radio' ? entry.max_silence_s : undefined,
        until: until.value === ends ? entry.until : withOffset(until.value),
        cron: cron.value.trim(),
        duration_s: Number(minutes.value) * 60 || undefined,
        time_zone: isScheduled ? zone.value.trim() : undefined,
      };
      return { type: 'put', field: 'areas', old, name: named.value.trim(), entry: changed };
    },
  };
}

/** @param {string} text */
function polygonOf(text) {
  const lines = text.split('\n').filter((line) => line.trim());
  return lines.map((line) => {
    const corner = line.split(/[\s,;]+/).filter(Boolean).map(Number);
    if (corner.length === 2 && corner.every(Number.isFinite)) return corner;
    throw new Error(`The corner "${line.trim()}" is not two numbers; write it like 1.5, -2`);
  });
}

/** @param {string} local */
function withOffset(local) {
  if (!local) return '';
  const east = -new Date(local).getTimezoneOffset();
  return `${local}${east < 0 ? '-' : '+'}${new Date(Math.abs(east) * 60_000).toISOString().slice(11, 16)}`;
}

/** @param {State} state @param {string} name @param {any} entry @param {string | null} old @returns {Form} */
export function ruleForm({ floor, entries }, name, entry, old) {
  const named = input('name', name, { required: true });
  const requires = input('requires', (entry.requires ?? []).join(', '));
  const width = input('width', entry.max_width_m, NUMBER);
  const list = element('fieldset.whole', {}, element('legend', {}, 'Applies to'));
  /** @type {{kind: string, value: any, box: HTMLInputElement}[]} */
  const offered = [];

  /** @param {string} kind @param {any} value @param {string} text @param {boolean} checked */
  function offer(kind, value, text, checked) {
    const box = element('input', { type: 'checkbox', checked });
    offered.push({ kind, value, box });
    list.append(ticked(text, box));
  }

  /** @param {[string, string]} ends */
  function takeLane(ends) {
    const known = offered.find(({ kind, value }) => kind === 'lanes' && isSameLane(value, ends));
    if (known) known.box.checked = true;
    else offer('lanes', ends, `Lane ${ends.join(' – ')}`, true);
  }

  for (const { name } of floor.lifts ?? []) offer('lifts', name, `Lift ${name}`, Boolean(entry.lifts?.includes(name)));
  for (const name of entries.stairs) offer('stairs', name, `Stairs ${name}`, Boolean(entry.stairs?.includes(name)));
  for (const ends of entry.lanes ?? []) takeLane(ends);
  const lanes = floor.lanes ?? [];
  const more = select('lane', lanes.map((ends, index) => [String(index), ends.join(' – ')]), '');
  const onclick = () => more.value && takeLane(lanes[more.value]);
  const chosen = (/** @type {string} */ kind) => offered.filter((one) => one.kind === kind && one.box.checked).map((one) => one.value);
  return {
    fields: [
      field('Name', named),
      field('Needs capabilities', requires),
      field('Widest robot (m)', width),
      list,
      field('Another lane', more, '.wide'),
      element('button.button', { type: 'button', onclick }, 'Include lane'),
    ],
    takeLane,
    read() {
      const changed = {
        lanes: chosen('lanes'),
        lifts: chosen('lifts'),
        stairs: chosen('stairs'),
        requires: requires.value.split(/[\s,]+/).filter(Boolean),
        max_width_m: numberOf(width),
      };
      return { type: 'put', field: 'restrictions', old, name: named.value.trim(), entry: changed };
    },
  };
}
