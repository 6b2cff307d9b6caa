// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The roll-outs with their controls, and the version, rung, latency and energy of each robot's ladders. */

import { element, say } from '../parts/elements.js';
import { duration } from '../parts/words.js';
import { confirm } from '../steer/confirm.js';
import { learningPart } from './learning.js';

/** @typedef {import('../types.js').Rollout} Rollout */
/** @typedef {import('../types.js').LadderStatus} LadderStatus */

const ACTIONS = {
  pause: { label: 'Pause', done: 'paused', warning: '' },
  resume: { label: 'Resume', done: 'resumed', warning: '' },
  promote: { label: 'Promote', done: 'promoted', warning: 'It goes on to the next stage without waiting for the gates.' },
  rollback: { label: 'Roll back', done: 'rolled back', warning: 'All robots go back to the previous version.' },
};
const COLUMNS = ['robot', 'ladder', 'rung', 'latency', 'energy'];

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('../steer/steering.js').Steering} steering
 */
export function modelsView(team, steering) {
  const nothing = element('p.nothing', {}, 'No robot runs a ladder.');
  const list = element('ul');
  const learning = learningPart(steering);
  const body = element('tbody');
  const heads = element('tr', {}, ...COLUMNS.map((text) => element('th', { scope: 'col' }, text)));
  const table = element('table.ladders', {}, element('thead', {}, heads), body);
  /** @type {Map<string, ReturnType<typeof row>>} */
  const rows = new Map();

  /** @param {string} ladder */
  function row(ladder) {
    const [title, state] = [element('b'), element('p')];
    const buttons = Object.entries(ACTIONS).map(([action, { label, done, warning }]) => {
      const onclick = async () => {
        if (warning && !(await confirm(`${label} ${ladder}?`, warning, label))) return;
        await steering.ask({ type: 'steer_rollout', ladder, action }, () => `The roll-out of ${ladder} is ${done}.`);
      };
      return { action, node: element('button.button', { type: 'button', onclick }, label) };
    });
    const node = element('li.rollout', {}, title, state, element('div', {}, ...buttons.map((one) => one.node)));
    list.append(node);
    return { node, title, state, buttons };
  }

  return {
    name: 'models',
    title: 'Models',
    node: element('section.view', {}, element('div', { hidden: true }), element('div.models', {}, nothing, list, table, learning.node)),
    update() {
      const { rollouts = [], ladders = [] } = team.now.models;
      for (const [ladder, { node }] of rows) {
        if (rollouts.some((one) => one.ladder === ladder)) continue;
        node.remove();
        rows.delete(ladder);
      }
      for (const rollout of rollouts) {
        const parts = rows.get(rollout.ladder) ?? row(rollout.ladder);
        rows.set(rollout.ladder, parts);
        say(parts.title, `${rollout.ladder} ${rollout.version}`);
        say(parts.state, progress(rollout, team.now.now));
        for (const { action, node } of parts.buttons) node.hidden = Boolean(steering.mayNot) || !allows(rollout, action);
      }
      while (body.rows.length > ladders.length) body.deleteRow(-1);
      ladders.forEach((status, index) => {
        const line = body.rows[index] ?? body.insertRow();
        cells(status).forEach((text, column) => say(line.cells[column] ?? line.insertCell(), text));
      });
      learning.update(team.now.models.learning, team.now.now);
      table.hidden = !ladders.length;
      nothing.hidden = ladders.length + rollouts.length > 0;
    },
    mark() {},
  };
}

/** @param {Rollout} rollout @param {string} action */
function allows({ stage, is_paused, can_go_further }, action) {
  if (stage === 'rolled_back') return Boolean(can_go_further) && action === 'rollback';
  if (stage === 'all') return action === 'rollback';
  return action !== (is_paused ? 'pause' : 'resume');
}

/** @param {Rollout} rollout @param {number} now */
function progress({ stage, since, acting, is_paused, reason }, now) {
  const began = `${stage.replace('_', ' ')} for ${duration(Math.max(now - since, 0))}`;
  return [began, is_paused ? 'paused' : '', acting.join(', '), reason].filter(Boolean).join(' · ');
}

/** @param {LadderStatus} status */
function cells({ robot, ladder, version, rung, latency_s, energy_j, phase, fetched, reason }) {
  const trial = phase ? `\n${phase} ${reason || (fetched < 1 ? `${Math.floor(100 * fetched)} %` : '')}` : '';
  const milli = (/** @type {number} */ value, /** @type {string} */ unit) =>
    value ? `${+(1000 * value).toPrecision(3)} ${unit}` : '–';
  return [robot, `${ladder} ${version}${trial}`, rung, milli(latency_s, 'ms'), milli(energy_j, 'mJ')];
}
