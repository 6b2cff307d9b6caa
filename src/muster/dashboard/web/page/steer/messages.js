// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Short messages over the panel: what became of what somebody asked for. */

import { byId, element } from '../parts/elements.js';

const SEEN_MS = 6000;

/**
 * @param {string} text
 * @param {object} [more]
 * @param {boolean} [more.isRefusal] it stays until it is put away
 * @param {{text: string, act: () => void}} [more.offer] a button
 * @returns {() => void} takes the message away
 */
export function tell(text, { isRefusal = false, offer } = {}) {
  const node = element(`div.message${isRefusal ? '.refused' : ''}`, {}, element('span', {}, text));
  const away = () => node.remove();
  if (offer) {
    const act = () => {
      away();
      offer.act();
    };
    node.append(element('button.button', { type: 'button', onclick: act }, offer.text));
  }
  if (isRefusal || offer) {
    node.append(element('button.button', { type: 'button', onclick: away }, 'Dismiss'));
  } else {
    setTimeout(away, SEEN_MS);
  }
  byId('messages').append(node);
  return away;
}
