// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Why a task waits and when it should end, in a few words. */

import { clock, dated, duration, isOpen, short, waitOf } from './words.js';

/** @typedef {import('../types.js').Document} Document */

/** More lanes or tasks than this are counted, not named. */
const NAMED = 2;
/** Kinds of wait for which the page has shorter words, and newer facts, than the leader. */
const WORDED_HERE = ['robot', 'queue', 'start_time', 'predecessor', 'pause', 'evacuation', 'resumption'];
/** A time that is further away is shown with its date. */
const DATED_S = 12 * 3600;

/**
 * What a task waits for; empty if it does not wait.
 *
 * @param {string} id
 * @param {Document} team
 */
export function waitsFor(id, { now, tasks, robots, vehicles, team, closed, cut_off, controls, waits }) {
  const task = tasks[id];
  if (!isOpen(task)) return '';
  if (task.is_interrupted) return 'an operator to resume it';
  if (task.awaits_confirmation) return 'a confirmation';
  const name = task.state === 'PENDING' ? (task.for_robot ?? '') : (task.crew?.[0] ?? '');
  const robot = robots[name] ?? vehicles[name];
  if (robot?.mode === 'lost') return `${name}, which is not heard`;
  if (controls.is_evacuating) return 'the end of the evacuation';
  const request = controls.help?.find((one) => one.task_id === id);
  if (request) return `help from ${request.helper || 'a person'}: ${request.reason}`;
  const crew = task.state === 'PENDING' ? [name] : (task.crew ?? []);
  const paused = crew.find((one) => controls.paused?.includes(one));
  if (paused) return `${paused}, which is paused`;
  if (robot?.task === id && task.state !== 'PENDING') return waitOf(robot);
  if (task.state === 'EXECUTING') return '';
  if (task.earliest && task.earliest > now) return `its start time, ${moment(task.earliest, now)}`;
  if (cut_off[id]) {
    const lanes = Object.values(closed).map((ends) => ends.join(' – '));
    return `a closed lane: ${some(lanes, 'are closed')}`;
  }
  const before = (task.after ?? []).filter((one) => tasks[one] && tasks[one].state !== 'DONE');
  if (before.length) return `earlier tasks: ${some(before.map(short), 'are open')}`;
  const sequence = controls.sequences?.[name] ?? [];
  const previous = sequence[sequence.indexOf(id) - 1];
  if (previous) return `its turn: it is ordered after ${short(previous)}`;
  if (team.pause && team.pause !== 'NONE') return 'the team to resume';
  const told = (waits[id] ?? []).filter((one) => !WORDED_HERE.includes(one.kind));
  if (told.length) return told.map((one) => one.words).join('; for ');
  if (!robot) return Object.values(robots).some(canWork) ? 'a robot' : 'a robot: none can work';
  if (task.state === 'PENDING') return canWork(robot) ? name : `${name}: ${robot.reason || 'it was sent home'}`;
  const isAtTask = robot.task in tasks;
  const ahead = Math.max((robot.queue ?? []).indexOf(id), 0) + Number(isAtTask);
  if (ahead) return `its turn: ${ahead} ahead of it on ${name}`;
  if (robot.task?.startsWith('charge@')) return `${name} to charge`;
  if (robot.wait && robot.wait.kind !== 'partner') return waitOf(robot);
  return (task.crew ?? []).length > 1 ? 'its robots to gather' : `${name} to start`;
}

/**
 * When a task should end; empty if nobody can say.
 *
 * @param {string} id
 * @param {Document} team
 */
export function expectedEnd(id, { now, ends, tasks, robots, sight, controls }) {
  const end = ends[id];
  const isUnheard = (tasks[id].crew ?? []).some((name) => robots[name]?.mode === 'lost');
  const isHeldUp = controls.is_evacuating || tasks[id].crew?.some((name) => controls.paused?.includes(name));
  const needsHelp = controls.help?.some((one) => tasks[id].crew?.includes(one.robot));
  if (!end || isUnheard || isHeldUp || needsHelp || sight.state === 'silent') return '';
  return end > now + 1 ? `in ${duration(end - now)}` : 'any moment';
}

/** @param {number} at @param {number} now */
export function moment(at, now) {
  return at - now > DATED_S ? dated(at) : clock(at);
}

/** @param {import('../types.js').Robot} robot */
function canWork(robot) {
  return robot.x !== undefined && !robot.is_sent_home && (robot.mode === 'well' || robot.mode === 'limited');
}

/** @param {string[]} names @param {string} many */
function some(names, many) {
  return names.length > NAMED ? `${names.length} ${many}` : names.join(', ');
}
