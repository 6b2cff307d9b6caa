// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The Site tab: the rules and versions of the team's site, or the editor while there is a draft. */

import { areaInWords, restrictionInWords } from '../map/rules.js';
import { element } from '../parts/elements.js';
import { group } from '../parts/figures.js';
import { dated } from '../parts/words.js';
import { Draft } from '../site/draft.js';
import { Editor } from '../site/editor.js';
import { review } from '../site/review.js';
import { confirm } from '../steer/confirm.js';
import { tell } from '../steer/messages.js';

/**
 * @param {import('../live/team.js').Team} team
 * @param {import('../steer/steering.js').Steering} steering
 * @param {import('../map/map.js').TeamMap} map
 * @param {(choice: null) => void} choose
 */
export function siteView(team, steering, map, choose) {
  /** @type {Editor | null} */
  let editor = null;
  let isOpen = false;
  /** @param {string} text @param {() => Promise<unknown> | void} act */
  const button = (text, act, look = '') => element(`button.button${look}`, { type: 'button', onclick: () => attempt(act) }, text);
  const file = element('input', { type: 'file', accept: '.yaml,.yml', hidden: true, onchange: () => attempt(openFile) });
  const edit = button('Edit the site', async () => begin(await Draft.open(await fetchFile(0))), '.primary');
  const open = button('Open a file …', () => file.click());
  const list = element('div.groups.site', { tabindex: 0, role: 'group', 'aria-label': 'Rules and versions' });
  const overview = [element('div.controls', {}, element('div.choices', {}, edit, open, file)), list];
  const node = element('section.view', {}, ...overview);

  /** @param {() => Promise<unknown> | void} act */
  async function attempt(act) {
    try {
      await act();
    } catch (error) {
      tell(/** @type {Error} */ (error).message, { isRefusal: true });
    }
  }

  async function openFile() {
    const [chosen] = file.files;
    const text = await inBase64(chosen);
    file.value = '';
    begin(await Draft.open({ text, name: chosen.name, is_base64: true }));
  }

  /** @param {Draft} draft */
  function begin(draft) {
    const save = () =>
      draft.inTurn(() => {
        download({ name: draft.name, text: draft.state.text });
        draft.saved = draft.state.text;
      });
    const apply = async () => {
      const { text } = await draft.inTurn(() => draft.state);
      // A file from elsewhere may have places that the team has never had.
      const known = Object.entries(draft.renames).filter(([old]) => Object.hasOwn(team.now.floor.places ?? {}, old));
      const wanted = { text, name: draft.name, renames: Object.fromEntries(known), base: draft.version };
      if (await review('Apply this site to the working team?', 'Apply', wanted)) end();
    };
    choose(null);
    editor = new Editor(draft, map, [button('Download', save), button('Close', close), button('Apply …', apply, '.primary')]);
    node.replaceChildren(editor.node);
    map.edit(isOpen ? editor : null);
    editor.focus();
    for (const note of draft.state.notes) tell(note);
  }

  const isUnsaved = () => Boolean(editor && editor.draft.saved !== editor.draft.state.text);

  async function close() {
    const text = 'They have been neither applied nor downloaded.';
    await editor?.draft.inTurn(() => {});
    if (!isUnsaved() || (await confirm('Discard the changes?', text, 'Discard them'))) end();
  }

  function end() {
    editor = null;
    map.edit(null);
    node.replaceChildren(...overview);
    edit.focus();
  }

  function versions() {
    const { sites = [] } = team.now.controls;
    const all = sites.length ? [...sites].reverse() : [{ version: 1, by: '', at: 0 }];
    const rows = all.map(({ version, by, at }, index) => {
      const origin = at ? `${dated(at)}${by ? `, by ${by}` : ''}` : 'the team started with it';
      const save = button('Download', async () => download(await fetchFile(version)));
      const back = button('Roll back …', () => review(`Go back to version ${version}?`, 'Roll back', { version }));
      for (const one of [save, back]) one.ariaLabel = `${one.textContent} version ${version}`;
      const about = element('p', {}, element('b', {}, `Version ${version}`), index ? ' ' : ' (in use) ', element('span.quiet', {}, origin));
      return element('div.version', {}, about, ...(index && !steering.mayNot ? [back] : []), save);
    });
    return group('Versions', '', ...rows);
  }

  addEventListener('beforeunload', (event) => isUnsaved() && event.preventDefault());
  // In the capturing phase, so that the map does not take the arrows too.
  addEventListener(
    'keydown',
    (event) => {
      if (!isOpen || document.querySelector('dialog[open], .details:not([hidden])') || !editor?.press(event)) return;
      event.preventDefault();
      event.stopPropagation();
    },
    true,
  );

  return {
    name: 'site',
    title: 'Site',
    node,
    chooseFile: () => file.click(),
    /** @param {import('../live/team.js').Patch | null} patch */
    update(patch) {
      for (const one of [edit, open]) Object.assign(one, { disabled: Boolean(steering.mayNot), title: steering.mayNot });
      if (patch && !patch.floor && !patch.controls?.sites) return;
      const hadFocus = list.contains(document.activeElement);
      list.replaceChildren(rules(team.now.floor), versions());
      if (hadFocus) list.focus();
    },
    mark() {},
    /** @param {boolean} isShown */
    toggle(isShown) {
      isOpen = isShown;
      map.edit(isOpen ? editor : null);
    },
  };
}

/** @param {import('../types.js').Floor} floor */
function rules({ areas = [], restrictions = [] }) {
  const line = (/** @type {string} */ name, /** @type {string} */ text) => element('p', {}, element('b', {}, name), ` ${text}`);
  const lines = [
    ...areas.map((one) => line(one.name, `${areaInWords(one)}${one.is_dormant ? '; not in force now' : ''}`)),
    ...restrictions.map((one) => {
      const where = [...(one.lanes ?? []).map((ends) => ends.join(' – ')), ...(one.lifts ?? []), ...(one.stairs ?? [])];
      return line(one.name, `${restrictionInWords(one)}: ${where.join(', ')}`);
    }),
  ];
  return group('Rules', lines.length ? '' : 'none', ...lines);
}

/** The server finds the encoding. @param {File} file @returns {Promise<string>} */
function inBase64(file) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '');
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(file);
  });
}

/** @param {number} version 0: the present one */
async function fetchFile(version) {
  const file = await (await fetch(`site/versions/${version}`)).json();
  if (file.error) throw new Error(file.error);
  return file;
}

/** @param {{name: string, text: string}} file */
function download({ name, text }) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/yaml' }));
  element('a', { href, download: name }).click();
  URL.revokeObjectURL(href);
}
