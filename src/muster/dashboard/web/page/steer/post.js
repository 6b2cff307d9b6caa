// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** The server waits 15 s for the team, and then says that the outcome is unknown. */
const PATIENCE_MS = 25000;

/**
 * Send something to the server.
 *
 * @param {string} where
 * @param {Record<string, any>} what
 * @param {AbortSignal} [signal]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<any>} its answer, or `error`; `unknown` where none came
 */
export async function post(where, what, signal = AbortSignal.timeout(PATIENCE_MS), headers = {}) {
  try {
    const response = await fetch(where, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'Muster-Dashboard': '1', ...headers },
      body: JSON.stringify(what),
      signal,
    });
    const isJson = response.headers.get('Content-Type')?.includes('json');
    if (response.status === 413 && !isJson) return { error: 'A proxy refuses so long a request; raise its limit.' };
    const answer = await response.json();
    if (response.status === 504) return { unknown: true };
    return response.ok ? answer : { error: answer.error ?? answer.detail, status: response.status };
  } catch {
    return { unknown: true };
  }
}
