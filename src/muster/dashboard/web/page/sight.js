// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Says what can be seen of the team, when that is not everything: on the map, or in its place. */

import { byId, element, prose, say } from './parts/elements.js';
import { COLOURS, colourOf, learnSquads, squads } from './parts/squads.js';
import { duration } from './parts/words.js';

/**
 * @param {import('./live/team.js').Team} team
 * @param {(choice: import('./types.js').Choice) => void} choose
 * @param {HTMLElement} offer what can be done without a team
 */
export function sight(team, choose, offer) {
  const notice = byId('notice');
  const nobody = byId('nobody');
  let isLive = false;
  let advice = '';

  function tell() {
    const { sight: seen, team: leadership } = team.now;
    document.body.dataset.sight = seen.state;
    nobody.hidden = seen.state !== 'nobody';
    if (seen.state === 'nobody' && seen.advice !== advice) {
      advice = seen.advice ?? '';
      nobody.replaceChildren(...explain(advice), offer);
    }
    const [headline, rest] = trouble(seen, leadership);
    notice.hidden = !headline || seen.state === 'nobody';
    const text = `${headline} ${rest}`;
    if (notice.dataset.text !== text) {
      notice.dataset.text = text;
      notice.replaceChildren(element('b', {}, headline), ' ', ...prose(rest));
    }
  }

  /**
   * @param {import('./types.js').Document['sight']} seen
   * @param {import('./types.js').Leadership} leadership
   * @returns {[string, string]}
   */
  function trouble(seen, leadership) {
    if (!isLive) {
      return ['The page has lost its server.', 'This is the last that it heard. It tries again by itself.'];
    }
    const needed = seen.switch_on ? ` Switch on or reconnect ${seen.switch_on.join(', ')}.` : '';
    if (team.now.controls.is_shut_down && !team.now.controls.is_evacuating) {
      const next = seen.state === 'led' ? ' Switch each robot off once it has finished its task.' : needed;
      return ['The team is shut down.', `Work resumes when the robots are switched on again.${next}`];
    }
    if (seen.state === 'silent') {
      return ['The team is silent.', 'This is the last that was heard of it. It may have been stopped.'];
    }
    if (seen.state === 'leaderless') {
      const since = leadership.silent_s ? ` for ${duration(leadership.silent_s)}` : '';
      return [
        `Nobody has led the team${since}.`,
        `Robots end what they may, and hold. A majority must be able to talk to each other.${needed}`,
      ];
    }
    if (team.now.controls.is_evacuating) {
      return ['The site is being evacuated.', 'Robots go to the marked places, and work when an operator ends this.'];
    }
    if (leadership.pause === 'FINISHING') {
      return ['The team is paused.', 'Robots end what they are at, and begin nothing new.'];
    }
    if (leadership.pause === 'HOLDING') return ['The team is paused.', 'Robots stand still.'];
    return ['', ''];
  }

  team.listen((patch) => {
    if (!patch || patch.sight || patch.team || patch.controls) tell();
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
      say(byId('connection'), now ? 'Live' : 'Not connected');
      tell();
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
