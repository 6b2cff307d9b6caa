// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The banners across the page, and the tab's title. The server words all but that of its own loss. */

import { needsSomebody } from './panel/robots.js';
import { byId, element, icon, say } from './parts/elements.js';
import { clock, duration } from './parts/words.js';
import { alarm } from './sound.js';

/** @typedef {import('./types.js').Banner} Banner */

/** Each kind has a shape of its own. The most urgent comes first. */
const SIGNS = { connection: 'lost', stop: 'ERROR', fall: 'fallen', evacuation: 'exit', silence: 'lost', majority: 'WARNING', pause: 'holding' };
/** The buttons that end a state. */
const WAYS_BACK = { stop: 'go-on', evacuation: 'end-evacuation', pause: 'resume' };

/** @type {Banner} */
const LOST = {
  kind: 'connection',
  title: 'NOT CONNECTED',
  headline: 'The page has lost its server.',
  text: 'This is the last that it heard. A stop from here may not arrive.',
  way_back: "It tries again by itself. Check the network, or open another robot's page.",
  by: '',
  robots: [],
};

/**
 * @param {import('./live/team.js').Team} team
 * @param {(choice: import('./types.js').Choice) => void} choose
 */
export function banners(team, choose) {
  const room = byId('notice');
  const sound = alarm(byId('sound'));
  const all = Object.entries(SIGNS).map(([kind, sign]) => banner(kind, sign, choose));
  room.append(...all.map((one) => one.node));
  /** [s] by the browser's clock; 0 while there is a connection. */
  let lostAt = 0;

  function show() {
    const { now } = team;
    const shown = [...(lostAt ? [{ ...LOST, since: lostAt }] : []), ...now.banners];
    room.hidden = !shown.length;
    for (const one of all) one.show(shown.find(({ kind }) => kind === one.kind), lostAt || !now.team.name ? 0 : now.now);
    sound(shown.map(({ title }) => title));
    const asking = new Set((now.controls.help ?? []).map((one) => one.robot));
    const bodies = Object.entries({ ...now.robots, ...now.vehicles });
    const trouble = bodies.filter(([name, one]) => asking.has(name) || needsSomebody(one)).length;
    const title = [...shown.map((one) => one.title), `${trouble ? `(${trouble}) ` : ''}${now.team.name ?? 'muster'}`].join(' · ');
    if (document.title !== title) document.title = title;
  }

  team.listen(show);
  return {
    /** @param {boolean} isLive whether there is a connection to the server */
    connection(isLive) {
      if (isLive === !lostAt) return;
      lostAt = isLive ? 0 : Date.now() / 1000;
      show();
    },
  };
}

/**
 * One banner. It stays in the page, so that its button does not change under a finger.
 *
 * @param {string} kind
 * @param {string} sign
 * @param {(choice: import('./types.js').Choice) => void} choose
 */
function banner(kind, sign, choose) {
  const [headline, text, wayBack, origin] = [element('b'), element('span'), element('span'), element('span.origin')];
  /** @type {string[]} */
  let robots = [];
  let turn = 0;
  const onclick = () => choose({ kind: 'robot', id: robots[turn++ % robots.length] });
  const select = element('button.button', { type: 'button', onclick });
  const ending = WAYS_BACK[/** @type {'stop'} */ (kind)];
  const node = element(
    'div.banner',
    { 'data-kind': kind, hidden: true, tabindex: 0 },
    icon(sign),
    element('p', { role: 'alert' }, headline, ' ', text),
    element('p.way-back', {}, origin, ' ', wayBack),
    element('div.choices', {}, select, ...(ending ? [byId(ending)] : [])),
  );
  return {
    kind,
    node,
    /** @param {Banner | undefined} told @param {number} now [s] team time; 0 if it is not known */
    show(told, now) {
      node.hidden = !told;
      if (!told) return;
      say(headline, told.headline);
      say(text, told.text);
      say(wayBack, told.way_back);
      say(origin, originOf(told, now) + (told.as_of === undefined ? '' : ` As last heard at ${clock(told.as_of)}.`));
      node.classList.toggle('stale', told.as_of !== undefined);
      node.classList.toggle('unconfirmed', Boolean(told.unconfirmed?.length));
      robots = { stop: told.unconfirmed, fall: told.robots, pause: told.robots }[kind] ?? [];
      select.hidden = !robots.length;
      if (robots.length) say(select, `Show ${robots[turn % robots.length]}`);
    },
  };
}

/** @param {Banner} banner @param {number} now */
function originOf({ by, since }, now) {
  if (since === undefined) return by ? `By ${by}.` : '';
  const age = now ? ` (${duration(now - since)})` : '';
  return `${by ? `By ${by}, since` : 'Since'} ${clock(since)}${age}.`;
}
