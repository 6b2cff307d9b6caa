// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Says whether the team can be seen, and what to do if there is none. */

import { byId, element, prose, say } from './parts/elements.js';
import { COLOURS, colourOf, learnSquads, squads } from './parts/squads.js';

/**
 * @param {import('./live/team.js').Team} team
 * @param {(choice: import('./types.js').Choice) => void} choose
 * @param {HTMLElement} offer what can be done without a team
 */
export function sight(team, choose, offer) {
  const nobody = byId('nobody');
  let isLive = false;
  let advice = '';

  function tellLink() {
    const { state } = team.now.sight;
    const words = { silent: 'No contact', leaderless: 'Partly known' }[/** @type {'silent'} */ (state)] ?? 'Live';
    say(byId('connection'), isLive ? words : 'Not connected');
  }

  function tell() {
    const { sight: seen } = team.now;
    document.body.dataset.sight = seen.state;
    if (document.body.dataset.link) tellLink();
    nobody.hidden = seen.state !== 'nobody';
    if (seen.state === 'nobody' && seen.advice !== advice) {
      advice = seen.advice ?? '';
      nobody.replaceChildren(...explain(advice), offer);
    }
  }

  team.listen((patch) => {
    if (!patch || patch.sight) tell();
    if ((!patch || patch.robots) && learnSquads(team.now.robots)) {
      // Where colours come up again they tell neighbours apart, but name nobody.
      const names = squads().length > 1 && squads().length <= COLOURS ? squads() : [];
      byId('legend').replaceChildren(
        ...names.map((name) => {
          const onclick = () => choose({ kind: 'squad', id: name });
          return element(`button.squad-name.squad-${colourOf(name)}`, { type: 'button', onclick }, name);
        }),
      );
    }
  });

  return {
    /** @param {boolean} now whether there is a connection to the server */
    connection(now) {
      if (now === isLive && document.body.dataset.link) return;
      isLive = now;
      document.body.dataset.link = now ? 'live' : 'lost';
      tellLink();
    },
  };
}

/** What to do when there is no team. @param {string} advice */
function explain(advice) {
  return [
    element('h2', {}, 'No team in sight'),
    element('p', {}, ...prose(`${advice.charAt(0).toUpperCase()}${advice.slice(1)}.`)),
    element('p', {}, 'The page shows a team as soon as there is one.'),
  ];
}
