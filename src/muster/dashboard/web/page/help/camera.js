// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The live picture of a robot that asks for help. An old picture is grey, and says how old it is. */

import { element, say } from '../parts/elements.js';
import { duration } from '../parts/words.js';

const STALE_S = 2;
const ANSWER_MS = 5000;

/** @param {string} robot */
export function camera(robot) {
  const canvas = element('canvas', { role: 'img', 'aria-label': `What the camera of ${robot} shows`, hidden: true });
  const caption = element('figcaption.quiet', {}, 'Fetching the picture …');
  const node = element('figure.camera', {}, canvas, caption);
  let [takenAt, askedAt, isAsking, trouble] = [0, -Infinity, false, ''];

  async function fetchPicture() {
    const response = await fetch(`help/${encodeURIComponent(robot)}/picture`, { signal: AbortSignal.timeout(ANSWER_MS) });
    const { data, media_type, age_s, error, missing } = await response.json();
    if (!data) return `No picture: ${error ?? missing}`;
    const bytes = Uint8Array.from(atob(data), (letter) => letter.charCodeAt(0));
    const image = await createImageBitmap(new Blob([bytes], { type: media_type }));
    Object.assign(canvas, { width: image.width, height: image.height, hidden: false });
    canvas.getContext('2d').drawImage(image, 0, 0);
    image.close();
    takenAt = askedAt - age_s * 1000;
    return '';
  }

  return {
    node,
    /** Call it often while the picture is seen. @param {number} periodMs between two pictures */
    async refresh(periodMs) {
      const age = (performance.now() - takenAt) / 1000;
      const isStale = !canvas.hidden && age > STALE_S;
      node.classList.toggle('stale', isStale);
      if (trouble || !canvas.hidden) say(caption, isStale ? `The picture is ${duration(age)} old. ${trouble}` : trouble);
      if (isAsking || performance.now() - askedAt < periodMs) return;
      [askedAt, isAsking] = [performance.now(), true];
      trouble = await fetchPicture().catch(() => 'No picture has come.');
      isAsking = false;
    },
  };
}
