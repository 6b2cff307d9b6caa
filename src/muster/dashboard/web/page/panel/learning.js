// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Stated against learned values, and the error of both over time. */

import { element, say } from '../parts/elements.js';
import { duration } from '../parts/words.js';
import { confirm } from '../steer/confirm.js';

const SHOWN_ERRORS = 10;
const ACTIONS = {
  freeze: { label: 'Freeze', done: 'Learning is frozen.', warning: '' },
  thaw: { label: 'Thaw', done: 'The team learns again.', warning: '' },
  reset: {
    label: 'Reset',
    done: 'The stated values hold.',
    warning: 'The team forgets what it has learned, and the versions of your own models that it has trained.',
  },
};

/** @param {string[]} columns */
function table(columns) {
  const body = element('tbody');
  const heads = element('tr', {}, ...columns.map((text) => element('th', { scope: 'col' }, text)));
  return {
    node: element('table.ladders', {}, element('thead', {}, heads), body),
    /** @param {string[][]} rows */
    show(rows) {
      while (body.rows.length > rows.length) body.deleteRow(-1);
      rows.forEach((cells, index) => {
        const line = body.rows[index] ?? body.insertRow();
        cells.forEach((text, column) => say(line.cells[column] ?? line.insertCell(), text));
      });
    },
  };
}

/** @param {import('../steer/steering.js').Steering} steering */
export function learningPart(steering) {
  const title = element('b');
  const values = table(['robot', 'quantity', 'stated', 'learned']);
  const errors = table(['when', 'version', 'stated error', 'learned error']);
  const buttons = Object.entries(ACTIONS).map(([action, { label, done, warning }]) => {
    const onclick = async () => {
      if (warning && !(await confirm(`${label} learning?`, warning, label))) return;
      await steering.ask({ type: 'steer_learning', action }, () => done);
    };
    return { action, node: element('button.button', { type: 'button', onclick }, label) };
  });
  const controls = element('div', {}, ...buttons.map((one) => one.node));
  const node = element('div.learning', { hidden: true }, element('p', {}, title), controls, values.node, errors.node);
  const percent = (/** @type {number} */ share) => `${(100 * share).toFixed(1)} %`;
  return {
    node,
    /** @param {import('../types.js').Learning | undefined} learning @param {number} now */
    update(learning, now) {
      node.hidden = !learning;
      if (!learning) return;
      say(title, `Learned from work: version ${learning.version}${learning.is_frozen ? ', frozen' : ''}`);
      const needless = learning.is_frozen ? 'freeze' : 'thaw';
      for (const one of buttons) one.node.hidden = Boolean(steering.mayNot) || one.action === needless;
      values.show(
        learning.values.map(({ robot, quantity, unit, stated, learned }) => [
          robot || 'all',
          quantity,
          ...[stated, learned].map((amount) => `${+amount.toPrecision(3)} ${unit}`),
        ]),
      );
      errors.show(
        learning.errors
          .slice(-SHOWN_ERRORS)
          .map(({ at, version, stated, learned }) => [
            `${duration(Math.max(now - at, 0))} ago`,
            `${version}`,
            percent(stated),
            percent(learned),
          ]),
      );
    },
  };
}
