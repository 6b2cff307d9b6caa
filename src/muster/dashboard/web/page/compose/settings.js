// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The settings of a task, as `muster.core.task_fields` declares them. */

import { element } from '../parts/elements.js';
import { localTime, plain } from '../parts/words.js';
import { bound, checked, field, folded, select } from './fields.js';

/** @typedef {import('../types.js').TaskSetting} TaskSetting */

/** These are always shown. */
const COMMON = ['priority', 'deadline_s', 'robot', 'labels'];
/** The work's own form has it. */
const OF_WORK = 'duration_s';
const DELAYS = { earliest_start_s: 'Starts after, seconds', deadline_s: 'Done within, seconds' };
const EXAMPLES = {
  labels: 'order=4711, ward=3',
  amounts: 'payload_kg=8',
  names: 'one, another',
  roles: '[{"name": "front", "capabilities": ["arms"]}]',
};
const PRIORITIES = { 50: 'Low', 100: 'Normal', 200: 'High' };

/** @param {TaskSetting} setting @param {any} value @param {number | null} offset as in `TypedTask` */
export function settingText({ kind, initial }, value = initial, offset = null) {
  if (kind === 'moment') return !value ? '' : offset === null ? String(value) : localTime(1000 * (value + offset), 19);
  if (kind === 'names') return value.join(', ');
  if (kind === 'roles') return value.length ? JSON.stringify(value) : '';
  if (kind === 'labels' || kind === 'amounts') return Object.entries(value).map((pair) => pair.join('=')).join(', ');
  return String(value);
}

/** Throws if the text cannot be read. @param {TaskSetting} setting @param {string} text @param {number | null} offset */
export function readSetting({ kind, initial }, text, offset = null) {
  if (!text.trim()) return initial;
  if (kind === 'text') return text;
  if (kind === 'names') return text.split(/[\s,]+/).filter(Boolean);
  if (kind === 'labels') return Object.fromEntries(pairsOf(text));
  if (kind === 'amounts') return Object.fromEntries(pairsOf(text).map(([name, value]) => [name, amountOf(value)]));
  if (kind === 'moment' && offset !== null) return new Date(text).getTime() / 1000 - offset;
  return kind === 'flag' || kind === 'roles' ? JSON.parse(text) : Number(text);
}

/** A comma begins a new pair only before `name=`. @param {string} text */
function pairsOf(text) {
  const parts = text.split(/,(?=[^,=]*=)/).filter((part) => part.trim());
  return parts.map((part) => {
    const [name, ...value] = part.split('=');
    if (!name.trim() || !value.length) throw new Error('Write name=value, with commas between them.');
    return [name.trim(), value.join('=').trim()];
  });
}

/** @param {string} text */
function amountOf(text) {
  if (text && Number.isFinite(Number(text))) return Number(text);
  throw new Error(`"${text}" is not a number; write it like 1.5`);
}

/**
 * @param {import('./typed.js').TypedTask} typed
 * @param {import('../types.js').Document} now
 * @param {boolean} isAmendment
 * @param {HTMLElement | string} more is shown beside the common settings
 */
export function settingsForm({ settings, offset }, now, isAmendment, more = '') {
  const shown = now.task_settings.filter((one) => one.name !== OF_WORK && !(isAmendment && one.amending === 'refused'));
  const labelled = (/** @type {TaskSetting} */ one) => field(labelOf(one, offset), bound(inputOf(one, settings[one.name], now, offset), settings, one.name));
  const common = shown.filter((one) => COMMON.includes(one.name) || (isAmendment && one.kind === 'moment'));
  const rare = shown.filter((one) => !common.includes(one));
  const priorities = Object.entries(PRIORITIES).map(([value, name]) => element('option', { value }, name));
  return [
    element('div.pair', {}, ...common.map(labelled), more, element('datalist', { id: 'priorities' }, ...priorities)),
    folded('More settings', element('div.pair', {}, ...rare.map((one) => element('div', {}, labelled(one), element('small', {}, one.help))))),
  ];
}

/** @param {TaskSetting} setting @param {number | null} offset */
function labelOf({ name, key, kind, unit }, offset) {
  if (kind === 'moment' && offset === null && name in DELAYS) return DELAYS[name];
  const words = plain(key.replace(/^is_|_[sj]$/g, ''));
  return words[0].toUpperCase() + words.slice(1) + (unit && kind !== 'moment' ? `, ${unit}` : '');
}

/** @param {TaskSetting} setting @param {string} text @param {import('../types.js').Document} now @param {number | null} offset */
function inputOf(setting, text, now, offset) {
  const { name, kind, least: min, most: max, refers_to } = setting;
  if (kind === 'flag') return select([['true', 'Yes'], ['false', 'No']]);
  if (kind === 'moment' && offset !== null) return element('input', { type: 'datetime-local', step: 1 });
  if (kind === 'text' && refers_to === 'robot') {
    const commanded = Object.keys(now.vehicles).filter((one) => !now.vehicles[one].is_watched);
    return select([['', 'Any'], ...[...Object.keys(now.robots), ...commanded].map((one) => [one, one])], {}, text);
  }
  if (kind in EXAMPLES || kind === 'text') {
    return checked(element('input', { placeholder: EXAMPLES[kind], value: text }), (typed) => readSetting(setting, typed));
  }
  const hints = { placeholder: kind === 'moment' && 'none', list: name === 'priority' && 'priorities' };
  return element('input', { type: 'number', min, max, step: kind === 'count' ? 1 : 'any', ...hints });
}
