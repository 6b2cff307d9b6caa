// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The site editor: its tools, the selection, and what the pointer and the keys do on the map. */

import { hit } from '../map/hits.js';
import { element, say } from '../parts/elements.js';
import { FIELDS, freeName, isSameLane } from './draft.js';
import { areaForm, laneForm, placeForm, ruleForm } from './forms.js';
import { drawHandles, handlesOf, isInside, linesOf } from './handles.js';

/** @typedef {import('./draft.js').State} State */
/** @typedef {import('./draft.js').Subject} Subject */

/** The text of each tool's button, and how the tool is used. */
const TOOLS = {
  select: ['Select', 'Click something to select it, then drag it or its handles. Shift and an arrow move it by 10 cm.'],
  place: ['Add place', 'Click on the map, or type the position.'],
  lane: ['Add lane', 'Click one place after another, or type their names.'],
  area: ['Add area', 'Click its corners in turn and then the first again, or type them.'],
  rule: ['Add access rule', 'Click lanes on the map, or choose lanes, lifts and stairs here.'],
};
const NOUNS = { place: 'Place', lane: 'Lane', area: 'Area', rule: 'Access rule' };
const FORMS = { place: placeForm, area: areaForm, rule: ruleForm };
/** @type {Record<string, number[]>} */
const NUDGES = { ArrowLeft: [-0.1, 0], ArrowRight: [0.1, 0], ArrowUp: [0, 0.1], ArrowDown: [0, -0.1] };
const GRAB_PX = 12;
const MOST_FINDINGS = 100;

/** @param {number[]} point to the centimetre */
const rounded = (point) => point.map((metres) => +metres.toFixed(2));

