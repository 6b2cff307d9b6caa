// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * Work as it is typed: plain data that the forms change, and that a draft stores.
 *
 * It keeps what it was made from. Whatever has not been retyped is sent as it was, so an edit loses
 * neither a field that the form lacks nor a digit that it rounds.
 */

import { WALL_TIME_S } from '../parts/words.js';
import { readSetting, settingText } from './settings.js';

/** @typedef {import('../types.js').Document} Document */
/** @typedef {Record<string, any>} Spec as `muster.core.types.TaskSpec`, or as its `Step` */

/**
 * @typedef {object} TypedWork a task's own work, or one step
 * @property {Spec} given
 * @property {string} kind
 * @property {string[]} stops
 * @property {string} seconds
 * @property {Record<string, string>} parameters those that the skill declares
 * @property {string} json the other parameters
 * @property {string} rules the other fields of a step, as JSON
 *
 * @typedef {object} TypedTask
 * @property {Spec} given
 * @property {TypedWork} work
 * @property {Record<string, TypedWork[]>} lists
 * @property {Record<string, string>} settings
 * @property {number | null} offset [s] from team time to this computer's; null if times are relative
 */

export const [CONFIRM, MISSION] = ['confirm', 'mission'];
export const LISTS = { steps: 'Steps', on_cancel: 'If cancelled', on_failure: 'If it fails' };

export const isSame = (/** @type {any} */ a, /** @type {any} */ b) => JSON.stringify(a) === JSON.stringify(b);
const secondsOf = (/** @type {string} */ kind) => (kind === CONFIRM ? 'timeout_s' : 'duration_s');

/** Numbers keep their digits, which a large integer would lose. @param {string} text */
function parseExactly(text) {
  return JSON.parse(text || '{}', (_, value, found) => (typeof value === 'number' && found ? JSON.rawJSON(found.source) : value));
}

/** @param {Spec} given @param {Document} now @returns {TypedWork} */
export function typedWork(given, now) {
  const { kind, stops = [], parameters, [secondsOf(given.kind)]: seconds = '', ...rules } = given;
  const [declared, rest] = [{}, parseExactly(parameters)];
  for (const one of now.floor.skills?.[kind]?.parameters ?? []) {
    const value = rest[one.name];
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    if (!text || encode(one, text) !== JSON.stringify(value)) continue;
    declared[one.name] = text;
    delete rest[one.name];
  }
  const textOf = (/** @type {object} */ fields) => (Object.keys(fields).length ? JSON.stringify(fields) : '');
  return { given, kind, stops: stops.map(stopText), seconds: String(seconds), parameters: declared, json: textOf(rest), rules: textOf(rules) };
}

/** @param {TypedWork} typed @param {Document} now @returns {Spec} */
function readWork({ given, kind, stops, seconds, parameters, json, rules }, now) {
  const declared = (now.floor.skills?.[kind]?.parameters ?? []).filter(({ name }) => parameters[name]);
  const members = declared.map((one) => `${JSON.stringify(one.name)}: ${encode(one, parameters[one.name])}`);
  const others = json.trim().slice(1, -1).trim();
  if (others) members.push(others);
  return {
    ...JSON.parse(rules.trim() || '{}'),
    kind,
    stops: stops.filter((text) => text.trim()).map((text) => given.stops?.find((one) => stopText(one) === text) ?? stopOf(text, now)),
    parameters: members.length ? `{${members.join(', ')}}` : '',
    [secondsOf(kind)]: Number(seconds),
  };
}

/** A running mission goes on only if its earlier steps stay exactly as they are. @param {TypedWork} typed @param {Document} now */
function readStep(typed, now) {
  const step = readWork(typed, now);
  return isSame(step, readWork(typedWork(typed.given, now), now)) ? typed.given : step;
}

/** @param {Spec} given @param {Document} now @param {number | null} offset @returns {TypedTask} */
export function typedTask(given, now, offset = null) {
  const { kind, stops, parameters, duration_s } = given;
  const work = typedWork(kind === MISSION ? { kind } : { kind, stops, parameters, duration_s }, now);
  const lists = Object.keys(LISTS).map((name) => [name, (given[name] ?? []).map((step) => typedWork(step, now))]);
  const settings = now.task_settings.map((one) => [one.name, settingText(one, given[one.name], offset)]);
  return { given, work, lists: Object.fromEntries(lists), settings: Object.fromEntries(settings), offset };
}

/** @param {TypedTask} typed @param {Document} now @returns {Spec} */
function readTask({ work, lists, settings, offset }, now) {
  const isMission = work.kind === MISSION;
  const steps = Object.entries(lists).map(([name, list]) => [name, isMission ? list.map((one) => readStep(one, now)) : []]);
  return {
    ...Object.fromEntries(now.task_settings.map((one) => [one.name, readSetting(one, settings[one.name] ?? '', offset)])),
    ...readWork(isMission ? typedWork({ kind: MISSION }, now) : work, now),
    ...Object.fromEntries(steps),
  };
}

/** The fields that have been retyped. @param {TypedTask} typed @param {Document} now @returns {Spec} */
export function changesOf(typed, now) {
  const before = readTask(typedTask(typed.given, now, typed.offset), now);
  return Object.fromEntries(Object.entries(readTask(typed, now)).filter(([name, value]) => !isSame(value, before[name])));
}

/** @param {TypedTask} typed @param {Document} now @returns {Spec} */
export function specOf(typed, now) {
  const spec = { ...typed.given, ...changesOf(typed, now) };
  return spec.kind === MISSION ? { ...spec, stops: [] } : spec;
}

/** The clock of a simulation shows no date, so its moments are shown on this computer's. @param {Document} now */
export function offsetOf({ now }) {
  return now > WALL_TIME_S ? 0 : Date.now() / 1000 - now;
}

/** @param {{place?: string, group?: string, pose?: {x: number, y: number, level?: string}}} stop */
function stopText({ place, group, pose: { x, y, level } = { x: 0, y: 0 } }) {
  return group || place || `${x}, ${y}${level ? `@${level}` : ''}`;
}

/** @param {string} text @param {Document} now */
function stopOf(text, now) {
  const stop = readStop(text, now.floor);
  return typeof stop === 'string' ? { place: stop } : { pose: { x: stop[0], y: stop[1], level: stop[2] } };
}

/** @param {string} text @param {import('../types.js').Floor} floor @returns {import('../types.js').Stop} */
export function readStop(text, floor) {
  if (Object.hasOwn(floor.places ?? {}, text.trim())) return text.trim();
  const [coordinates, ...level] = text.split('@');
  const numbers = coordinates.split(',').map(Number);
  if (numbers.length < 2 || !numbers.every(Number.isFinite)) return text.trim();
  return [numbers[0], numbers[1], level.join('@').trim()];
}

/** @param {import('../types.js').Parameter} one @param {string} text @returns {string} JSON */
function encode(one, text) {
  if (!['number', 'integer', 'boolean', 'any'].includes(one.type)) return JSON.stringify(text);
  try {
    JSON.parse(text);
    return text;
  } catch {
    return JSON.stringify(one.type === 'any' ? text : Number(text));
  }
}
