// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The last day and week, from the robots' archives. They are read only while this view is open. */

import { element } from '../parts/elements.js';
import { barRow, group } from '../parts/figures.js';
import { filter } from '../parts/filter.js';
import { duration, HELP_CAUSES, percent, plain } from '../parts/words.js';

/**
 * @typedef {object} Figures see `muster.dashboard.web.shift_figures`
 * @property {number} span_s
 * @property {number} done
 * @property {number} failed
 * @property {number} cancelled
 * @property {number[]} waits_s median, 95th percentile and longest; empty if no task was begun
 * @property {[string, number][]} causes the most frequent first
 * @property {[string, number][]} use
 * @property {{is_complete: boolean, is_kept: boolean, causes: [string, number][], outcomes: [string, number][], median_s: number | null}} help
 */

const REFRESH_MS = 60_000;
const PERIODS = { day: 'Last 24 hours', week: 'Last 7 days' };
/** @type {Record<string, string>} */
const OUTCOMES = {
  retry: 'retried',
  skip: 'step skipped',
  done: 'marked done',
  give_up: 'given up',
  unanswered: 'ended without an answer',
  open: 'still open',
};
const WAITS = ['half started within', '95% started within', 'longest wait'];

export function historyView() {
  const period = filter({ choices: PERIODS, first: 'day', change: draw });
  const list = element('div.groups.history', { tabindex: 0, role: 'group', 'aria-label': 'Figures' });
  /** @type {Record<string, Figures> | null} */
  let periods = null;
  let notice = 'Reading the archives …';
  let timer = 0;

  async function read() {
    try {
      const answer = await (await fetch('history')).json();
      if (answer.error) throw new Error(answer.error);
      periods = answer;
    } catch (error) {
      periods = null;
      notice = `The archives cannot be read: ${/** @type {Error} */ (error).message}`;
    }
    draw();
    if (timer && periods && !periods.week.help.is_complete) read();
  }

  function draw() {
    list.replaceChildren(...(periods ? groups(periods[period.chosen]) : [element('p.nothing', {}, notice)]));
  }

  draw();
  return {
    name: 'history',
    title: 'History',
    node: element('section.view', {}, period.node, list),
    update() {},
    mark() {},
    /** @param {boolean} isOpen */
    toggle(isOpen) {
      clearInterval(timer);
      timer = 0;
      if (!isOpen) return;
      timer = setInterval(read, REFRESH_MS);
      read();
    },
  };
}

/** @param {Figures} figures */
function groups({ span_s, done, failed, cancelled, waits_s, causes, use, help }) {
  const ended = done + failed + cancelled;
  const asked = help.causes.reduce((sum, [, count]) => sum + count, 0);
  if (!ended && !asked) return [element('p.nothing', {}, 'No task has ended in this time.')];
  const counts = (/** @type {[string, number][]} */ all, /** @type {number} */ whole) =>
    all.map(([name, count]) => barRow(name, count / (whole || 1), String(count)));
  const waits = waits_s.map((seconds, index) => barRow(WAITS[index], seconds / (waits_s[2] || 1), duration(seconds)));
  const mean = use.reduce((sum, [, share]) => sum + share, 0) / (use.length || 1);
  const robots = [...use].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
  const named = (/** @type {[string, number][]} */ all, /** @type {Record<string, string>} */ words) =>
    counts(all.map(([name, count]) => [words[name] ?? plain(name), count]), asked);
  const total = help.is_kept ? String(asked || 'none') : 'the archives have no events';
  const answered = help.median_s === null ? '' : `half within ${duration(help.median_s)}`;
  return [
    group('Tasks', `${ended} ended in ${duration(span_s)}`, ...counts(Object.entries({ done, failed, cancelled }), ended)),
    group('Waiting for a start', waits.length ? '' : 'none started', ...waits),
    group('Failures by cause', failed ? '' : 'none', ...counts(causes, failed)),
    group('Requests for help', help.is_complete ? total : 'still counting …', ...named(help.causes, HELP_CAUSES)),
    ...(asked ? [group('Answers to them', answered, ...named(help.outcomes, OUTCOMES))] : []),
    group(
      'Use of robots',
      `${percent(mean)} of the time at tasks`,
      ...robots.map(([name, share]) => barRow(name, share, percent(share))),
    ),
  ];
}
