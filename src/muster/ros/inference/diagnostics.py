# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Describes a robot's models for `/diagnostics`."""

from __future__ import annotations

from copy import copy

from diagnostic_msgs.msg import DiagnosticStatus, KeyValue

from muster.models.serving.model_cache import ModelCache
from muster.models.serving.respondent import Respondent
from muster.ros.base.diagnostics import Level
from muster.ros.inference.model_exchange import ModelExchange


def cache_status(robot: str, cache: ModelCache) -> DiagnosticStatus:
    """What all ladders have loaded."""
    processes = cache.processes
    shared = sum(len(one.seats) > 1 for one in processes)
    memory_mb = sum(one.memory_bytes for one in processes) / 1e6
    words = f'{len(processes)} models have a process, {shared} of them for several ladders'
    values = {'memory_mb': f'{memory_mb:.0f}', 'found_loaded': f'{cache.hits.rate:.3g}'}
    return _told(robot, 'models', Level.OK, words, values)


def sharing_status(robot: str, name: str, exchange: ModelExchange) -> DiagnosticStatus:
    """Who has answered the questions of this robot."""
    counts = exchange.answered_by
    words = f'{counts.total() - counts[""]} of {counts.total()} questions were answered'
    values = {f'by {who}' if who else 'unanswered': str(counts[who]) for who in sorted(counts)}
    return _told(robot, f'{name} shared', Level.OK, words, values)


def ladder_status(robot: str, name: str, respondent: Respondent, workers: int) -> DiagnosticStatus:
    governor = copy(respondent.governor)  # its own thread may change the rung meanwhile
    level, words = Level.OK, f'{governor.name} answers'
    if governor.is_safe:
        level, words = Level.ERROR, 'no model answers: the robot does what is safe without one'
    elif governor.rung:
        level = Level.WARN
        place = f'rung {governor.rung + 1} of {len(governor.ladder.rungs)}'
        words = f'{governor.name} answers, {place}'
    values = {'rung': governor.name, 'slowness': f'{governor.slowness:.3g}'}
    values['tier'] = str(0 if governor.is_safe else governor.rung + 1)
    values['workers'] = str(workers)
    if (in_charge := respondent.in_charge) is not None:
        values['answer_ms'] = f'{1e3 * in_charge.measured_s:.3g}'
        if energy_j := in_charge.entry.energy_j or in_charge.measured_s * in_charge.power_w:
            values['answer_j'] = f'{energy_j:.3g}'
        if in_charge.loaded.provider:
            values['provider'] = in_charge.loaded.provider
    for rung, flaw in zip(governor.ladder.rungs[: governor.rung], governor.flaws, strict=False):
        if flaw:
            values[f'{rung.name} failed'] = flaw
    if respondent.memory.hits.wanted:
        values['reused'] = f'{respondent.memory.hits.rate:.3g}'
    return _told(robot, name, level, words, values)


def _told(
    robot: str, name: str, level: Level, words: str, values: dict[str, str]
) -> DiagnosticStatus:
    return DiagnosticStatus(
        level=bytes([level]),
        name=f'{robot}: {name}',
        message=words,
        hardware_id=robot,
        values=[KeyValue(key=key, value=value) for key, value in values.items()],
    )
