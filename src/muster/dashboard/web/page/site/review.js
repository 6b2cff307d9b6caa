// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Shows what another world file would change for the working team, and applies it on request. */

import { byId, element, prose } from '../parts/elements.js';
import { plain } from '../parts/words.js';
import { tell } from '../steer/messages.js';
import { post } from '../steer/post.js';

const MOST_LINES = 200;
const UNKNOWN = 'No answer has come. The list of versions shows whether the site has changed.';
const LARGE_SITE_MS = 300000;

/** @param {string} title @param {string[]} lines */
function section(title, lines, look = '') {
  const more = lines.length > MOST_LINES ? [`and ${lines.length - MOST_LINES} more`] : [];
  const items = [...lines.slice(0, MOST_LINES), ...more].map((line) => element('li', {}, line));
  return lines.length ? [element(`section${look}`, {}, element('h3', {}, title), element('ul', {}, ...items))] : [];
}

/** @param {{field: string, name: string, change: string, detail: string}} difference */
function inWords({ field, name, change, detail }) {
  return `${plain(field)}: ${[name, change, detail && `(${detail})`].filter(Boolean).join(' ')}`;
}

/**
 * @param {string} title
 * @param {string} act what is written on the button that does it
 * @param {Record<string, any>} wanted see `SiteModel` and `RollbackModel` in `muster.api.inputs`
 * @returns {Promise<boolean>} whether the team now works with the file
 */
export async function review(title, act, wanted) {
  /** @type {HTMLDialogElement} */
  const dialog = byId('review');
  const content = element('div.changes', { tabindex: 0, role: 'status', 'aria-label': 'Changes' });
  const back = element('button.button', { type: 'button', autofocus: true, onclick: () => dialog.close() }, 'Go back');
  const apply = element('button.button.primary', { type: 'button', disabled: true }, act);
  const say = (/** @type {string} */ text, look = '') => content.replaceChildren(element(`p${look}`, {}, ...prose(text)));
  dialog.replaceChildren(element('h2', { id: 'review-title' }, title), content, element('div.choices', {}, back, apply));
  say('The robots are reading the file …');
  dialog.showModal();
  const closed = new Promise((resolve) => dialog.addEventListener('close', () => resolve(false), { once: true }));
  const route = wanted.version ? 'api/v1/site/rollback' : 'api/v1/site';
  const checked = await Promise.race([closed, post(route, { ...wanted, dry_run: true }, AbortSignal.timeout(LARGE_SITE_MS))]);
  if (!checked) return false;
  if (!checked.differences) {
    say(checked.error ?? 'No answer has come. Nothing has changed.', '.said.refused');
    return closed;
  }
  content.replaceChildren(
    ...section('Conflicts, which prevent the change', checked.conflicts, '.said.refused'),
    ...section('Warnings', checked.warnings, '.said'),
    ...section(`Differences from version ${checked.version}`, checked.differences.map(inWords)),
  );
  if (!content.firstChild) say(`Nothing differs from version ${checked.version}, except perhaps comments.`);
  apply.disabled = checked.conflicts.length > 0;
  if (!(await Promise.race([closed, new Promise((resolve) => apply.addEventListener('click', resolve))]))) return false;
  apply.disabled = true;
  back.textContent = 'Close';
  back.focus();
  say('The team is switching …');
  // Against the version that was shown, so that nobody else's change is undone unseen.
  const { error = UNKNOWN, version, is_applied } = await post(route, { ...wanted, base: checked.version }, AbortSignal.timeout(LARGE_SITE_MS));
  if (back.isConnected) dialog.close();
  if (!version) tell(error, { isRefusal: true });
  else tell(is_applied ? `The team works with version ${version} of the site.` : 'The team has this file already.');
  return Boolean(version);
}
