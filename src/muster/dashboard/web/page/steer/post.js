// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * Send something to the server.
 *
 * @param {string} where
 * @param {Record<string, any>} what
 * @returns {Promise<any>} its answer; `unknown` where none came
 */
export async function post(where, what) {
  try {
    const response = await fetch(where, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(what),
    });
    const isJson = response.headers.get('Content-Type')?.includes('json');
    if (response.status === 413 && !isJson) return { error: 'A proxy refuses so long a request; raise its limit.' };
    return await response.json();
  } catch {
    return { unknown: true };
  }
}
