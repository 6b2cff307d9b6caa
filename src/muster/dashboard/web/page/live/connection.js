// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The live connection to the server. It comes back by itself, sooner at first and then less often. */

const FIRST_WAIT_MS = 500;
const LONGEST_WAIT_MS = 5000;
/** The server speaks several times a second: after so long, the line is dead, whatever it says. */
const SILENCE_MS = 8000;

/**
 * @param {object} hear
 * @param {(message: any) => void} hear.message
 * @param {(isLive: boolean) => void} hear.change
 */
export function connect({ message, change }) {
  let wait = FIRST_WAIT_MS;
  let timer = 0;

  function open() {
    clearTimeout(timer);
    const scheme = location.protocol === 'https:' ? 'wss' : 'ws';
    const socket = new WebSocket(`${scheme}://${location.host}${new URL('live', location.href).pathname}`);
    let watchdog = setTimeout(lose, SILENCE_MS);

    socket.onmessage = ({ data }) => {
      clearTimeout(watchdog);
      watchdog = setTimeout(lose, SILENCE_MS);
      wait = FIRST_WAIT_MS;
      change(true);
      message(JSON.parse(data));
    };
    socket.onclose = lose;

    function lose() {
      clearTimeout(watchdog);
      socket.onclose = socket.onmessage = null;
      socket.close();
      change(false);
      timer = setTimeout(open, wait);
      wait = Math.min(wait * 1.7, LONGEST_WAIT_MS);
    }
  }

  open();
  // Whoever comes back to the page, or to the network, does not want to wait.
  for (const event of ['online', 'focus']) {
    addEventListener(event, () => {
      if (timer && document.body.dataset.link === 'lost') open();
    });
  }
}
