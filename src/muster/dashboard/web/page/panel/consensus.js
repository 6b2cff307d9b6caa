// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Groups, who leads them, how far each member is behind, and who does not hear whom. */

import { element, icon } from '../parts/elements.js';
import { byGroup, findings, isHeard, leadOf } from './findings.js';

/** @typedef {import('../types.js').Member} Member */

/** The view is built anew when it has changed, but not more often. */
const REST_MS = 1000;

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function consensusView(team, choose) {
  const list = element('div.groups', { tabindex: 0, role: 'group', 'aria-label': 'Consensus groups' });
  let shown = '';
  let builtAt = -Infinity;

  function build() {
    const { now } = team;
    const content = JSON.stringify([now.members, findings(now)]);
    if (content === shown) return;
    shown = content;
    builtAt = performance.now();
    const groups = byGroup(now.members).map(([name, members]) => group(name, members));
    const nothing = element('p.nothing', {}, 'No robot has told of a group yet.');
    list.replaceChildren(summary(), ...(groups.length ? groups : [nothing]));
  }

  function summary() {
    const found = findings(team.now);
    const robots = Object.keys(team.now.robots).length;
    if (!found.length && robots) {
      found.push({ level: /** @type {any} */ ('DONE'), text: `All ${robots} robots hear their leader.`, robot: '' });
    }
    return element(
      'ul.findings',
      {},
      ...found.map(({ level, text }) => element('li', {}, icon(level), element('p', {}, text))),
    );
  }

  /** @param {string} name @param {Member[]} members */
  function group(name, members) {
    const heard = members.filter((member) => isHeard(team.now, member.robot));
    const { leader, term } = leadOf(heard.length ? heard : members);
    const head = members.find((member) => member.robot === leader);
    const newest = Math.max(...members.map((member) => member.commit));
    const commits = head?.commit_ms ? `commits ${head.commit_ms} ms, slowest ${head.slowest_ms}` : '';
    return element(
      'section.group',
      {},
      element(
        'header',
        {},
        element('h2', {}, name),
        element('span', {}, leader ? `${leader} leads term ${term}` : `nobody leads; term ${term}`),
        element('span.commit', { title: 'Half of them, and 99 of 100, take no longer' }, commits),
      ),
      element(
        'div.member.heads',
        {},
        ...['', 'robot', 'log', 'disk', ''].map((text, column) =>
          element(column === 2 || column === 3 ? 'span.number' : 'span', {}, text),
        ),
      ),
      ...members
        .sort((a, b) => a.robot.localeCompare(b.robot, 'en', { numeric: true }))
        .map((member) => row(member, newest)),
    );
  }

  /** @param {Member} member @param {number} newest */
  function row(member, newest) {
    const isLost = !isHeard(team.now, member.robot);
    const lag = newest - member.applied;
    const sign = isLost ? 'lost' : member.level ? 'WARNING' : member.role === 'LEADER' ? 'leader' : 'well';
    const says = isLost ? 'is not heard' : member.level ? member.says : '';
    const behind = lag > 0 ? `−${lag}` : String(member.applied);
    const node = element(
      'div.member',
      {},
      icon(sign),
      element('b', {}, member.robot),
      element(`span.number${lag > 0 ? '.warn' : ''}`, { title: `${member.applied} of ${newest} entries` }, behind),
      element(
        'span.number',
        { title: 'One write in 100 takes longer than this' },
        member.sync_ms === undefined ? '' : `${member.sync_ms} ms`,
      ),
      element('span.quiet', {}, says),
    );
    node.addEventListener('click', () => choose({ kind: 'robot', id: member.robot }));
    return node;
  }

  return {
    name: 'consensus',
    title: 'Consensus',
    node: element('section.view', {}, element('div', { hidden: true }), list),
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      if (!patch || ((patch.members || patch.robots) && performance.now() - builtAt > REST_MS)) build();
    },
    mark() {},
  };
}
