// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

// Measures the page from inside, before any of its own scripts runs.
const probe = { frames: [], ways: [], bytes: 0, now: 0 };
globalThis.probe = probe;

function timed(act) {
  return (...values) => {
    const began = performance.now();
    act(...values);
    probe.now += performance.now() - began;
  };
}

const nextFrame = requestAnimationFrame;
globalThis.requestAnimationFrame = (act) => nextFrame(timed(act));
(function frame() {
  if (probe.now) probe.frames.push(probe.now);
  probe.now = 0;
  nextFrame(frame);
})();

globalThis.WebSocket = class extends WebSocket {
  set onmessage(act) {
    const hear = act && timed(act);
    super.onmessage = act && ((event) => {
      // The first message is the whole team.
      if (event.data.startsWith('{"patch"')) probe.bytes += event.data.length;
      hear(event);
    });
  }
};

addEventListener('DOMContentLoaded', () => {
  const name = document.getElementById('team-name');
  new MutationObserver(() => {
    const told = Number(name.textContent);
    if (told) nextFrame(() => probe.ways.push(Date.now() - told));
  }).observe(name, { childList: true, characterData: true, subtree: true });
});
