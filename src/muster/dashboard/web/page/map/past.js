// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** How the robots were during the last minutes: a picture a second, and a slider that goes through them. */

import { byId, element, say } from '../parts/elements.js';
import { duration } from '../parts/words.js';

/** @typedef {import('../types.js').Robot} Robot */
/** @typedef {{at: number, robots: Record<string, Robot>, traffic: import('../types.js').Traffic, parcels: Record<string, import('../types.js').Parcel>}} Picture */

const PERIOD_S = 1;
const MOST_PICTURES = 900;
/** Of all pictures together: what they take stays in the order of 20 MB. */
const MOST_ROBOTS = 60000;

/**
 * @param {import('../live/team.js').Team} team
 * @param {(picture: Picture | null) => void} look called with what to show; null is the present
 */
export function past(team, look) {
  /** @type {Picture[]} */
  let pictures = [];
  /** Of the team that they show. */
  let name = '';
  const slider = element('input', {
    type: 'range',
    min: 0,
    max: 0,
    value: 0,
    'aria-label': 'Look back, in seconds',
  });
  const text = element('span');
  const back = element('button.button', { type: 'button', hidden: true }, 'Back to now');
  const room = byId('past');
  room.append(slider, text, back);

  slider.addEventListener('input', show);
  back.addEventListener('click', () => {
    slider.value = slider.max;
    show();
  });

  function show() {
    const index = Number(slider.value);
    const isPast = index < Number(slider.max);
    const picture = isPast ? pictures[index] : null;
    room.classList.toggle('looking-back', isPast);
    back.hidden = !isPast;
    say(text, picture ? `as it was ${duration(team.now.now - picture.at)} ago` : 'now');
    look(picture);
  }

  team.listen((patch) => {
    const { now, robots } = team.now;
    // A server that has just begun has not found the team yet.
    if (!Object.keys(robots).length) return;
    const last = pictures.at(-1);
    const isOther = !patch && team.now.team.name !== name;
    // A team that begins anew begins its clock anew.
    if (isOther || (last && now < last.at)) pictures = [];
    if (pictures.length && now - pictures[pictures.length - 1].at < PERIOD_S) return;
    name = team.now.team.name ?? '';
    const isPast = slider.value !== slider.max;
    // Rows are changed in place, what they hold is replaced: a flat copy stays as it is.
    const copies = Object.entries(robots).map(([name, robot]) => [name, { ...robot }]);
    const parcels = Object.fromEntries(Object.entries(team.now.parcels).map(([key, one]) => [key, { ...one }]));
    pictures.push({ at: now, robots: Object.fromEntries(copies), parcels, traffic: { ...team.now.traffic } });
    const most = Math.min(MOST_PICTURES, Math.floor(MOST_ROBOTS / Math.max(copies.length + Object.keys(parcels).length, 1)));
    const dropped = Math.max(pictures.length - most, 0);
    pictures.splice(0, dropped);
    slider.max = String(pictures.length - 1);
    slider.disabled = pictures.length < 2;
    // Who looks back goes on looking at the same moment.
    slider.value = isPast && pictures.length > 1 ? String(Number(slider.value) - dropped) : slider.max;
    show();
  });
}
