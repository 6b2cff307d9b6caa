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

/** @param {[string, string][]} options values, and what is written on them */
export function select(options, properties = {}) {
  return element('select', properties, ...options.map(([value, text]) => element('option', { value }, text)));
}

/** @param {string} symbol @param {string} label @param {() => void} onclick */
export function tool(symbol, label, onclick) {
  return element('button.tool.bare', { type: 'button', 'aria-label': label, title: label, onclick }, icon(symbol));
}

/**
 * Have the browser refuse the form while `read` throws for what is typed.
 *
 * @param {HTMLInputElement} input
 * @param {(text: string) => unknown} read
 */
export function checked(input, read) {
  input.addEventListener('input', () => {
    try {
      read(input.value);
      input.setCustomValidity('');
    } catch (error) {
      input.setCustomValidity(/** @type {Error} */ (error).message);
    }
  });
  return input;
}

/**
 * A field for each declared parameter. Others can be given as JSON, which is all there is for a
 * skill that declares none.
 *
 * @param {Parameter[] | undefined} declared
 * @param {import('../types.js').Document} now
 */
export function parameterForm(declared, now) {
  const inputs = (declared ?? []).map((one) => ({ one, input: inputFor(one, now) }));
  const json = checked(element('input', { placeholder: '{"name": "value"}' }), readObject);
  const rest = field('Parameters as JSON', json);
  const more = element('details', {}, element('summary', {}, 'Other parameters'), rest);
  json.addEventListener('invalid', () => (more.open = true));
  return {
    fields: inputs.map(({ one, input }) => field(plain(one.name), input, one.help)),
    rest: declared ? more : rest,
    /** @returns {string} a JSON object, or '' when there are none */
    read() {
      const given = inputs.filter(({ input }) => input.value !== '');
      const members = given.map(({ one, input }) => `${JSON.stringify(one.name)}: ${encode(one, input.value)}`);
      // JSON stays as it was typed: parsing it would round large integers.
      const typed = json.value.trim().slice(1, -1).trim();
      if (typed) members.push(typed);
      return members.length ? `{${members.join(', ')}}` : '';
    },
  };
}

/** @param {Parameter} one @param {import('../types.js').Document} now */
function inputFor(one, now) {
  const required = one.is_required;
  /** @type {Record<string, string[]>} */
  const known = {
    boolean: ['true', 'false'],
    place: Object.keys(now.floor.places ?? {}),
    parcel: Object.keys(now.parcels),
    robot: Object.keys(now.robots),
  };
  const choices = one.choices.length ? one.choices : (known[one.type] ?? []);
  if (choices.length) {
    const none = one.default ? `default: ${one.default}` : required ? 'choose' : 'not set';
    return select([['', none], ...choices.map((name) => [name, name])], { required });
  }
  const step = { number: 'any', integer: '1' }[one.type];
  const kind = step ? { type: 'number', step, min: one.min, max: one.max } : {};
  return element('input', { ...kind, required, placeholder: one.default });
}

/** @param {Parameter} one @param {string} text @returns {string} JSON */
function encode(one, text) {
  if (!['number', 'integer', 'boolean', 'any'].includes(one.type)) return JSON.stringify(text);
  try {
    JSON.parse(text);
    return text;
  } catch {
    return JSON.stringify(one.type === 'any' ? text : Number(text));
  }
}

/** @param {string} text */
function readObject(text) {
  if (!text.trim()) return;
  if (!text.trim().startsWith('{')) throw new Error('Write a JSON object, such as {"speed": 2}.');
  JSON.parse(text);
}
