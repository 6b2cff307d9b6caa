// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The result of a task that has ended: its values, its pictures, and its other files to download. */

import { element } from '../parts/elements.js';
import { plain } from '../parts/words.js';

/** @param {string} id of the task @returns {Promise<Node[]>} nothing if it has no result */
export async function result(id) {
  const address = `tasks/${encodeURIComponent(id)}/result`;
  const { values = {}, files = [], error } = await fetch(address)
    .then((response) => response.json())
    .catch(() => ({ error: 'the server has not answered' }));
  if (error) return [element('p.quiet', {}, `The result cannot be shown: ${error}.`)];
  const facts = Object.entries(values).map(([name, value]) => {
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return element(text.length > 14 ? 'div.wide' : 'div', {}, element('dt', {}, plain(name)), element('dd', {}, text));
  });
  const links = files.map((/** @type {{name: string, size: number}} */ { name, size }) => {
    const href = `${address}/${encodeURIComponent(name)}`;
    const link = element('a', { href, download: name }, `${name} (${Math.ceil(size / 1000)} kB)`);
    if (!/\.(png|jpe?g)$/i.test(name)) return element('p', {}, link);
    const picture = element('img', { src: href, alt: `The picture ${name} of ${id}`, loading: 'lazy' });
    picture.addEventListener('error', () => picture.replaceWith(element('p.quiet', {}, 'The picture cannot be shown.')));
    return element('figure', {}, picture, element('figcaption', {}, link));
  });
  if (!facts.length && !links.length) return [];
  return [element('h3', {}, 'Result'), ...(facts.length ? [element('dl.facts', {}, ...facts)] : []), ...links];
}
