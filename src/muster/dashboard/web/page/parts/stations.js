// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Words and symbols for stations. */

/** @typedef {import('../types.js').Station} Station */

export const SIGNS = { ready: 'well', empty: 'well', full: 'well', faulty: 'ERROR', unknown: 'WARNING' };

/** @param {Station} station */
export function stockOf({ state, count, capacity }) {
  return count === undefined ? state : `${state}, ${count} of ${capacity}`;
}

/** @param {Station} station */
export function activityOf({ reason, loads, command, claims, waiting }) {
  return [
    reason,
    loads.join(', '),
    command?.is_open && `${command.name}: ${command.state}`,
    claims.length && `kept for ${claims.join(', ')}`,
    waiting && `${waiting} waiting`,
  ]
    .filter(Boolean)
    .join(' · ');
}
