// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The account of the last hours or days. The robots' archives are read only while this view is open. */

import { element } from '../parts/elements.js';
import { barRow, group } from '../parts/figures.js';
import { filter } from '../parts/filter.js';
import { dated, duration, HELP_CAUSES, percent, plain, short } from '../parts/words.js';

/** @typedef {{label: string, seconds: number, share: number, activity: string}} Spent */
/** @typedef {{id: string, kind: string, state: string, late_s: number, why: string, time: Spent[]}} LateTask */
/** @typedef {Record<string, number>} Counts */

/**
 * @typedef {object} Account see `muster.core.shift.account.ShiftAccount`
 * @property {number} since
 * @property {number} until
 * @property {number} done
 * @property {number} failed
 * @property {number} cancelled
 * @property {Counts} done_by_kind
 * @property {Counts} failures
 * @property {number[]} start_waits_s
 * @property {number} late_count
 * @property {LateTask[]} late
 * @property {Spent[]} time
 * @property {Spent[]} waits
 * @property {Record<string, Spent[]>} robots
 * @property {{summary: string} | null} limit
 * @property {{causes: Counts, outcomes: Counts, median_s: number | null} | null} help
 * @property {Record<string, string>} unread
 */

const REFRESH_MS = 60_000;
/** Of late tasks and of causes. The file has more. */
const MOST_ROWS = 8;
const PERIODS = { shift: '8 hours', day: '24 hours', week: '7 days' };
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
  const period = filter({ choices: PERIODS, first: 'day', change: open });
  const file = element('a.button', { download: true }, 'Export CSV');
  const list = element('div.groups.history', { tabindex: 0, role: 'group', 'aria-label': 'Figures' });
  /** By period: its account, or why there is none. @type {Map<string, Account | string>} */
  const known = new Map();
  let timer = 0;

  async function read() {
    const { chosen } = period;
    try {
      const answer = await (await fetch(`history?period=${chosen}`)).json();
      if (answer.error) throw new Error(answer.error);
      known.set(chosen, answer);
    } catch (error) {
      known.set(chosen, `The archives cannot be read: ${/** @type {Error} */ (error).message}`);
    }
    draw();
  }

  function draw() {
    const found = known.get(period.chosen) ?? 'Reading the archives …';
    file.href = `history?period=${period.chosen}&csv`;
    list.replaceChildren(...(typeof found === 'string' ? [element('p.nothing', {}, found)] : groups(found)));
  }

  function open() {
    read();
    draw();
  }

  period.node.classList.add('with-export');
  period.node.append(file);
  return {
    name: 'history',
    title: 'History',
    node: element('section.view', {}, period.node, list),
    update() {},
    mark() {},
    /** @param {boolean} isOpen */
    toggle(isOpen) {
      clearInterval(timer);
      if (!isOpen) return;
      timer = setInterval(read, REFRESH_MS);
      open();
    },
  };
}

/** @param {Account} account */
function groups(account) {
  const { since, until, done, failed, cancelled, start_waits_s: waits, late, late_count, limit, help } = account;
  const starts = waits.map((seconds, index) => barRow(WAITS[index], seconds / (waits[2] || 1), duration(seconds)));
  return [
    group('Tasks', `${dated(since)} to ${dated(until)}`, ...counts({ done, failed, cancelled })),
    group('What limits the work', '', element('p.limit', {}, limit?.summary ?? 'Not known: no work was recorded.')),
    group("The robots' time", '', ...account.time.map(timeRow)),
    group('Late', String(late_count || 'none'), ...first(late.slice(0, MOST_ROWS).map(lateRow), late_count)),
    ...ifAny('Waiting by cause', '', first(account.waits.map(timeRow))),
    group('Each robot', '', ...robotRows(account)),
    ...ifAny('Done by kind', '', counts(account.done_by_kind)),
    ...ifAny('Failures by cause', '', counts(account.failures)),
    ...ifAny('Waiting for a start', '', starts),
    ...(help ? helpGroups(help) : [group('Requests for help', 'not known')]),
  ];
}

/** @param {NonNullable<Account['help']>} help */
function helpGroups({ causes, outcomes, median_s }) {
  const answered = median_s === null ? '' : `half within ${duration(median_s)}`;
  return [
    ...ifAny('Requests for help', '', counts(causes, (name) => HELP_CAUSES[name] ?? plain(name))),
    ...ifAny('Answers to them', answered, counts(outcomes, (name) => OUTCOMES[name] ?? plain(name))),
  ];
}

/** @param {string} title @param {string} note @param {Node[]} rows */
function ifAny(title, note, rows) {
  return rows.length ? [group(title, note, ...rows)] : [];
}

/** @param {Node[]} rows */
function first(rows, count = rows.length) {
  const more = element('p.quiet', {}, `and ${count - MOST_ROWS} more`);
  return count > MOST_ROWS ? [...rows.slice(0, MOST_ROWS), more] : rows;
}

/** @param {Counts} all @param {(name: string) => string} words */
function counts(all, words = (name) => name) {
  const whole = Object.values(all).reduce((sum, count) => sum + count, 0);
  return first(Object.entries(all).map(([name, count]) => barRow(words(name), count / (whole || 1), String(count))));
}

/** @param {LateTask} task */
function lateRow({ id, kind, state, late_s, why, time }) {
  const end = { DONE: 'done', FAILED: 'failed', CANCELLED: 'cancelled' }[state] ?? 'open';
  const parts = time.slice(0, 3).map((one) => `${one.label} ${duration(one.seconds)}`);
  const causes = why === time[0]?.label ? parts : [why, ...parts];
  const what = element('b', {}, `${short(id)} ${kind}`);
  return element('p.late', {}, what, `: ${end}, ${duration(late_s)} late`, element('span.quiet', {}, causes.join(' · ')));
}

/** @param {Spent} spent */
function timeRow({ label, seconds, share, activity }) {
  const row = barRow(label, share, duration(seconds), percent(share));
  row.classList.add('timed', `at-${activity}`);
  return row;
}

/** @param {Account} account */
function robotRows({ robots, unread }) {
  const names = Object.keys(robots).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return names.map((name) => {
    const spent = robots[name].filter((one) => one.seconds);
    const title = spent.map((one) => `${one.label} ${percent(one.share)}`).join(', ') || 'no time';
    const parts = spent.map(({ activity, share }) => {
      const part = element(`i.at-${activity}`);
      part.style.flexGrow = share;
      return part;
    });
    const bar = element('div.stack', { role: 'img', 'aria-label': title, title }, ...parts);
    const note = Object.hasOwn(unread, name) ? [element('span.quiet', {}, `unknown: ${unread[name]}`)] : [];
    return element('div.robot-time', {}, element('span', {}, name), bar, ...note);
  });
}
