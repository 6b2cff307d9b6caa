// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Has the whole team pause, and go on. */

import { byId } from '../parts/elements.js';
import { choice, confirm } from './confirm.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('./steering.js').Steering} steering
 */
export function pause(team, steering) {
  const begin = byId('pause');
  const end = byId('resume');

  /** @param {string} kind @param {string} said */
  const ask = (kind, said) => steering.ask({ type: 'set_pause', pause: PAUSES.indexOf(kind) }, () => said);

  begin.addEventListener('click', async () => {
    const text = 'Nothing new is begun until you let the team go on. What robots are at, they end, or stop.';
    const night = 'Shut down before you switch the robots off: work then resumes when you switch them on.';
    const acts = { SHUTDOWN: 'Shut down', FINISHING: 'End work first', HOLDING: 'Stand still' };
    const answer = await choice('Pause the team?', `${text} ${night}`, acts);
    if (answer === 'SHUTDOWN') await steering.ask({ type: 'shut_down' }, () => 'The team shuts down.');
    if (answer === 'FINISHING') await ask(answer, 'The team is paused. Robots end what they are at.');
    if (answer === 'HOLDING') await ask(answer, 'The team is paused. Robots stand still.');
  });
  end.addEventListener('click', async () => {
    const text = 'Robots may move at once. See that nobody is near them.';
    if (await confirm('Let the team go on?', text, 'Let it go on')) await ask('NONE', 'The team goes on.');
  });
  team.listen((patch) => {
    if (patch && !patch.team && !patch.controls) return;
    const isPaused = (team.now.team.pause ?? 'NONE') !== 'NONE';
    begin.hidden = isPaused;
    end.hidden = !isPaused || Boolean(team.now.controls.is_evacuating);
  });
}

/** As the team numbers them. */
const PAUSES = ['NONE', 'FINISHING', 'HOLDING'];
