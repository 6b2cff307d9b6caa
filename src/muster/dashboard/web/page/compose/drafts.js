// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Keeps what was typed into a form until it is sent or discarded. A draft lasts as long as its browser tab. */

/**
 * @template {object} T
 * @param {string} key tells the forms apart
 * @param {T} blank what the form has without a draft
 */
export function draftOf(key, blank) {
  const stored = sessionStorage.getItem(key);
  /** @type {T} */
  const typed = stored ? JSON.parse(stored) : blank;
  let settled = '';

  function keep() {
    const text = JSON.stringify(typed);
    if (text === settled) sessionStorage.removeItem(key);
    else sessionStorage.setItem(key, text);
  }

  addEventListener('pagehide', keep);
  return {
    typed,
    isRestored: Boolean(stored),
    /** What the form has now need not be kept. */
    settle() {
      settled = JSON.stringify(typed);
      keep();
    },
    close() {
      removeEventListener('pagehide', keep);
      keep();
    },
  };
}
