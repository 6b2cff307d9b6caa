// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Labelled inputs, and the form for a skill's parameters. */

import { element, icon } from '../parts/elements.js';
import { plain } from '../parts/words.js';

/** @typedef {import('../types.js').Parameter} Parameter */

/** @param {string} name @param {HTMLElement} input @param {string} [help] */
export function field(name, input, help = '') {
  return element('label.field', {}, element('span', {}, name), input, help && element('small', {}, help));
}

/**
 * @param {string[][]} options values, and what is written on them
 * @param {string} [given] is offered even if it is not among them
 */
export function select(options, properties = {}, given = '') {
  const all = given && !options.some(([value]) => value === given) ? [...options, [given, given]] : options;
  return element('select', properties, ...all.map(([value, text]) => element('option', { value }, text)));
}

/** @param {string} symbol @param {string} label @param {() => void} onclick */
export function tool(symbol, label, onclick) {
  return element('button.tool.bare', { type: 'button', 'aria-label': label, title: label, onclick }, icon(symbol));
}

/** Have an input show a property, and change it. @param {any} input @param {Record<string, any>} typed @param {string} name */
export function bound(input, typed, name) {
  input.value = typed[name] ?? '';
  input.addEventListener('input', () => (typed[name] = input.value));
  return input;
}

/** A part that opens on request, or when a field in it is invalid. @param {string} name @param {...Node} content */
export function folded(name, ...content) {
  const node = element('details', {}, element('summary', {}, name), ...content);
  node.addEventListener('invalid', () => (node.open = true), true);
  return node;
}

/**
 * Have the browser refuse the form while `read` throws for what is typed.
 *
 * @param {HTMLInputElement} input
 * @param {(text: string) => unknown} read
 */
export function checked(input, read) {
  function check() {
    try {
      read(input.value);
      input.setCustomValidity('');
    } catch (error) {
      input.setCustomValidity(/** @type {Error} */ (error).message);
    }
  }
  input.addEventListener('input', check);
  check();
  return input;
}

/** @param {string} label @param {Record<string, any>} typed @param {string} name @param {string} placeholder */
export function jsonField(label, typed, name, placeholder) {
  return field(label, checked(bound(element('input', { placeholder }), typed, name), readObject));
}

/**
 * A field for each declared parameter. Others can be given as JSON, which is all there is for a
 * skill that declares none.
 *
 * @param {Parameter[] | undefined} declared
 * @param {import('./typed.js').TypedWork} typed
 * @param {import('../types.js').Document} now
 */
export function parameterForm(declared, typed, now) {
  const json = jsonField('Parameters as JSON', typed, 'json', '{"name": "value"}');
  const rest = declared ? folded('Other parameters', json) : json;
  if (typed.json) rest.open = true;
  const fields = (declared ?? []).map((one) => {
    // An earlier step may supply it.
    const required = one.is_required && !typed.json && !typed.rules;
    const input = inputFor(one, required, typed.parameters[one.name], now);
    return field(plain(one.name), bound(input, typed.parameters, one.name), one.help);
  });
  return { fields, rest };
}

/** @param {Parameter} one @param {boolean} required @param {string} given @param {import('../types.js').Document} now */
function inputFor(one, required, given, now) {
  /** @type {Record<string, string[]>} */
  const known = { boolean: ['true', 'false'], place: Object.keys(now.floor.places ?? {}), robot: Object.keys(now.robots) };
  const names = one.choices.length ? one.choices : (known[one.type] ?? []);
  const choices = one.type === 'parcel' && !names.length ? loadsOf(now) : names.map((name) => [name, name]);
  if (choices.length) {
    const none = one.default ? `default: ${one.default}` : required ? 'choose' : 'not set';
    return select([['', none], ...choices], { required }, given);
  }
  const step = { number: 'any', integer: '1' }[one.type];
  const kind = step ? { type: 'number', step, min: one.min, max: one.max } : {};
  return element('input', { ...kind, required, placeholder: one.default });
}

/** The loads that stations report, and then the parcels on the map. @param {import('../types.js').Document} now */
function loadsOf({ stations, parcels }) {
  const loads = new Map(Object.values(stations).flatMap(({ name, loads }) => loads.map((load) => [load, `${load} (in ${name})`])));
  return [...loads, ...Object.keys(parcels).filter((name) => !loads.has(name)).map((name) => [name, name])];
}

/** @param {string} text */
function readObject(text) {
  if (!text.trim()) return;
  if (!text.trim().startsWith('{')) throw new Error('Write a JSON object, such as {"speed": 2}.');
  JSON.parse(text);
}
