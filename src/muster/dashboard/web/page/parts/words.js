// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Numbers and states in words, the same everywhere. */

/** @typedef {import('../types.js').Stop} Stop */
/** @typedef {import('../types.js').Task} Task */
/** @typedef {import('../types.js').Robot} Robot */
/** @typedef {import('../types.js').Document} Document */

/** Times of the team's clock from here on are times of day; below, seconds of a simulation. */
export const WALL_TIME_S = 1e8;

/**
 * A moment as the value of a `datetime-local` input; empty if there is none.
 *
 * @param {string | number} [moment]
 * @param {number} [length] 19 includes the seconds
 */
export function localTime(moment = '', length = 16) {
  const at = new Date(moment);
  if (Number.isNaN(+at)) return '';
  return new Date(+at - at.getTimezoneOffset() * 60_000).toISOString().slice(0, length);
}

/** @param {number} seconds */
export function duration(seconds) {
  const s = Math.max(Math.round(seconds), 0);
  if (s < 100) return `${s} s`;
  const minutes = Math.round(s / 60);
  if (minutes < 100) return `${minutes} min`;
  return `${Math.floor(minutes / 60)} h ${String(minutes % 60).padStart(2, '0')}`;
}

/** @param {number} at */
export function clock(at) {
  if (at > WALL_TIME_S) return new Date(at * 1000).toLocaleTimeString('en-GB');
  const minutes = Math.floor(at / 60);
  const hours = Math.floor(minutes / 60);
  const two = (/** @type {number} */ number) => String(number).padStart(2, '0');
  const seconds = two(Math.floor(at % 60));
  return hours ? `${hours}:${two(minutes % 60)}:${seconds}` : `${minutes}:${seconds}`;
}

/** @param {number} share */
export function percent(share) {
  return `${Math.round(share * 100)}%`;
}

/** @param {string} name `task_awarded` as people write it */
export function plain(name) {
  return name.replaceAll('_', ' ').toLowerCase();
}

/** @param {string} id `task_0012` without what all have in common */
export function short(id) {
  return id.replace(/^task_/, '');
}

/** @param {Stop} stop */
export function place(stop) {
  if (typeof stop === 'string') return stop;
  return `${stop[0].toFixed(1)}, ${stop[1].toFixed(1)}${stop[2] ? `@${stop[2]}` : ''}`;
}

/** @param {{stops: Stop[]}} task */
export function stops(task) {
  return task.stops.map(place).join(' → ');
}

/** @param {Task} task */
export function isOpen(task) {
  return task.state === 'PENDING' || task.state === 'AWARDED' || task.state === 'EXECUTING';
}

/** @type {Record<import('../types.js').State, string>} */
export const STATES = {
  PENDING: 'waits for a robot',
  AWARDED: 'next in line',
  EXECUTING: 'under way',
  DONE: 'done',
  FAILED: 'failed',
  CANCELLED: 'cancelled',
};

/** @param {Task} task */
export function stateOf(task) {
  if (task.is_interrupted) return 'interrupted';
  return task.awaits_confirmation ? 'waits for a confirmation' : STATES[task.state];
}

/**
 * How far a task is, from 0 to 1: by its robot's word, or else by its steps.
 *
 * @param {string} id
 * @param {Document} now
 */
export function progress(id, { tasks, robots }) {
  const task = tasks[id];
  const robot = robots[task.crew?.[0] ?? ''];
  const own = task.state === 'EXECUTING' && robot?.task === id ? (robot.progress ?? 0) : 0;
  return task.steps ? Math.max((task.step ?? 0) / task.steps.length, own) : own;
}

/**
 * How long a task has been waiting, or how long its robots were or have been at it.
 *
 * @param {Task} task
 * @param {number} now
 */
export function age(task, now) {
  const begin = task.started ?? task.submitted;
  return duration((task.ended ?? now) - begin);
}

/**
 * What an operator wants to know of a robot in one line.
 *
 * @param {string} name of a robot or vehicle
 * @param {Document} team
 */
export function doing(name, team) {
  const robot = team.robots[name] ?? team.vehicles[name];
  if (robot.mode === 'lost') return robot.lost_s === undefined ? robot.reason : `not heard for ${duration(robot.lost_s)}`;
  const isOut = robot.mode === 'unfit' || robot.mode === 'holding';
  const what = isOut ? robot.reason : work(robot, team.tasks) || robot.reason;
  if (team.controls.paused?.includes(name)) return what ? `paused · ${what}` : 'paused';
  const wait = waitOf(robot);
  if (!wait || isOut) return what || idle(robot);
  const isTold = what.includes(robot.wait?.words ?? '');
  return isTold ? what + wait.slice(robot.wait?.words.length) : [`waits for ${wait}`, what].filter(Boolean).join(' · ');
}

/** What a robot waits for, with the robot behind that; empty if it does not wait. @param {Robot} robot */
export function waitOf({ wait, waits_for }) {
  if (!wait) return '';
  return waits_for && waits_for !== wait.by ? `${wait.words} (behind ${waits_for})` : wait.words;
}

/** @param {Robot} robot that is at nothing */
export function idle(robot) {
  return robot.is_sent_home ? 'sent home' : 'idle';
}

/**
 * What a robot is at, whatever else there is to say of it.
 *
 * @param {Robot} robot
 * @param {Document['tasks']} tasks
 */
export function work(robot, tasks) {
  if (robot.activity) return robot.activity;
  const task = tasks[robot.task];
  return task ? `${plain(task.kind)} ${stops(task)}` : '';
}

/** @type {Record<import('../types.js').Mode, string>} */
/** A time with its date, if the clock is not that of a simulation. @param {number} at */
export function dated(at) {
  const date = new Date(at * 1000).toLocaleDateString('en-GB', { day: 'numeric', month: 'short' });
  return at > WALL_TIME_S ? `${date} ${clock(at)}` : clock(at);
}

/** @type {Record<string, string>} */
export const HELP_CAUSES = { asked: 'asks for help', stuck: 'is stuck', fallen: 'has fallen', out_of_retries: 'is out of retries', taken_over: 'is taken over' };

export const MODES = {
  well: 'well',
  limited: 'limited',
  holding: 'holds',
  unfit: 'unfit',
  lost: 'lost',
};
