// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * The dead-man control with which a person drives a robot: it moves only while something is held.
 *
 * Each command carries the ticket of the robot's last answer, and counts for 0.4 s from that answer.
 * The robot therefore stops by itself if the page freezes or the link is cut. After any
 * interruption, a key or button must be pressed anew.
 */

import { element, say } from '../parts/elements.js';
import { post } from '../steer/post.js';

/** The text, the keys and the velocity (ahead, left, counter-clockwise) of each button. */
const MOVES = [
  { text: '↶ Turn left', keys: ['ArrowLeft', 'KeyQ'], velocity: [0, 0, 0.8] },
  { text: '↑ Ahead', keys: ['ArrowUp', 'KeyW'], velocity: [0.4, 0, 0] },
  { text: '↷ Turn right', keys: ['ArrowRight', 'KeyE'], velocity: [0, 0, -0.8] },
  { text: '« Step left', keys: ['KeyA'], velocity: [0, 0.2, 0] },
  { text: '↓ Back', keys: ['ArrowDown', 'KeyS'], velocity: [-0.2, 0, 0] },
  { text: '» Step right', keys: ['KeyD'], velocity: [0, -0.2, 0] },
];
/** Between two commands at least. A slow link adds no pause, or the robot would stutter. */
const PERIOD_MS = 50;
const ANSWER_MS = 1500;
const RESTING = 'Hold a button, an arrow key, or A or D to step aside. The robot stops when you let go.';

/** @param {string} robot */
export function drivingPad(robot) {
  /** The move of each key and pointer that is down. @type {Map<string | number, number>} */
  const held = new Map();
  /** Ends the commands of the present hold. @type {AbortController | null} */
  let hold = null;
  const state = element('p.quiet', { role: 'status' }, RESTING);
  const buttons = MOVES.map(({ text }) => {
    const [arrow, name] = [text.slice(0, 1), text.slice(2)];
    return element('button.button', { type: 'button' }, element('span', { 'aria-hidden': 'true' }, arrow), ` ${name}`);
  });
  const node = element('div.pad', { role: 'group', 'aria-label': `Drive ${robot}` }, ...buttons, state);

  /** @param {Record<string, any>} command */
  async function send(command) {
    const answer = await post(`api/v1/robots/${encodeURIComponent(robot)}/drive`, command, AbortSignal.timeout(ANSWER_MS));
    if (answer.unknown) return { error: 'the link is lost' };
    return answer.status === 409 ? { refusal: answer.error } : answer;
  }

  /** @param {AbortSignal} ended */
  async function drive(ended) {
    let ticket = '';
    while (!ended.aborted) {
      const period = new Promise((resolve) => setTimeout(resolve, PERIOD_MS));
      const moves = [...new Set(held.values())].map((move) => MOVES[move].velocity);
      const [vx, vy, wz] = [0, 1, 2].map((axis) => moves.reduce((sum, one) => sum + one[axis], 0));
      const answer = await send({ vx, vy, wz, ticket });
      if (ended.aborted) return;
      if (answer.error) return letGo(`Stopped: ${answer.error}. Press again to go on.`);
      const isLate = ticket && !answer.is_obeyed;
      say(state, answer.refusal ?? (isLate ? 'The link is too slow, so the robot stops.' : answer.activity));
      ticket = answer.ticket ?? '';
      await period;
    }
  }

  function changed(text = RESTING) {
    buttons.forEach((button, move) => button.classList.toggle('primary', [...held.values()].includes(move)));
    if (held.size && !hold) {
      hold = new AbortController();
      const { signal } = hold;
      // The timer of a hidden page is slow, and a release outside the window is never heard.
      for (const type of ['blur', 'pagehide', 'offline', 'contextmenu']) addEventListener(type, () => letGo(), { signal });
      document.addEventListener('visibilitychange', () => letGo(), { signal });
      addEventListener('keyup', (event) => release(event.code), { signal, capture: true });
      drive(signal);
    } else if (!held.size && hold) {
      hold.abort();
      hold = null;
      say(state, text);
      send({});
    }
  }

  /** @param {string | number} what @param {number} move */
  function press(what, move) {
    held.set(what, move);
    changed();
  }

  /** @param {string | number} what */
  function release(what) {
    held.delete(what);
    changed();
  }

  function letGo(text = RESTING) {
    held.clear();
    changed(text);
  }

  node.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
    const isOnButton = event.key === ' ' || event.key === 'Enter';
    const move = isOnButton ? buttons.indexOf(event.target) : MOVES.findIndex(({ keys }) => keys.includes(event.code));
    // Any other key stops: while Meta is down, macOS does not report that a key is released.
    if (move < 0 || event.ctrlKey || event.metaKey || event.altKey) return letGo();
    event.preventDefault();
    event.stopPropagation();
    if (!event.repeat) press(event.code, move);
  });
  node.addEventListener('focusout', (/** @type {FocusEvent} */ event) => node.contains(event.relatedTarget) || letGo());
  buttons.forEach((button, move) => {
    button.addEventListener('pointerdown', (/** @type {PointerEvent} */ event) => {
      if (event.button) return;
      // A finger that slides off the button must leave it, as a mouse does.
      if (button.hasPointerCapture(event.pointerId)) button.releasePointerCapture(event.pointerId);
      press(event.pointerId, move);
    });
    for (const type of ['pointerup', 'pointerleave', 'pointercancel']) {
      button.addEventListener(type, (/** @type {PointerEvent} */ event) => release(event.pointerId));
    }
    // A long touch must not open a menu.
    button.addEventListener('contextmenu', (/** @type {PointerEvent} */ event) => {
      event.preventDefault();
      if (event.pointerType !== 'mouse') event.stopPropagation();
    });
  });

  return { node, letGo: () => letGo(), focus: () => buttons[1].focus() };
}
