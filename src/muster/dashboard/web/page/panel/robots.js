// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** How each robot and vehicle is, and what it is at. Those that need somebody are one click away. */

import { chart, plot } from '../parts/chart.js';
import { dress, element, icon, say, show } from '../parts/elements.js';
import { filter, fits } from '../parts/filter.js';
import { Rows } from '../parts/rows.js';
import { colourOf } from '../parts/squads.js';
import { doing, percent } from '../parts/words.js';

/** @typedef {import('../types.js').Robot} Robot */

export const LOW = 0.3;
export const EMPTY = 0.15;

/** @param {number | undefined} battery */
export function chargeOf(battery) {
  return typeof battery === 'number' ? percent(battery) : 'unknown';
}

/** @param {number | undefined} battery @returns {string} class for its colour */
export function levelOf(battery) {
  if (typeof battery !== 'number') return 'quiet';
  if (battery < EMPTY) return 'bad';
  return battery < LOW ? 'warn' : 'quiet';
}

/** @param {Robot} robot */
export function needsSomebody(robot) {
  return robot.mode !== 'well' || levelOf(robot.battery) === 'bad';
}

/** What precedes the text of a vehicle's row. @param {Robot | import('../types.js').Vehicle} robot */
function sortOf(robot) {
  if (!('is_watched' in robot)) return '';
  return robot.is_watched ? 'watched vehicle: ' : 'vehicle: ';
}

/** @type {Record<string, (robot: Robot) => boolean>} */
const KINDS = {
  all: () => true,
  trouble: needsSomebody,
  busy: (robot) => Boolean(robot.task) && robot.mode !== 'lost',
  idle: (robot) => !robot.task && robot.mode !== 'lost' && robot.mode !== 'unfit',
};
const CHOICES = { all: 'All', trouble: 'In trouble', busy: 'At work', idle: 'Idle' };

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function robotsView(team, choose) {
  const search = filter({
    hint: 'Search by name, squad, level or what it does',
    choices: CHOICES,
    first: 'all',
    change: list,
  });

  const rows = new Rows({
    label: 'Robots',
    height: 35,
    kind: 'robot-row',
    make() {
      const parts = {
        sign: icon(),
        name: element('b'),
        doing: element('span'),
        chart: chart(),
        battery: element('span.number'),
      };
      return {
        ...parts,
        children: [parts.sign, parts.name, parts.doing, element('span', {}, parts.chart), parts.battery],
      };
    },
    fill(parts, name) {
      const robot = team.now.robots[name] ?? team.now.vehicles[name];
      if (!robot) return;
      show(parts.sign, robot.mode);
      say(parts.name, name);
      dress(parts.name, 'is_watched' in robot ? '' : `robot-name squad-${colourOf(robot.squad)}`);
      const storey = (team.now.floor.levels ?? []).length > 1 && robot.level;
      const text = `${sortOf(robot)}${storey ? `${storey}: ` : ''}${doing(name, team.now)}`;
      say(parts.doing, text);
      parts.doing.title = robot.reason || text;
      const isWell = robot.mode === 'well' || robot.mode === 'limited';
      dress(parts.doing, isWell ? (robot.task ? '' : 'quiet') : robot.mode);
      const level = levelOf(robot.battery);
      parts.chart.setAttribute('class', `chart ${level}`);
      plot(parts.chart, Object.values(team.now.charge[name] ?? {}));
      say(parts.battery, chargeOf(robot.battery));
      dress(parts.battery, `number ${level}`);
    },
    choose: (id) => choose({ kind: 'robot', id }),
  });

  function list() {
    const { words, chosen } = search;
    const belongs = KINDS[chosen];
    /** @type {Record<string, number>} */
    const counts = { trouble: 0, busy: 0, idle: 0 };
    const names = [];
    for (const [name, robot] of Object.entries({ ...team.now.robots, ...team.now.vehicles })) {
      for (const kind of Object.keys(counts)) if (KINDS[kind](robot)) counts[kind]++;
      if (!belongs(robot)) continue;
      if (words.length && !fits(words, `${name} ${robot.squad} ${sortOf(robot)} ${robot.level ?? ''} ${doing(name, team.now)}`)) continue;
      names.push(name);
    }
    // As people count: g1_2 before g1_10.
    names.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    search.count(counts);
    const nothing = chosen === 'trouble' && !words.length ? 'All robots are well.' : 'None at the moment.';
    rows.list(names, nothing);
  }

  return {
    name: 'robots',
    title: 'Robots',
    node: element('section.view', {}, search.node, rows.node),
    input: search.input,
    /** @param {string} kind */
    filterBy: (kind) => search.choose(kind),
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      if (!patch || patch.robots || patch.vehicles || patch.controls) list();
    },
    /** @param {import('../types.js').Choice | null} choice */
    mark: (choice) => rows.mark(choice?.kind === 'robot' ? choice.id : ''),
  };
}
