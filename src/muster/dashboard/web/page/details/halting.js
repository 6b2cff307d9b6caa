// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The buttons that stop or pause one robot or vehicle, let it go on, and free its floor once it is lost. */

import { element } from '../parts/elements.js';
import { confirm } from '../steer/confirm.js';
import { clearFloorButton } from '../steer/remedy.js';

const WARNING = 'It may move at once. See that nobody is near it.';

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} name
 * @param {import('../steer/steering.js').Steering} steering
 * @param {'robot' | 'vehicle'} noun
 */
export function halting(team, name, steering, noun) {
  const stop = element('button.button.grave', { type: 'button', onclick: () => steering.stop(true, [name]) }, 'Stop');
  const goOn = element('button.button', { type: 'button', onclick: letGoOn }, 'Let it go on …');
  const pause = element('button.button', { type: 'button', onclick: () => setPaused(true) }, `Pause ${noun}`);
  const resume = element('button.button', { type: 'button', onclick: () => setPaused(false) }, `Resume ${noun} …`);
  const clear = clearFloorButton(steering, name);

  /** @param {boolean} is_paused */
  async function setPaused(is_paused) {
    if (!is_paused && !(await confirm(`Resume ${name}?`, WARNING, 'Resume'))) return;
    const said = is_paused ? `${name} stands, and keeps its tasks.` : `${name} goes on.`;
    await steering.ask({ type: 'pause_robot', robot: name, is_paused }, () => said);
  }

  async function letGoOn() {
    if (await confirm(`Let ${name} go on?`, WARNING, 'Let it go on')) await steering.stop(false, [name]);
  }

  return {
    buttons: [clear, stop, goOn, pause, resume],
    /** @param {import('../types.js').Robot} robot */
    update(robot) {
      clear.hidden = robot.mode !== 'lost';
      stop.hidden = Boolean(robot.is_stopped);
      goOn.hidden = !robot.is_stopped;
      pause.hidden = Boolean(team.now.controls.paused?.includes(name));
      resume.hidden = !pause.hidden;
    },
  };
}