export class Editor {
  /** @type {keyof typeof TOOLS} */
  #tool = 'select';
  /** @type {Subject | null} */
  #selected = null;
  /** The place at which the next lane begins. */
  #from = '';
  /** The corners of a new area, or the selection while it is dragged. @type {number[][] | null} */
  #sketch = null;
  /** @type {import('./forms.js').Form | null} */
  #form = null;
  /** The form of the selection has a change that is not in the draft yet. */
  #isRetyped = false;
  /** Edits that the server has not answered yet. */
  #pending = 0;
  #hint = element('p.quiet');
  #picker = element('select');
  #room = element('div');
  #said = element('p.said', { role: 'status' });
  #count = element('h2', { 'aria-live': 'polite' });
  #findings = element('ol.site-findings');
  #undo = element('button.button', { type: 'button', title: 'Ctrl+Z', onclick: () => this.#step('undo') }, 'Undo');
  #redo = element('button.button', { type: 'button', title: 'Ctrl+Y', onclick: () => this.#step('redo') }, 'Redo');
  #chips = Object.entries(TOOLS).map(([tool, [text]]) =>
    element('button.chip', { type: 'button', value: tool, onclick: () => this.#use(/** @type {any} */ (tool)) }, text),
  );

  /**
   * @param {import('./draft.js').Draft} draft
   * @param {import('../map/map.js').TeamMap} map
   * @param {HTMLElement[]} buttons that end the editing
   */
  constructor(draft, map, buttons) {
    this.draft = draft;
    this.map = map;
    this.#picker.addEventListener('change', () => this.#select(JSON.parse(this.#picker.value), true));
    this.node = element(
      'div.editor',
      {},
      element('div.controls', {}, element('div.chips', { role: 'group', 'aria-label': 'Tools' }, ...this.#chips), this.#hint),
      element(
        'div.sheet',
        {},
        element('label.field', {}, element('span', {}, 'Selected'), this.#picker),
        this.#room,
        this.#said,
        this.#count,
        this.#findings,
      ),
      element('div.choices.foot', {}, this.#undo, this.#redo, ...buttons),
    );
    this.#refresh();
  }

  get floor() {
    return this.draft.state.floor;
  }

  focus() {
    this.#chips[0].focus();
  }

  /** @param {number} left @param {number} top */
  click(left, top) {
    const { view, levels } = this.map;
    const at = rounded(view.toFloor(left, top));
    const found = this.#find(left, top);
    if (this.#tool === 'place') {
      const { name, entry: typed } = this.#form.read();
      const entry = { ...typed, x: at[0], y: at[1], level: levels.shown };
      const nameIn = (/** @type {State} */ state) => (name && !Object.hasOwn(state.entries.places, name) ? name : freeName(state, 'place'));
      this.#edit((state) => ({ type: 'put', field: 'places', name: nameIn(state), entry }));
    } else if (this.#tool === 'lane') {
      const from = this.#from;
      this.#from = found?.kind === 'place' && found.id !== from ? found.id : '';
      const ends = [from, this.#from];
      if (ends.every(Boolean)) this.#edit(() => ({ type: 'put_lane', ends }), false);
    } else if (this.#tool === 'area') {
      const corners = this.#sketch ?? [];
      if (corners.length > 2 && this.#isNear(corners[0], left, top)) return this.#room.firstChild.requestSubmit();
      this.#sketch = [...corners, at];
      this.#form?.takeCorners?.(this.#sketch);
      const level = this.#room.querySelector('[name=level]');
      if (level) level.value = levels.shown;
    } else if (this.#form?.takeLane && found?.kind === 'lane') {
      this.#form.takeLane(found.id);
      this.#isRetyped = Boolean(this.#selected);
    } else if (this.#tool === 'select') {
      this.#select(found);
    }
  }

  /**
   * What a drag from this pixel does: it moves any place, or else the selected area or a handle of
   * the selection. Null if it moves the map.
   *
   * @param {number} left @param {number} top
   * @returns {import('../map/gestures.js').Drag | null}
   */
  grab(left, top) {
    if (this.#tool !== 'select') return null;
    const { view, levels } = this.map;
    const start = view.toFloor(left, top);
    const handleOf = (/** @type {number[][]} */ line) => line.findIndex((one) => this.#isNear(one, left, top));
    const found = this.#find(left, top);
    let subject = this.#selected?.kind === 'rule' ? null : this.#selected;
    let [line = []] = subject ? handlesOf(subject, levels.floor) : [];
    if (handleOf(line) < 0 && found?.kind === 'place') [subject, [line]] = [found, linesOf(found, levels.floor)];
    const handle = handleOf(line);
    if (!subject || (handle < 0 && !(subject.kind === 'area' && isInside(start, line)))) return null;
    const grabbed = subject;
    return {
      move: (left, top) => {
        const [x, y] = view.toFloor(left, top);
        const moved = (/** @type {number[]} */ one) => rounded([one[0] + x - start[0], one[1] + y - start[1]]);
        if (!this.#sketch) this.#select(grabbed);
        this.#sketch = line.map((one, index) => (handle < 0 || index === handle ? moved(one) : one));
      },
      drop: (left, top) => {
        const [points, target] = [this.#sketch ?? line, this.#find(left, top)];
        if (grabbed.kind !== 'lane') return this.#edit((state) => reshaped(state, grabbed, () => points));
        if (target?.kind !== 'place') return this.#select(grabbed);
        const directed = this.floor.one_way?.find((ends) => isSameLane(ends, grabbed.id));
        const old = directed ?? grabbed.id;
        const ends = old.map((name) => (name === grabbed.id[handle] ? target.id : name));
        return this.#edit(() => ({ type: 'put_lane', old, ends, is_one_way: Boolean(directed) }));
      },
      cancel: () => this.#select(grabbed),
    };
  }

  /** @param {number} left @param {number} top the name of what is there */
  nameAt(left, top) {
    const found = this.#find(left, top);
    return found ? [found.id].flat().join(' – ') : '';
  }

  /** @param {CanvasRenderingContext2D} ink @param {import('../map/colours.js').Colours} colours */
  draw(ink, colours) {
    const { view, levels } = this.map;
    /** @type {Subject | null} */
    const subject = this.#from ? { kind: 'place', id: this.#from } : this.#selected;
    const selected = this.#sketch ? [this.#sketch] : subject ? handlesOf(subject, levels.floor) : [];
    drawHandles(ink, view, levels.floor, colours, this.draft.state.findings.slice(0, MOST_FINDINGS), selected);
  }

  /** @param {KeyboardEvent} event @returns whether it was for the editor */
  press({ key, target, ctrlKey, metaKey, shiftKey }) {
    const subject = this.#selected;
    const isTyping = /** @type {HTMLElement} */ (target).matches('input, textarea');
    const isCommand = (ctrlKey || metaKey) && !isTyping;
    if (key === 'Escape') this.#select(null);
    else if (isCommand && key.toLowerCase() === 'z') this.#step(shiftKey ? 'redo' : 'undo');
    else if (isCommand && key === 'y') this.#step('redo');
    else if (key === 'Delete' && subject && !isTyping) this.#remove(subject);
    else if (shiftKey && key in NUDGES && !isTyping && (subject?.kind === 'place' || subject?.kind === 'area')) {
      const [dx, dy] = NUDGES[key];
      this.#edit((state) => reshaped(state, subject, (line) => line.map(([x, y]) => rounded([x + dx, y + dy]))));
    } else return false;
    return true;
  }

  /** @param {number[]} point @param {number} left @param {number} top */
  #isNear([x, y], left, top) {
    const [a, b] = this.map.view.toScreen(x, y);
    return Math.hypot(a - left, b - top) < GRAB_PX;
  }

  /** @param {number} left @param {number} top @returns {Subject | null} */
  #find(left, top) {
    const { view, levels } = this.map;
    const found = hit(left, top, view, [], levels.floor);
    if (found?.kind === 'place') return { kind: 'place', id: found.id };
    const lane = found && this.floor.lanes?.find((ends) => ends.join('|') === found.id);
    if (lane) return { kind: 'lane', id: lane };
    const area = levels.floor.areas?.findLast(({ polygon }) => isInside(view.toFloor(left, top), polygon));
    return area ? { kind: 'area', id: area.name } : null;
  }

  /** @param {keyof typeof TOOLS} tool */
  #use(tool) {
    const lanes = this.#selected?.kind === 'lane' ? [this.#selected.id] : [];
    this.#select(null, false, tool);
    for (const ends of lanes) this.#form?.takeLane?.(ends);
  }

  /** @param {Subject | null} subject @param {keyof typeof TOOLS} tool */
  #select(subject, isRevealed = false, tool = 'select') {
    this.#keepRetyped();
    [this.#selected, this.#tool, this.#from, this.#sketch] = [subject, tool, '', null];
    this.#say('');
    this.#refresh();
    if (subject && isRevealed) this.#reveal(subject);
  }

  #keepRetyped() {
    if (!this.#isRetyped || !this.#form) return;
    this.#isRetyped = false;
    this.#edit(this.#form.read, false);
  }

  /** @param {Subject} subject */
  #reveal(subject) {
    const { places = {}, areas = [], gates = [] } = this.floor;
    const [name] = [subject.id].flat();
    const named = subject.kind === 'area' ? areas : subject.kind === 'rule' ? gates : null;
    const [[point] = []] = linesOf(subject, this.floor);
    if (point) this.map.reveal(point[0], point[1], (named ? named.find((one) => one.name === name) : places[name])?.level);
  }

  /** @param {string} text */
  #say(text, isRefusal = false) {
    say(this.#said, text);
    this.#said.classList.toggle('refused', isRefusal);
    if (text) this.#said.scrollIntoView({ block: 'nearest' });
  }

  /** @param {(state: State) => Record<string, any>} make @param {boolean} isSelected afterwards */
  async #edit(make, isSelected = true) {
    this.node.ariaBusy = String(++this.#pending > 0);
    try {
      const { type, field, name, ends, old } = await this.draft.edit(make);
      const kind = Object.entries(FIELDS).find(([, one]) => one === field)?.[0] ?? 'lane';
      const subject = /** @type {Subject} */ ({ kind, id: name ?? ends });
      const isRenamed = old && this.#selected?.kind === kind && String(this.#selected.id) === String(old);
      if (isSelected) this.#select(type.startsWith('put') ? subject : null, true);
      else if (isRenamed) this.#selected = subject;
      if (!isSelected) this.#refresh();
      this.#say(this.draft.state.notes.join(' '));
    } catch (error) {
      if (this.#tool === 'select') this.#sketch = null;
      this.map.repaint();
      this.#say(`Not changed: ${/** @type {Error} */ (error).message}`, true);
    }
    this.node.ariaBusy = String(--this.#pending > 0);
  }

  /** @param {Subject} subject */
  #remove({ kind, id }) {
    this.#isRetyped = false;
    return this.#edit(() => (kind === 'lane' ? { type: 'remove_lane', ends: id } : { type: 'remove', field: FIELDS[kind], name: id }));
  }

  /** @param {'undo' | 'redo'} which */
  async #step(which) {
    await this.draft[which]();
    this.#select(this.#selected);
  }

  #refresh() {
    const { state } = this.draft;
    const focused = /** @type {HTMLInputElement} */ (document.activeElement);
    const hadFocus = this.node.contains(focused);
    this.#listSubjects(state);
    for (const chip of this.#chips) chip.setAttribute('aria-pressed', String(chip.value === this.#tool));
    say(this.#hint, TOOLS[this.#tool][1]);
    this.#undo.disabled = !this.draft.canUndo;
    this.#redo.disabled = !this.draft.canRedo;
    if (!this.#isRetyped) this.#showForm(state);
    this.#listFindings(state);
    if (hadFocus && (!focused.isConnected || focused.disabled)) {
      const same = [...this.#room.querySelectorAll('[name]')].find((one) => one.name === focused.name);
      (same ?? this.#picker).focus();
    }
    this.map.surface.classList.toggle('placing', this.#tool !== 'select');
    this.map.refloor();
  }

  /** Fill the picker, and drop a selection that is gone. @param {State} state */
  #listSubjects({ entries, floor }) {
    const selected = this.#selected;
    this.#selected = null;
    const groups = Object.entries(NOUNS).map(([kind, noun]) => {
      const group = element('optgroup', { label: `${noun}s` });
      for (const id of kind === 'lane' ? (floor.lanes ?? []) : Object.keys(entries[FIELDS[kind]])) {
        const isSelected = selected?.kind === kind && (kind === 'lane' ? isSameLane(selected.id, id) : selected.id === id);
        if (isSelected) this.#selected = { kind, id };
        group.append(new Option([id].flat().join(' – '), JSON.stringify({ kind, id }), false, isSelected));
      }
      return group;
    });
    this.#picker.replaceChildren(new Option('Nothing', 'null'), ...groups.filter((group) => group.firstChild));
    this.#picker.value = JSON.stringify(this.#selected);
    /** @type {HTMLElement} */ (this.#picker.parentElement).hidden = this.#tool !== 'select';
  }

  /** @param {State} state */
  #showForm(state) {
    const subject = this.#selected;
    const kind = subject?.kind ?? this.#tool;
    this.#form = null;
    if (kind === 'select') return this.#room.replaceChildren();
    const { view, levels } = this.map;
    const [x, y] = rounded([view.x, view.y]);
    const blank = { place: { x, y, kind: 'station', level: levels.shown }, area: { kind: 'keep_out', polygon: [], level: levels.shown }, rule: {} };
    const form =
      kind === 'lane'
        ? laneForm(state, subject?.id ?? null)
        : subject
          ? FORMS[kind](state, subject.id, state.entries[FIELDS[kind]][subject.id], subject.id)
          : FORMS[kind](state, freeName(state, kind), blank[kind], null);
    this.#form = form;
    const onsubmit = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      this.#isRetyped = false;
      this.#edit(form.read);
    };
    const oninput = () => (this.#isRetyped = Boolean(subject));
    // A click on the map adds a lane to a rule, and Safari gives a pressed button no focus.
    const onfocusout = (/** @type {FocusEvent} */ { relatedTarget: to }) => {
      const stays = this.#room.contains(to) || this.#room.matches(':active') || (form.takeLane && to === this.map.surface);
      if (!stays && document.hasFocus()) this.#keepRetyped();
    };
    const choices = element('div.choices.whole', {}, element('button.button.primary', { type: 'submit', name: 'submit' }, subject ? 'Change' : 'Add'));
    if (subject && kind !== 'lane') {
      const copy = (/** @type {State} */ now) => ({ ...form.read(), old: null, name: freeName(now, subject.id) });
      const onclick = () => {
        this.#isRetyped = false;
        this.#edit(copy);
      };
      choices.append(element('button.button', { type: 'button', title: 'Add another with these values', onclick }, 'Copy'));
    }
    if (subject) choices.append(element('button.button.grave', { type: 'button', onclick: () => this.#remove(subject) }, 'Delete'));
    return this.#room.replaceChildren(element('form.entry', { 'aria-label': NOUNS[kind], onsubmit, oninput, onfocusout }, ...form.fields, choices));
  }

  /** @param {State} state */
  #listFindings({ findings }) {
    const counted = ['error', 'warning'].map((noun) => {
      const count = findings.filter((one) => one.severity === noun).length;
      return count ? `${count} ${noun}${count > 1 ? 's' : ''}` : '';
    });
    const cut = findings.length > MOST_FINDINGS ? `; the first ${MOST_FINDINGS} are shown` : '';
    say(this.#count, findings.length ? `The check finds ${counted.filter(Boolean).join(' and ')}${cut}` : 'The check finds no problem');
    this.#findings.replaceChildren(
      ...findings.slice(0, MOST_FINDINGS).map(({ severity, message, subjects: [subject] }, index) => {
        const number = element(`b.${severity}`, { title: severity }, String(index + 1));
        const onclick = () => this.#select(subject, true);
        return element('li', {}, number, subject ? element('button', { type: 'button', onclick }, message) : element('p', {}, message));
      }),
    );
  }
}

/**
 * The edit that moves a place, or the corners of an area.
 *
 * @param {State} state
 * @param {{kind: string, id: string}} subject
 * @param {(points: number[][]) => number[][]} move
 */
function reshaped({ entries }, { kind, id }, move) {
  const field = kind === 'area' ? 'areas' : 'places';
  const old = entries[field][id];
  const points = move(old.polygon ?? [[old.x, old.y]]);
  const entry = kind === 'area' ? { ...old, polygon: points } : { ...old, x: points[0][0], y: points[0][1] };
  return { type: 'put', field, old: id, name: id, entry };
}
