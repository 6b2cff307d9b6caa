// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** What happened, the newest first. */

import { dress, element, icon, say, show } from '../parts/elements.js';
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
  /** The stops and releases whose events are listed. @type {Set<string>} */
  const opened = new Set();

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
        more: element('span.more'),
      };
      const what = element('span', {}, parts.kind, ' ', parts.about, ' ', parts.detail);
      return { ...parts, what, children: [parts.at, parts.sign, what, parts.more] };
    },
    fill(parts, number) {
      const event = team.now.events[number];
      if (!event) return;
      say(parts.at, clock(event.at));
      show(parts.sign, event.severity);
      say(parts.kind, plain(event.kind));
      say(parts.about, [event.task, event.robot].filter(Boolean).join(' '));
      say(parts.detail, event.detail ?? '');
      say(parts.more, event.has_parts ? (opened.has(number) ? 'hide events' : 'show events') : '');
      dress(parts.what, opened.has(event.part_of ?? '') ? 'part' : '');
      parts.what.title = event.detail ?? '';
    },
    choose(number) {
      rows.mark(number);
      const event = team.now.events[number];
      if (event?.has_parts) {
        if (!opened.delete(number)) opened.add(number);
        list();
      } else if (event?.task && event.task in team.now.tasks) choose({ kind: 'task', id: event.task });
      else if (event?.robot && event.robot in team.now.robots) choose({ kind: 'robot', id: event.robot });
    },
  });

  function list() {
    const { words, chosen } = search;
    const least = LEVELS[/** @type {Event['severity']} */ (chosen)];
    /** @type {Record<string, number>} */
    const counts = { WARNING: 0, ERROR: 0 };
    const numbers = [];
    /** The events of each opened line. @type {Map<string, string[]>} */
    const parts = new Map([...opened].map((number) => [number, []]));
    for (const number of Object.keys(team.now.events)) {
      const event = team.now.events[number];
      const level = LEVELS[event.severity];
      const isPart = event.part_of !== undefined && event.part_of in team.now.events;
      if (!isPart && level >= 2) counts.WARNING++;
      if (!isPart && level >= 3) counts.ERROR++;
      if (isPart && least && !words.length) {
        parts.get(event.part_of ?? '')?.unshift(number);
        continue;
      }
      if (level < least) continue;
      const text = words.length ? `${plain(event.kind)} ${event.task} ${event.robot} ${event.detail}` : '';
      if (fits(words, text)) numbers.push(number);
    }
    search.count(counts);
    numbers.reverse();
    const listed = parts.size ? numbers.flatMap((number) => [number, ...(parts.get(number) ?? [])]) : numbers;
    rows.list(listed, 'Nothing has happened yet.', true);
  }

  return {
    name: 'events',
    title: 'Events',
    node: element('section.view', {}, search.node, rows.node),
    input: search.input,
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      if (!patch || patch.events) list();
    },
    mark() {},
  };
}
