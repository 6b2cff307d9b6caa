// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Sounds when a banner appears, and again until somebody touches the page. It is off at first. */

import { icon, show } from './parts/elements.js';

const REPEAT_MS = 5000;
const TONES_HZ = [880, 660, 880];
const TONE_S = 0.18;

/**
 * @param {HTMLButtonElement} button switches it on and off
 * @returns {(titles: string[]) => void} takes the titles of the banners that are shown
 */
export function alarm(button) {
  /** Browsers allow one only after a click. @type {AudioContext | null} */
  let audio = null;
  /** @type {string[]} */
  let known = [];
  let timer = 0;
  const sign = icon('silent');
  button.append(sign);
  button.addEventListener('click', () => {
    audio?.close();
    audio = audio ? null : new AudioContext();
    button.setAttribute('aria-pressed', String(Boolean(audio)));
    show(sign, audio ? 'sound' : 'silent');
    play();
  });
  const hush = () => clearInterval(timer);
  for (const event of ['pointerdown', 'keydown']) addEventListener(event, hush);

  function play() {
    if (!audio) return;
    const volume = new GainNode(audio, { gain: 0.25 });
    volume.connect(audio.destination);
    for (const [index, frequency] of TONES_HZ.entries()) {
      const tone = new OscillatorNode(audio, { frequency, type: 'triangle' });
      tone.connect(volume);
      tone.start(audio.currentTime + index * TONE_S);
      tone.stop(audio.currentTime + (index + 1) * TONE_S);
    }
  }

  return (titles) => {
    const isNews = titles.some((title) => !known.includes(title));
    known = titles;
    if (isNews || !titles.length) hush();
    if (!isNews || !audio) return;
    play();
    timer = setInterval(play, REPEAT_MS);
  };
}
