// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** What happened, the newest first, under what still calls for somebody. */

import { element, icon, say, show } from '../parts/elements.js';
import { filter, fits } from '../parts/filter.js';
import { Rows } from '../parts/rows.js';
import { clock, plain } from '../parts/words.js';

/** @typedef {import('../types.js').Event} Event */

const LEVELS = { DEBUG: 0, INFO: 1, WARNING: 2, ERROR: 3 };
const CHOICES = { INFO: 'Events', WARNING: 'Warnings', ERROR: 'Errors', DEBUG: 'Everything' };

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function eventsView(team, choose) {
  const search = filter({
    hint: 'Search by robot, task or word',
    choices: CHOICES,
    first: 'INFO',
    change: list,
  });
  const alerts = element('div.alerts');
  search.node.prepend(alerts);

  const rows = new Rows({
    label: 'Events',
    height: 29,
    kind: 'event-row',
    make() {
      const parts = {
        at: element('span.number'),
        sign: icon(),
        kind: element('b'),
        about: element('span'),
        detail: element('span.quiet'),
      };
      const what = element('span', {}, parts.kind, ' ', parts.about, ' ', parts.detail);
      return { ...parts, what, children: [parts.at, parts.sign, what] };
    },
    fill(parts, number) {
      const event = team.now.events[number];
      if (!event) return;
      say(parts.at, clock(event.at));
      show(parts.sign, event.severity);
      say(parts.kind, plain(event.kind));
      say(parts.about, [event.task, event.robot].filter(Boolean).join(' '));
      say(parts.detail, event.detail ?? '');
      parts.what.title = event.detail ?? '';
    },
    choose(number) {
      rows.mark(number);
      const event = team.now.events[number];
      if (event?.task && event.task in team.now.tasks) choose({ kind: 'task', id: event.task });
      else if (event?.robot && event.robot in team.now.robots) choose({ kind: 'robot', id: event.robot });
    },
  });

  function list() {
    const { words, chosen } = search;
    const least = LEVELS[/** @type {Event['severity']} */ (chosen)];
    /** @type {Record<string, number>} */
    const counts = { WARNING: 0, ERROR: 0 };
    const numbers = [];
    for (const [number, event] of Object.entries(team.now.events)) {
      const level = LEVELS[event.severity];
      if (level >= 2) counts.WARNING++;
      if (level >= 3) counts.ERROR++;
      if (level < least) continue;
      const text = words.length ? `${plain(event.kind)} ${event.task} ${event.robot} ${event.detail}` : '';
      if (fits(words, text)) numbers.push(number);
    }
    search.count(counts);
    rows.list(numbers.reverse(), 'Nothing has happened since this page is served.', true);
  }

  function listAlerts() {
    alerts.replaceChildren(
      ...Object.values(team.now.alerts).map((alert) =>
        element(
          `div.alert.${alert.severity}`,
          {},
          icon(alert.severity),
          element('p', {}, element('b', {}, `${alert.robot || 'team'}: ${plain(alert.kind)}. `), alert.detail ?? ''),
        ),
      ),
    );
    alerts.hidden = !alerts.childElementCount;
  }

  return {
    name: 'events',
    title: 'Events',
    node: element('section.view', {}, search.node, rows.node),
    input: search.input,
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      if (!patch || patch.events) list();
      if (!patch || patch.alerts) listAlerts();
    },
    mark() {},
  };
}
