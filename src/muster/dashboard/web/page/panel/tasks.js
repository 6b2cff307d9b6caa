// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The task board: the newest first, so that rows stay where they are when a task goes on. */

import { signOf } from '../details/steps.js';
import { dress, element, icon, say, show } from '../parts/elements.js';
import { filter, fits } from '../parts/filter.js';
import { expectedEnd, waitsFor } from '../parts/outlook.js';
import { Rows } from '../parts/rows.js';
import { colourOf } from '../parts/squads.js';
import { age, isOpen, percent, place, plain, progress, short, stateOf, stops } from '../parts/words.js';

/** @typedef {import('../types.js').Task} Task */

/** @type {Record<string, (task: Task) => boolean>} */
const KINDS = {
  all: () => true,
  open: isOpen,
  waiting: (task) => task.state === 'PENDING',
  confirm: (task) => Boolean(task.awaits_confirmation),
  done: (task) => task.state === 'DONE',
  failed: (task) => task.state === 'FAILED',
  cancelled: (task) => task.state === 'CANCELLED',
};
const CHOICES = {
  all: 'All',
  open: 'Open',
  waiting: 'Waiting',
  confirm: 'To confirm',
  done: 'Done',
  failed: 'Failed',
  cancelled: 'Cancelled',
};

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function tasksView(team, choose) {
  const search = filter({
    hint: 'Search by kind, place, robot, person, label or number',
    choices: CHOICES,
    first: 'all',
    change: list,
  });

  /** The loads that each task has moved. @type {Map<string, string[]>} */
  let moved = new Map();

  /** @param {string} id @param {Task} task */
  function loadsOf(id, task) {
    return task.delivery ? [...new Set([...task.delivery.loads, ...(moved.get(id) ?? [])])].join(', ') : '';
  }

  const rows = new Rows({
    label: 'Tasks',
    height: 46,
    kind: 'task-row',
    make() {
      const parts = {
        sign: icon(),
        id: element('span.quiet'),
        kind: element('b'),
        step: element('span'),
        labels: element('span.labels'),
        stops: element('span.quiet'),
        share: element('i'),
        crew: element('span'),
        age: element('span.number'),
        outlook: element('span.outlook'),
        giver: element('span.giver', { title: 'Who gave the task' }),
      };
      const what = element('span', {}, parts.kind, parts.step, ' ', parts.labels, ' ', parts.stops);
      const bar = element('div.progress', { role: 'progressbar', 'aria-label': 'Progress' }, parts.share);
      return { ...parts, what, bar, children: [parts.sign, parts.id, what, parts.crew, parts.age, element('span.second', {}, parts.outlook, parts.giver), bar] };
    },
    fill(parts, id) {
      const task = team.now.tasks[id];
      if (!task) return;
      const crew = task.state === 'PENDING' ? [] : (task.crew ?? []);
      show(parts.sign, signOf(task));
      say(parts.id, short(id));
      const loads = loadsOf(id, task);
      say(parts.kind, loads ? `${loads}:` : plain(task.kind));
      const count = task.steps?.length ?? 0;
      const route = loads && ` ${task.delivery?.stops.map(place).join(' to ')}`;
      say(parts.step, route + (count ? ` ${Math.min((task.step ?? 0) + 1, count)}/${count}` : ''));
      // The time of an occurrence is for programs.
      say(parts.labels, (task.labels ?? []).filter((one) => !one.startsWith('occurrence=')).join(' '));
      const share = isOpen(task) ? progress(id, team.now) : 0;
      parts.bar.hidden = !share;
      if (parts.bar.ariaValueNow !== String(Math.round(100 * share))) {
        parts.bar.ariaValueNow = String(Math.round(100 * share));
        parts.share.style.transform = `scaleX(${share})`;
      }
      say(parts.stops, loads ? '' : stops(task));
      say(parts.crew, crew.length > 1 ? `${crew[0]} +${crew.length - 1}` : (crew[0] ?? ''));
      const robot = team.now.robots[crew[0]];
      dress(parts.crew, robot ? `robot-name squad-${colourOf(robot.squad)}` : '');
      say(parts.age, age(task, team.now.now));
      const [wait, end] = [waitsFor(id, team.now), expectedEnd(id, team.now)];
      const state = wait ? `waits for ${wait}` : stateOf(task);
      const last = end ? `should end ${end}` : task.state === 'FAILED' ? task.why : '';
      say(parts.outlook, [state, last].filter(Boolean).join(' · '));
      say(parts.giver, task.requester ?? '');
      if (parts.outlook.title !== state) parts.outlook.title = state;
      const title = `${id}: ${stateOf(task)}${share ? `, ${percent(share)}` : ''}${task.why ? `. ${task.why}` : ''}`;
      if (parts.what.title !== title) parts.what.title = title;
    },
    choose: (id) => choose({ kind: 'task', id }),
  });

  function list() {
    const { words, chosen } = search;
    const belongs = KINDS[chosen];
    /** @type {Record<string, number>} */
    const counts = { open: 0, waiting: 0, confirm: 0, done: 0, failed: 0, cancelled: 0 };
    const all = Object.keys(team.now.tasks);
    const tasks = all.map((id) => team.now.tasks[id]);
    for (const kind of Object.keys(counts)) counts[kind] = tasks.filter(KINDS[kind]).length;
    const ids = [];
    for (let place = 0; place < all.length; place++) {
      const id = all[place];
      const task = tasks[place];
      if (!belongs(task)) continue;
      if (words.length && !fits(words, `${id} ${task.kind} ${loadsOf(id, task)} ${stops(task)} ${task.crew ?? ''} ${task.labels ?? ''} ${task.requester ?? ''}`)) continue;
      ids.push(id);
    }
    search.count(counts);
    rows.list(ids.reverse(), nothing(words), true);
  }

  /** @param {string[]} words */
  function nothing(words) {
    if (words.length) return `No task fits “${words.join(' ')}”.`;
    if (search.chosen === 'all') return 'The team has had no task yet. New task, at the top, gives it one.';
    return 'None at the moment.';
  }

  return {
    name: 'tasks',
    title: 'Tasks',
    node: element('section.view', {}, search.node, rows.node),
    input: search.input,
    /** @param {string} kind */
    filterBy: (kind) => search.choose(kind),
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      if (!patch || patch.loads) moved = loadsByTask(team.now.loads ?? {});
      if (!patch || patch.tasks || patch.loads) list();
      else rows.refresh();
    },
    /** @param {import('../types.js').Choice | null} choice */
    mark: (choice) => rows.mark(choice?.kind === 'task' ? choice.id : ''),
  };
}

/** @param {Record<string, {name: string, history: import('../types.js').LoadEntry[]}>} loads */
function loadsByTask(loads) {
  /** @type {Map<string, string[]>} */
  const names = new Map();
  for (const { name, history } of Object.values(loads)) {
    if (name.startsWith('unnamed load')) continue;
    for (const { task_id } of history) names.set(task_id, [...(names.get(task_id) ?? []), name]);
  }
  return names;
}
