// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Who does not hear whom, in sentences, from what each robot says of its groups. */

import { duration } from '../parts/words.js';

/** @typedef {import('../types.js').Document} Document */
/** @typedef {import('../types.js').Member} Member */

/**
 * Members by group, in the order of the groups' names.
 *
 * @param {Document['members']} members
 * @returns {[string, Member[]][]}
 */
export function byGroup(members) {
  /** @type {Map<string, Member[]>} */
  const groups = new Map();
  for (const member of Object.values(members)) {
    const others = groups.get(member.group);
    if (others) others.push(member);
    else groups.set(member.group, [member]);
  }
  return [...groups].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
}

/**
 * Whom most of a group follow, of those who are heard: the newest term counts.
 *
 * @param {Member[]} members
 * @returns {{leader: string, term: number}}
 */
export function leadOf(members) {
  const term = Math.max(...members.map((member) => member.term));
  const leader = members.find((member) => member.term === term && member.role === 'LEADER')?.robot;
  return { leader: leader ?? members.find((member) => member.term === term && member.leader)?.leader ?? '', term };
}

/**
 * @param {Document} now
 * @returns {{level: 'WARNING' | 'ERROR', text: string, robot: string}[]} empty when everybody hears their
 *   leader
 */
export function findings(now) {
  const found = [];
  for (const [name, robot] of Object.entries(now.robots)) {
    if (robot.mode === 'lost' && now.sight.state !== 'led') {
      found.push({ level: /** @type {const} */ ('ERROR'), text: `Neither ${name} nor a leader is heard.`, robot: name });
    } else if (robot.mode === 'lost') {
      const text = `${now.team.leader || 'The leader'} has not heard ${name} for ${duration(robot.lost_s ?? 0)}.`;
      found.push({ level: /** @type {const} */ ('ERROR'), text, robot: name });
    } else if (robot.unheard_s) {
      const text = `This page has not heard ${name} for ${duration(robot.unheard_s)}; its leader has.`;
      found.push({ level: /** @type {const} */ ('WARNING'), text, robot: name });
    }
  }
  for (const [group, members] of byGroup(now.members)) {
    const heard = members.filter((member) => isHeard(now, member.robot));
    if (!heard.length) continue;
    const { leader, term } = leadOf(heard);
    for (const member of heard) {
      if (member.leader === leader && leader) continue;
      const whom = member.leader ? `follows ${member.leader} in term ${member.term}` : 'hears no leader';
      const others = leader ? `, while ${leader} leads term ${term}` : '';
      found.push({
        level: /** @type {const} */ ('WARNING'),
        text: `${member.robot} ${whom} in ${group}${others}.`,
        robot: member.robot,
      });
    }
  }
  return found;
}

/** @param {Document} now @param {string} name */
export function isHeard(now, name) {
  const robot = now.robots[name];
  return Boolean(robot) && robot.mode !== 'lost' && !robot.unheard_s;
}
