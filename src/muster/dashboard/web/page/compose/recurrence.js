// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Whether a task is done once, or makes a schedule or a standing order. */

import { element } from '../parts/elements.js';
import { bound, field, select } from './fields.js';

/** @typedef {Record<string, string>} TypedTimes `how` is empty for a task that is done once */

/** @param {Record<string, any> | undefined} schedule as `muster.core.types.Schedule` @returns {TypedTimes} */
export function typedTimes(schedule) {
  const { name = '', every_s = 3600, after_success_s = 0, cron = '', whenever = '', time_zone = 'UTC', skips_missed, skips_if_open } = schedule ?? {};
  return {
    how: !schedule ? '' : whenever ? 'whenever' : after_success_s ? 'success' : cron ? 'cron' : 'every',
    name,
    minutes: String((after_success_s || every_s) / 60),
    cron,
    zone: cron ? time_zone : Intl.DateTimeFormat().resolvedOptions().timeZone,
    whenever,
    missed: skips_missed ? 'skip' : '',
    overlap: skips_if_open ? 'skip' : '',
  };
}

/** As `muster.core.types.Schedule` without its task. @param {TypedTimes} typed */
export function readTimes({ how, name, minutes, cron, zone, whenever, missed, overlap }) {
  const seconds = +(60 * Number(minutes)).toPrecision(12);
  const times = {
    every: { every_s: seconds },
    success: { after_success_s: seconds, skips_missed: false },
    cron: { cron: cron.trim(), time_zone: zone.trim() },
    whenever: { whenever },
  }[how];
  return { name: name.trim(), skips_missed: Boolean(missed), skips_if_open: Boolean(overlap), ...times };
}

/** @param {TypedTimes} typed @param {import('../types.js').Document} now @param {boolean} exists it keeps its name, and stays a schedule */
export function recurrence(typed, now, exists) {
  const stations = Object.values(now.stations).flatMap(({ name, group }) => [group, name]);
  const sources = [...new Set(stations.filter(Boolean))].map((name) => [name, name]);
  const ways = [['', 'Once'], ['every', 'At an interval'], ['cron', 'By cron expression'], ['success', 'After its last success'], ['whenever', 'Whenever a station is ready']];
  const how = bound(select(ways.slice(Number(exists), sources.length ? undefined : -1), {}, typed.how), typed, 'how');
  /** @param {string} label @param {string} name @param {HTMLElement} input */
  const of = (label, name, input, help = '') => field(label, bound(input, typed, name), help);
  const name = of('Schedule name', 'name', element('input', { required: true, readonly: exists, maxlength: 64, placeholder: 'night_round' }));
  const skips = [
    of('Missed occurrences', 'missed', select([['', 'Make one task'], ['skip', 'Skip them']])),
    of('While the last task is open', 'overlap', select([['', 'Make another'], ['skip', 'Skip the occurrence']])),
  ];
  const minutes = (/** @type {string} */ label) => of(label, 'minutes', element('input', { type: 'number', min: 0, step: 'any', required: true }));
  const fields = {
    every: () => [name, minutes('Every, minutes'), ...skips],
    success: () => [name, minutes('Due after, minutes')],
    cron: () => [
      name,
      of('Cron', 'cron', element('input', { required: true, placeholder: '0 6 * * 1-5' }), 'minute hour day month weekday'),
      of('Time zone', 'zone', element('input', { required: true })),
      ...skips,
    ],
    whenever: () => [name, of('Station', 'whenever', select([['', 'choose'], ...sources], { required: true }, typed.whenever))],
  };
  const first = field('Repeat', how);
  const node = element('div.pair', {}, first);
  how.addEventListener('change', lay);
  lay();

  function lay() {
    while (first.nextSibling) first.nextSibling.remove();
    node.append(...(fields[typed.how]?.() ?? []));
  }

  return node;
}
