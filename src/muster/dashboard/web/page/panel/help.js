// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The inbox: robots that wait for a person, the oldest request first. */

import { requestCard } from '../help/request.js';
import { element } from '../parts/elements.js';

const TICK_MS = 100;

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('../steer/steering.js').Steering} steering
 * @param {(choice: import('../types.js').Choice) => void} choose
 */
export function helpView(team, steering, choose) {
  const nothing = element('p.nothing', {}, 'No robot asks for help.');
  const list = element('ul');
  const room = element('div.inbox', { tabindex: 0, role: 'group', 'aria-label': 'Requests for help' }, nothing, list);
  /** @type {Map<string, ReturnType<typeof requestCard>>} */
  const cards = new Map();
  let timer = 0;

  /** Pictures are fetched only while somebody can see them. */
  function tick() {
    if (document.hidden) return;
    const { top, bottom } = room.getBoundingClientRect();
    for (const card of cards.values()) {
      const box = card.node.getBoundingClientRect();
      if (box.bottom > top && box.top < bottom) card.refresh();
    }
  }

  const letGo = () => cards.forEach((card) => card.letGo());

  return {
    name: 'help',
    title: 'Help',
    key: 'h',
    node: element('section.view', {}, room),
    letGo,
    update() {
      const requests = team.now.controls.help ?? [];
      for (const [id, card] of cards) {
        if (requests.some((one) => one.id === id)) continue;
        card.letGo();
        if (card.node.contains(document.activeElement)) room.focus();
        card.node.remove();
        cards.delete(id);
      }
      for (const request of requests) {
        const card = cards.get(request.id) ?? requestCard(team, request, steering, choose);
        if (!cards.has(request.id)) list.append(card.node);
        cards.set(request.id, card);
        card.update(request);
      }
      nothing.hidden = cards.size > 0;
    },
    mark() {},
    /** @param {boolean} isOpen */
    toggle(isOpen) {
      clearInterval(timer);
      letGo();
      if (isOpen) timer = setInterval(tick, TICK_MS);
    },
  };
}
