// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Whether a task is done once, or makes a schedule. */

import { element } from '../parts/elements.js';
import { field, select } from './fields.js';

/** @param {boolean} isRecurring at the beginning */
export function recurrence(isRecurring) {
  const how = select([['', 'Once'], ['every', 'At an interval'], ['cron', 'By cron expression']]);
  const name = element('input', { required: true, maxlength: 64, placeholder: 'night_round' });
  const minutes = element('input', { type: 'number', min: 0.02, step: 'any', required: true, value: 60 });
  const cron = element('input', { required: true, placeholder: '0 6 * * 1-5' });
  const zone = element('input', { required: true, value: Intl.DateTimeFormat().resolvedOptions().timeZone });
  const missed = select([['', 'Make one task'], ['skip', 'Skip them']]);
  const overlap = select([['', 'Make another'], ['skip', 'Skip the occurrence']]);
  const node = element('div.pair');
  const first = field('Repeat', how);
  how.value = isRecurring ? 'every' : '';
  how.addEventListener('change', lay);
  node.append(first);
  lay();

  function lay() {
    while (first.nextSibling) first.nextSibling.remove();
    if (!how.value) return;
    const times =
      how.value === 'every'
        ? [field('Every, minutes', minutes)]
        : [field('Cron', cron, 'minute hour day month weekday'), field('Time zone', zone)];
    node.append(field('Schedule name', name), ...times, field('Missed occurrences', missed));
    node.append(field('While the last task is open', overlap));
  }

  return {
    node,
    /** As `muster.core.types.Schedule` without its task; null for a task that is done once. */
    read() {
      if (!how.value) return null;
      const times =
        how.value === 'every'
          ? { every_s: 60 * Number(minutes.value) }
          : { cron: cron.value.trim(), time_zone: zone.value.trim() };
      const skips = { skips_missed: Boolean(missed.value), skips_if_open: Boolean(overlap.value) };
      return { name: name.value.trim(), ...times, ...skips };
    },
  };
}
