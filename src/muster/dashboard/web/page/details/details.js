// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** What is chosen, below the lists: kept up to date, and put away with Escape. */

import { composer } from '../compose/composer.js';
import { jobStarter } from '../compose/jobs.js';
import { byId, element, icon, say } from '../parts/elements.js';
import { closureDetails } from './closures.js';
import { laneDetails } from './lane.js';
import { placeDetails } from './place.js';
import { robotDetails } from './robot.js';
import { squadDetails } from './squad.js';
import { taskDetails } from './task.js';
import { vehicleDetails } from './vehicle.js';

/** @typedef {import('../types.js').Choice} Choice */

/**
 * @typedef {object} Detail
 * @property {string} title
 * @property {SVGElement} sign
 * @property {HTMLElement} node
 * @property {() => boolean} update false when what it is about is gone
 * @property {() => void} [focus]
 * @property {() => void} [close]
 */

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('../steer/steering.js').Steering} steering
 * @param {import('../map/map.js').TeamMap} map
 * @param {(choice: Choice | null) => void} choose
 */
export function details(team, steering, map, choose) {
  const room = byId('details');
  const title = element('h2');
  /** @type {Detail | null} */
  let open = null;

  /** Every other choice is a form for work. @type {Partial<Record<Choice['kind'], (id: string) => Detail>>} */
  const KINDS = {
    robot: (id) => (Object.hasOwn(team.now.vehicles, id) ? vehicleDetails : robotDetails)(team, id, steering),
    task: (id) => taskDetails(team, id, steering, choose),
    squad: (id) => squadDetails(team, id, steering),
    place: (id) => placeDetails(team, id, steering, choose),
    lane: (id) => laneDetails(team, id, steering),
    closures: () => closureDetails(team, map, choose),
    job: (id) => jobStarter(team, id, steering, map, choose),
  };

  function update() {
    if (!open) return;
    // A task that was just accepted is in the list a moment later.
    open.update();
    say(title, open.title);
    title.title = open.title;
  }

  /** A double click asks once. Its second half must not press the button that has taken the place of the first. */
  function dropSecondClick(/** @type {MouseEvent} */ event) {
    if (event.detail < 2 || !(/** @type {Element} */ (event.target).closest('.choices button'))) return;
    event.preventDefault();
    event.stopPropagation();
  }

  team.listen(update);
  room.addEventListener('click', dropSecondClick, true);

  return {
    /** @param {Choice | null} choice */
    show(choice) {
      open?.close?.();
      open = choice && (KINDS[choice.kind]?.(choice.id) ?? composer(team, choice, steering, map, choose));
      room.hidden = !open;
      if (!open) return;
      const away = element(
        'button.tool.bare',
        { type: 'button', 'aria-label': 'Close', title: 'Close (Esc)', onclick: () => choose(null) },
        icon('close'),
      );
      room.replaceChildren(element('header', {}, open.sign, title, away), open.node);
      room.scrollTop = 0;
      update();
      open.focus?.();
    },
  };
}
