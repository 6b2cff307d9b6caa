// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** One robot: how it is, what it does, what keeps it from its best. */

import { chart, plot } from '../parts/chart.js';
import { element, icon, show } from '../parts/elements.js';
import { duration, idle, MODES, percent, plain, waitOf, work } from '../parts/words.js';
import { chargeOf, levelOf } from '../panel/robots.js';
import { confirm } from '../steer/confirm.js';
import { facts } from './facts.js';
import { halting } from './halting.js';
import { locateForm } from './locate.js';
import { taskQueue } from './queue.js';

/** @typedef {import('../live/team.js').Team} Team */
/** @typedef {import('../types.js').Robot} Robot */

const CHARGE_S = 10;
/** Fewer values make no trend. */
const TREND = 12;

/** For failures that do not end by themselves. */
const FAILURE_S = 20;

/**
 * @param {Team} team
 * @param {string} name
 * @param {import('../steer/steering.js').Steering} steering
 */
export function robotDetails(team, name, steering) {
  const sign = icon();
  const told = facts({
    mode: 'condition',
    doing: '+doing',
    waits: '+waits for',
    holdsUp: '+holds up',
    squad: 'squad',
    battery: 'battery',
    trend: '+battery lately',
    lasts: 'at this rate',
    speed: 'speed',
    has: '+can',
    lacks: 'cannot use',
  });
  const trend = chart('Battery over the last 15 minutes, or since the page is served');
  told.values.trend.append(trend);
  const progress = element('i');
  const track = element('div.progress', {}, progress);
  const reason = element('p');
  const choices = element('div.choices');
  const breaking = element('select', { 'aria-label': 'Break something in the simulator' });
  breaking.append(
    element('option', { value: '' }, 'Break something …'),
    ...Object.keys(team.now.failures).map((value) => element('option', { value }, plain(value))),
  );
  breaking.addEventListener('change', breakIt);
  const leave = element('button.button.grave', { type: 'button', onclick: letGo }, 'Have it leave …');
  const halts = halting(team, name, steering, 'robot');
  const home = element('button.button', { type: 'button', onclick: () => send(true) }, 'Send home');
  const back = element('button.button', { type: 'button', onclick: () => send(false) }, 'Call back');
  const getUp = element('button.button', { type: 'button', onclick: haveItGetUp }, 'Have it get up …');
  const charging = order('Charge now', { type: 'charge_now' }, 'finishes its task, and then charges');
  const inOrder = order('Work in order of arrival', { type: 'set_in_order', is_in_order: true }, 'does its tasks in the order of their arrival');
  const asPlanned = order('Work as planned', { type: 'set_in_order', is_in_order: false }, 'works as planned');
  const control = order('Take control', { type: 'take_control' }, 'stops for you. Drive it, and let it resume, under Help');
  if (!steering.mayNot) choices.append(...halts.buttons, getUp, control, charging, inOrder, asPlanned, home, back, leave, breaking);
  const queue = taskQueue(team, name, steering);
  const locating = locateForm(team, name, steering);

  /** @param {string} text @param {Record<string, any>} request @param {string} said */
  function order(text, request, said) {
    const onclick = () => steering.ask({ ...request, robot: name }, () => `${name} ${said}.`);
    return element('button.button', { type: 'button', onclick }, text);
  }

  async function haveItGetUp() {
    const text = "It moves at once, by its maker's routine. See that nobody is near it.";
    if (await confirm(`Have ${name} get up?`, text, 'Have it get up')) await steering.operate(name, 'get-up');
  }

  /** @param {boolean} is_home */
  async function send(is_home) {
    const said = is_home ? `${name} ends what it is at, and goes home.` : `${name} works again.`;
    await steering.ask({ type: 'set_home', robot: name, is_home }, () => said);
  }

  async function letGo() {
    const text = 'It ends what it is at, gives back the rest and leaves the team. Others can take its name.';
    if (!(await confirm(`Have ${name} leave the team?`, text, 'Have it leave'))) return;
    await steering.ask({ type: 'leave', robot: name }, () => `${name} leaves the team.`);
  }

  async function breakIt() {
    const failure = breaking.value;
    breaking.value = '';
    const { what, needs_duration } = team.now.failures[failure];
    const text = needs_duration ? `${what}, for ${FAILURE_S} s.` : `${what}.`;
    if (!(await confirm(`Do this to ${name}: ${plain(failure)}?`, text, 'Do it'))) return;
    await steering.inject({ robot: name, failure, duration_s: needs_duration ? FAILURE_S : 0 });
  }

  return {
    title: name,
    sign,
    node: element('div.body', {}, reason, track, told.node, queue.node, choices, locating),
    update() {
      const robot = team.now.robots[name];
      if (!robot) return false;
      show(sign, robot.mode);
      reason.textContent = robot.reason;
      reason.hidden = !robot.reason;
      reason.className = robot.mode;
      const isLost = robot.mode === 'lost';
      track.hidden = !robot.task || isLost;
      progress.style.transform = `scaleX(${robot.progress ?? 0})`;
      const charge = Object.values(team.now.charge[name] ?? {});
      plot(trend, charge);
      trend.setAttribute('class', `chart ${levelOf(robot.battery)}`);
      told.set({
        mode: MODES[robot.mode],
        doing: `${isLost ? 'last seen ' : ''}${work(robot, team.now.tasks) || idle(robot)}`,
        waits: team.now.controls.paused?.includes(name) ? 'an operator to resume it: it is paused' : isLost ? '' : waitOf(robot),
        holdsUp: heldUp(name, team.now).join(', '),
        battery: chargeOf(robot.battery),
        lasts: outlook(charge),
        squad: robot.squad,
        speed: robot.speed === undefined || robot.speed === 1 ? '' : percent(robot.speed),
        lacks: (robot.lacks ?? []).map(plain).join(', '),
        has: (robot.capabilities ?? []).map(plain).join(', '),
      });
      queue.update();
      halts.update(robot);
      getUp.hidden = !robot.has_fallen && !robot.reason?.includes('fallen');
      inOrder.hidden = Boolean(team.now.controls.in_order?.includes(name));
      asPlanned.hidden = !inOrder.hidden;
      control.hidden = isLost || !(robot.task in team.now.tasks) || Boolean(team.now.controls.help?.some((one) => one.robot === name));
      home.hidden = Boolean(robot.is_sent_home);
      back.hidden = !robot.is_sent_home;
      breaking.hidden = breaking.length < 2;
      return true;
    },
  };
}

/** @param {string} name @param {import('../types.js').Document} now */
function heldUp(name, { robots, vehicles }) {
  return Object.entries({ ...robots, ...vehicles }).flatMap(([other, one]) => (one.waits_for === name ? [other] : []));
}

/**
 * How long the battery lasts if all goes on as it did lately.
 *
 * @param {number[]} charge
 */
function outlook(charge) {
  if (charge.length < TREND) return '';
  const recent = charge.slice(-TREND * 3);
  const rate = (recent[recent.length - 1] - recent[0]) / ((recent.length - 1) * CHARGE_S);
  if (Math.abs(rate) < 1e-6) return '';
  const left = rate < 0 ? recent[recent.length - 1] / -rate : (1 - recent[recent.length - 1]) / rate;
  return `${rate < 0 ? 'empty' : 'full'} in ${duration(left)}`;
}
