// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The incidents, above every tab's view, each with its alerts. Those that nobody has seen come first. */

import { byId, element, icon, prose } from '../parts/elements.js';
import { clock, plain } from '../parts/words.js';
import { remedyButton } from '../steer/remedy.js';

/** @typedef {import('../types.js').Alert} Alert */
/** @typedef {import('../types.js').Incident} Incident */

/** @type {Record<string, import('../types.js').Choice['kind']>} */
const OPENS = { robot: 'robot', vehicle: 'robot', task: 'task' };
const SIGNS = { critical: 'ERROR', high: 'ERROR', medium: 'WARNING', low: 'INFO' };

/**
 * @param {import('../live/team.js').Team} team
 * @param {(choice: import('../types.js').Choice) => void} choose
 * @param {import('../steer/steering.js').Steering} steering
 */
export function incidentList(team, choose, steering) {
  const room = byId('alerts');
  /** A card is made anew only when it changes. @type {Map<string, {told: string, node: HTMLElement}>} */
  let cards = new Map();

  /** @param {Incident} incident */
  function headline({ title, subject, subject_kind: kind }) {
    const opens = kind === 'station' && team.now.stations[`#${subject}`] ? 'place' : OPENS[kind];
    if (!opens) return element('b.headline', {}, title);
    return element('button.headline', { type: 'button', onclick: () => choose({ kind: opens, id: subject }) }, title);
  }

  /** Who has seen an incident, or the button that says so. @param {[string, Alert][]} alerts */
  function acknowledgement(alerts) {
    const unseen = alerts.filter(([, one]) => !one.seen_by);
    if (!alerts.length) return '';
    if (!unseen.length) return element('p', {}, `Seen by ${[...new Set(alerts.map(([, one]) => one.seen_by))].join(', ')}`);
    const onclick = () => steering.askAll(unseen.map(([code, { robot }]) => ({ type: 'acknowledge_alert', robot, code })), () => 'The incident is acknowledged.');
    return steering.mayNot ? '' : element('button.button', { type: 'button', onclick }, 'Acknowledge');
  }

  /** @param {import('../types.js').Remedy[]} remedies */
  const buttons = (remedies) => (steering.mayNot ? [] : remedies).map((one) => remedyButton(steering, one, choose));

  /** @param {[string, Alert][]} alerts @param {boolean} open */
  function sources(alerts, open) {
    const lines = alerts.map(([, one]) =>
      element(
        'li',
        {},
        element('p', {}, element('b', {}, `${one.subject || 'team'}: ${plain(one.kind)}`), ` since ${clock(one.since)}. `, ...prose(one.detail)),
        element('div.choices', {}, ...buttons(one.remedies)),
      ),
    );
    const summary = element('summary', {}, `${alerts.length} alert${alerts.length > 1 ? 's' : ''}`);
    return alerts.length ? element('details', { open }, summary, element('ul', {}, ...lines)) : '';
  }

  /** @param {Incident} one @param {[string, Alert][]} alerts @param {boolean} isOpen */
  function card(one, alerts, isOpen) {
    const facts = [one.is_stale && 'as last heard', `${one.priority} priority`, one.place, one.since && `since ${clock(one.since)}`, one.view_of && `only in the view of ${one.view_of}`];
    return element(
      `div.alert.${SIGNS[one.priority]}${one.is_stale ? '.stale' : ''}`,
      { tabindex: 0 },
      icon(SIGNS[one.priority]),
      element('p', {}, headline(one), ` ${facts.filter(Boolean).join(' · ')}`),
      element('p.advice', {}, ...prose(one.next_step)),
      element('div.choices', {}, ...buttons(one.remedies), acknowledgement(alerts), sources(alerts, isOpen)),
    );
  }

  team.listen((patch) => {
    if (patch && !patch.incidents && !patch.alerts) return;
    const { incidents, alerts: all } = team.now;
    const before = cards;
    cards = new Map();
    for (const one of [...incidents].sort((a, b) => Number(a.is_acknowledged) - Number(b.is_acknowledged))) {
      const alerts = one.alerts.filter((id) => id in all).map((id) => /** @type {[string, Alert]} */ ([id, all[id]]));
      const [told, known] = [JSON.stringify([one, alerts, steering.mayNot]), before.get(one.id)];
      const isOpen = Boolean(known?.node.querySelector('details[open]'));
      cards.set(one.id, known?.told === told ? known : { told, node: card(one, alerts, isOpen) });
    }
    const nodes = [...cards.values()].map(({ node }) => node);
    for (const node of [...room.children]) if (!nodes.includes(node)) node.remove();
    nodes.forEach((node, index) => room.children[index] === node || room.insertBefore(node, room.children[index] ?? null));
  });
}
