// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * Who sits before the page. The server tells it by a cookie, which no script can read.
 *
 * The address that `muster dashboard` prints carries a token behind the #. It is used once, and taken
 * out of the address, so that nobody sees it there or finds it in the history.
 */

import { byId, element, prose, say } from '../parts/elements.js';
import { confirm } from './confirm.js';
import { tell } from './messages.js';
import { post } from './post.js';

export class Identity {
  #name = '';

  constructor() {
    byId('who').addEventListener('click', () => (this.#name ? this.#signOut() : this.#signIn()));
  }

  /** Sign in with what the address carries, if it does. */
  async bring() {
    const token = location.hash.slice(1);
    if (!token) return;
    history.replaceState(null, '', location.pathname);
    const { error } = await post('sign-in', { token });
    if (error) tell(`You are not signed in: ${error}.`, { isRefusal: true });
  }

  /**
   * @param {string} name empty: nobody has signed in
   * @param {string} [mayNotView] why the server shows nothing of the team
   */
  show(name, mayNotView) {
    if (mayNotView) tell(`Please ${mayNotView}.`, { isRefusal: true });
    this.#name = name;
    const button = byId('who');
    button.hidden = false;
    say(button, name || 'Sign in');
    button.title = name ? 'Sign out' : 'Sign in to steer the team';
  }

  #signIn() {
    /** @type {HTMLDialogElement} */
    const dialog = byId('sign-in');
    const token = element('input', { type: 'password', autocomplete: 'current-password', required: true });
    const trouble = element('p', { role: 'alert' });
    const form = element(
      'form',
      { onsubmit: enter },
      element('h2', {}, 'Sign in'),
      element('p', {}, ...prose('`muster operators add` makes tokens, on the computer that serves this page.')),
      element('label.field', {}, element('span', {}, 'Token'), token),
      trouble,
      element(
        'div.choices',
        {},
        element('button.button', { type: 'button', onclick: () => dialog.close() }, 'Go back'),
        element('button.button.primary', { type: 'submit' }, 'Sign in'),
      ),
    );
    dialog.replaceChildren(form);
    dialog.showModal();

    /** @param {SubmitEvent} event */
    async function enter(event) {
      event.preventDefault();
      const { error, unknown } = await post('sign-in', { token: token.value.trim() });
      if (error || unknown) say(trouble, error ?? 'The server does not answer.');
      else location.reload();
    }
  }

  async #signOut() {
    const text = 'On the computer that serves it, the page goes on showing the team.';
    if (!(await confirm(`Sign out ${this.#name}?`, text, 'Sign out'))) return;
    const { error, unknown } = await post('sign-out', {});
    if (error || unknown) tell(`You may still be signed in: ${error ?? 'the server does not answer'}.`, { isRefusal: true });
    else location.reload();
  }
}
