// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The bar at the top: who leads, and what calls for somebody, as numbers that open their list. */

import { byId, element, say } from './parts/elements.js';
import { needsSomebody } from './panel/robots.js';
import { isOpen } from './parts/words.js';

/**
 * @param {import('./live/team.js').Team} team
 * @param {(view: string, kind: string) => void} open
 */
export function bar(team, open) {
  const figures = {
    robots: figure('robots', 'all', 'robots'),
    help: figure('to help', '', 'help'),
    trouble: figure('in trouble', 'trouble', 'robots'),
    open: figure('open tasks', 'open', 'tasks'),
    waiting: figure('waiting', 'waiting', 'tasks'),
    confirm: figure('to confirm', 'confirm', 'tasks'),
    failed: figure('failed', 'failed', 'tasks'),
    incidents: figure('incidents', '', 'events'),
  };
  byId('team-figures').append(...Object.values(figures).map((one) => one.node));

  /** @param {string} text @param {string} kind @param {string} view */
  function figure(text, kind, view) {
    const number = element('b', {}, '0');
    const node = element('button.figure', { type: 'button' }, number, text);
    node.addEventListener('click', () => open(view, kind));
    return { node, number, text };
  }

  /** @param {keyof typeof figures} name @param {number} count @param {string} [colour] when not 0 */
  function set(name, count, colour = '') {
    const { node, number, text } = figures[name];
    say(number, count);
    number.nextSibling?.replaceWith(count === 1 ? text.replace(/s$/, '') : text);
    node.classList.toggle('bad', colour === 'bad' && count > 0);
    node.classList.toggle('warn', colour === 'warn' && count > 0);
  }

  team.listen((patch) => {
    const { now } = team;
    if (!patch || patch.team || patch.sight) {
      const { name = 'muster', leader } = now.team;
      say(byId('team-name'), name);
      say(byId('team-leader'), leader && now.sight.state === 'led' ? `${leader} leads` : '');
    }
    if (!patch || patch.robots || patch.vehicles) {
      const robots = Object.values({ ...now.robots, ...now.vehicles });
      const lost = robots.some((robot) => robot.mode === 'lost' || robot.mode === 'unfit');
      set('robots', Object.keys(now.robots).length);
      set('trouble', robots.filter(needsSomebody).length, lost ? 'bad' : 'warn');
    }
    if (!patch || patch.tasks) {
      const tasks = Object.values(now.tasks);
      set('open', tasks.filter(isOpen).length);
      set('waiting', tasks.filter((task) => task.state === 'PENDING').length);
      const unconfirmed = tasks.filter((task) => task.awaits_confirmation).length;
      set('confirm', unconfirmed, 'warn');
      figures.confirm.node.hidden = !unconfirmed;
      set('failed', tasks.filter((task) => task.state === 'FAILED').length, 'bad');
    }
    if (!patch || patch.incidents) {
      set('incidents', now.incidents.length, 'bad');
      figures.incidents.node.hidden = !now.incidents.length;
    }
    const asking = new Set((now.controls.help ?? []).map((one) => one.robot));
    if (!patch || patch.controls) {
      set('help', asking.size, 'bad');
      figures.help.node.hidden = !asking.size;
    }
  });
}
