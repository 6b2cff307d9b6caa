// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Stops all robots at one press. Only letting them go on asks twice: that is when somebody gets hurt. */

import { byId } from '../parts/elements.js';
import { confirm } from './confirm.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('./steering.js').Steering} steering
 */
export function emergency(team, steering) {
  const goOn = byId('go-on');
  byId('stop-all').addEventListener('click', () => steering.stop(true));
  goOn.addEventListener('click', async () => {
    const text = 'They may move at once. See that nobody is near them. Robots that were stopped by name stay stopped.';
    if (await confirm('Let all robots go on?', text, 'Let them go on')) await steering.stop(false);
  });
  team.listen((patch) => {
    if (patch && !patch.banners) return;
    goOn.hidden = !team.now.banners.some(({ kind }) => kind === 'stop');
  });
}
