// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** One vehicle: how it is, what it has been released, and who speaks for it. */

import { element, icon, say, show } from '../parts/elements.js';
import { idle, MODES, work } from '../parts/words.js';
import { chargeOf } from '../panel/robots.js';
import { facts } from './facts.js';
import { halting } from './halting.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {string} name
 * @param {import('../steer/steering.js').Steering} steering
 */
export function vehicleDetails(team, name, steering) {
  const sign = icon();
  const told = facts({
    mode: 'condition',
    doing: '+doing',
    control: '+commanded by',
    battery: 'battery',
    base: 'base',
    horizon: 'horizon',
    speaker: 'speaker',
    errors: '+errors',
  });
  const reason = element('p');
  const halts = halting(team, name, steering, 'vehicle');
  const mayAct = !steering.mayNot && !team.now.vehicles[name].is_watched;

  return {
    title: name,
    sign,
    node: element('div.body', {}, reason, told.node, element('div.choices', {}, ...(mayAct ? halts.buttons : []))),
    update() {
      const vehicle = team.now.vehicles[name];
      if (!vehicle) return false;
      show(sign, vehicle.mode);
      say(reason, vehicle.reason);
      reason.hidden = !vehicle.reason;
      reason.className = vehicle.mode;
      told.set({
        mode: MODES[vehicle.mode],
        doing: `${vehicle.mode === 'lost' ? 'last seen ' : ''}${work(vehicle, team.now.tasks) || idle(vehicle)}`,
        control: vehicle.is_watched ? 'another system; the team only watches it' : 'the team',
        battery: chargeOf(vehicle.battery),
        base: nodes(vehicle.base.length),
        horizon: nodes(vehicle.horizon.length),
        speaker: vehicle.speaker,
        errors: vehicle.errors.join('; '),
      });
      halts.update(vehicle);
      return true;
    },
  };
}

/** @param {number} count */
function nodes(count) {
  return count ? `${count} node${count === 1 ? '' : 's'}` : '';
}
