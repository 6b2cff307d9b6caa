// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** One request for help in the inbox: why the robot asks, what it sees, and what a person can do. */

import { element, say } from '../parts/elements.js';
import { duration, HELP_CAUSES, plain, stops } from '../parts/words.js';
import { confirm } from '../steer/confirm.js';
import { camera } from './camera.js';
import { drivingPad } from './pad.js';

/** @typedef {import('../types.js').HelpRequest} HelpRequest */

/**
 * @param {import('../live/team.js').Team} team
 * @param {HelpRequest} first the request as it came; its id, robot and task do not change
 * @param {import('../steer/steering.js').Steering} steering
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function requestCard(team, { id, robot, task_id, cause, step }, steering, choose) {
  const [waited, work, reason, who] = [element('span.quiet'), element('p.quiet'), element('p'), element('p', { role: 'status' })];
  const [picture, pad] = [camera(robot), drivingPad(robot)];
  let helper = '';
  let wantsPad = false;

  /** @param {string} text @param {string} action @param {string} said @param {() => string} [warning] */
  function button(text, action, said, warning, look = '') {
    const node = element(`button.button${look}`, { type: 'button' }, warning ? `${text} …` : text);
    node.addEventListener('click', async (/** @type {MouseEvent} */ event) => {
      // The second half of a double click could hit the button that takes this one's place.
      if (event.detail > 1) return;
      pad.letGo();
      if (warning && !(await confirm(`${text}: ${robot}${task_id ? `, ${task_id}` : ''}?`, warning(), text))) return;
      wantsPad = action.startsWith('take');
      await steering.ask({ type: 'answer_help', robot, action, help_id: id }, () => said);
    });
    return node;
  }

  const take = button('Take and drive', 'take', `You help ${robot}.`, undefined, '.primary');
  const takeOver = button('Take over', 'take_over', `You help ${robot}.`, () => `${helper} can no longer drive or answer.`);
  const release = button('Release', 'release', `Anybody can help ${robot} again.`);
  const answers = [
    cause === 'taken_over' ? button('Let it resume', 'retry', `${robot} resumes.`) : button('Retry', 'retry', `${robot} tries again.`),
    ...(step ? [button('Skip the step', 'skip', `${robot} goes on without step ${step}.`)] : []),
  ];
  if (task_id) {
    answers.push(
      button('Mark done', 'done', `${task_id} is done.`, () => 'The whole task counts as done, and tasks that wait for it can start.'),
      button('Give up', 'give_up', `${task_id} has failed.`, () => 'The task fails, and is not tried again.', '.grave'),
    );
  }
  const choices = element('div.choices', {}, take, takeOver, ...answers, release);
  const show = element('button.chip', { type: 'button', onclick: () => choose({ kind: 'robot', id: robot }) }, 'Show on the map');
  const header = element('header', {}, element('h2', {}, `${robot} ${HELP_CAUSES[cause] ?? plain(cause)}`), waited, show);
  const node = element('li.request', {}, header, reason, work, picture.node, who, pad.node, choices);

  return {
    node,
    letGo: pad.letGo,
    refresh: () => picture.refresh(pad.node.hidden ? 1000 : 200),
    /** @param {HelpRequest} request */
    update(request) {
      helper = request.helper;
      const isMine = helper !== '' && helper === steering.who && !steering.mayNot;
      const isTaken = helper !== '' && !isMine;
      const task = team.now.tasks[task_id];
      const doing = step ? task?.steps?.[step - 1] : task;
      say(waited, `for ${duration(Math.max(team.now.now - request.asked_at, 0))}`);
      say(reason, request.reason);
      say(work, `${task_id}${step ? `, step ${step}` : ''}${doing ? `: ${plain(doing.kind)} ${stops(doing)}` : ''}`);
      say(who, helper ? `${isMine ? 'You have' : `${helper} has`} taken this request.` : 'Nobody has taken this request.');
      choices.hidden = Boolean(steering.mayNot);
      take.hidden = helper !== '';
      takeOver.hidden = !isTaken;
      release.hidden = pad.node.hidden = !isMine;
      for (const answer of answers) answer.hidden = isTaken;
      if (!isMine) pad.letGo();
      if (isMine && wantsPad) {
        wantsPad = false;
        pad.focus();
        node.scrollIntoView({ block: 'nearest' });
        pad.node.scrollIntoView({ block: 'nearest' });
      }
    },
  };
}
