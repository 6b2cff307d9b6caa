// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** A search field and a row of choices above a list. */

import { element, icon, say } from './elements.js';

/**
 * @param {object} how
 * @param {string} [how.hint] in the empty field; without one, there is no field
 * @param {Record<string, string>} how.choices names, and what is written on them
 * @param {string} how.first the choice at the beginning
 * @param {() => void} how.change called when something else is looked for
 */
export function filter({ hint, choices, first, change }) {
  let chosen = first;
  const input = element('input', { type: 'search', placeholder: hint, 'aria-label': hint });
  input.addEventListener('input', change);
  const chips = Object.entries(choices).map(([name, text]) => {
    const count = element('b');
    const isChosen = String(name === chosen);
    const chip = element('button.chip', { type: 'button', 'aria-pressed': isChosen }, text, count);
    chip.addEventListener('click', () => choose(name));
    return { name, chip, count };
  });

  /** @param {string} name */
  function choose(name) {
    chosen = name;
    for (const one of chips) one.chip.setAttribute('aria-pressed', String(one.name === name));
    change();
  }

  return {
    node: element(
      'div.controls',
      {},
      ...(hint ? [element('label.search', {}, icon('search'), input)] : []),
      element('div.chips', { role: 'group' }, ...chips.map((one) => one.chip)),
    ),
    input,
    choose,
    get chosen() {
      return chosen;
    },
    /** Words that must all occur. @returns {string[]} */
    get words() {
      return input.value.toLowerCase().split(/\s+/).filter(Boolean);
    },
    /** @param {Record<string, number>} counts */
    count(counts) {
      for (const one of chips) say(one.count, counts[one.name] || '');
    },
  };
}

/**
 * @param {string[]} words
 * @param {string} text
 */
export function fits(words, text) {
  if (!words.length) return true;
  const lower = text.toLowerCase();
  return words.every((word) => lower.includes(word));
}
