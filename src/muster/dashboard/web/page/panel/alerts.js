// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The open alerts, above every tab's view. Those that nobody has seen come first, then the critical ones. */

import { byId, element, icon, prose } from '../parts/elements.js';
import { clock, plain } from '../parts/words.js';
import { remedyButton } from '../steer/remedy.js';

/** @typedef {import('../types.js').Alert} Alert */

/** @type {Record<string, import('../types.js').Choice['kind']>} */
const OPENS = { robot: 'robot', vehicle: 'robot', task: 'task' };
const NAMED_BY_KIND = ['door', 'lift', 'lane', 'area', 'webhook'];

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 * @param {import('../steer/steering.js').Steering} steering
 */
export function alertList(team, choose, steering) {
  /** @param {Alert} alert */
  function headline({ subject, subject_kind: kind, kind: code }) {
    const text = `${NAMED_BY_KIND.includes(kind) ? `${kind} ` : ''}${subject || 'team'}: ${plain(code)}`;
    const opens = kind === 'station' && team.now.stations[`#${subject}`] ? 'place' : OPENS[kind];
    if (!opens) return element('b.headline', {}, text);
    return element('button.headline', { type: 'button', onclick: () => choose({ kind: opens, id: subject }) }, text);
  }

  /** Who has seen an alert, or the button that says so. @param {string} id @param {Alert} alert */
  function acknowledgement(id, { robot, seen_by: by }) {
    if (by) return element('p', {}, `Seen by ${by}`);
    const onclick = () => steering.ask({ type: 'acknowledge_alert', robot, code: id }, () => 'The alert is acknowledged.');
    return steering.mayNot ? '' : element('button.button', { type: 'button', onclick }, 'Acknowledge');
  }

  /** @param {[string, Alert]} entry */
  function card([id, alert]) {
    const remedies = (steering.mayNot ? [] : alert.remedies).map((one) => remedyButton(steering, one, choose));
    return element(
      `div.alert.${alert.severity}`,
      {},
      icon(alert.severity),
      element('p', {}, headline(alert), ` since ${clock(alert.since)}`),
      element('p.advice', { title: alert.detail }, ...prose(alert.detail)),
      element('div.choices', {}, ...remedies, acknowledgement(id, alert)),
    );
  }

  const rank = (/** @type {Alert} */ alert) => (alert.seen_by ? 2 : 0) + (alert.severity === 'ERROR' ? 0 : 1);
  team.listen((patch) => {
    if (patch && !patch.alerts) return;
    const open = Object.entries(team.now.alerts).sort(([, a], [, b]) => rank(a) - rank(b) || a.since - b.since);
    byId('alerts').replaceChildren(...open.map(card));
  });
}
