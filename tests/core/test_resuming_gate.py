# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Suspended work resumes only if every condition of the gate holds."""

from types import SimpleNamespace

import pytest

from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.gate import Gate
from muster.core.types import TaskSpec
from muster.core.waits import Wait, WaitKind

USUAL = {
    'has_lease': True,
    'is_stopped': False,
    'stopping_because': '',
    'is_held': True,
    'trouble': '',
    'has_tools': True,
    'lacking_zone': '',
}


def suspended(**facts):
    given = SimpleNamespace(**USUAL | facts)
    running = Running('task', 1, TaskSpec(kind='work'))
    running.is_suspended, running.stopping_because = True, given.stopping_because
    ledger = SimpleNamespace(holds=lambda *_: given.is_held, tasks={'task': given})
    given.running, given.displacement = running, None
    given.replica, given.config = SimpleNamespace(ledger=ledger), SimpleNamespace(me='r1')
    lease = SimpleNamespace(remaining=lambda now: 2.0)
    return Gate(
        given, lease, given, SimpleNamespace(suffice=lambda task: given.has_tools)
    ), running


@pytest.mark.parametrize('name', ['', *USUAL])
def test_any_one_condition_keeps_the_work_suspended(name):
    changed = {name: 'why' if USUAL[name] == '' else not USUAL[name]} if name else {}
    gate, running = suspended(**changed)
    gate.resume(running)
    assert running.is_suspended == bool(name)
    assert gate.body_lease_s(0.0) == (0.0 if name else 2.0)
    assert bool(gate.reason_to_end(running)) == (name in ('is_held', 'trouble', 'has_tools'))
    assert gate.wait == (Wait(WaitKind.ZONE, 'why') if name == 'lacking_zone' else None)


def test_work_without_a_lease_does_not_wait_for_its_zone():
    assert suspended(has_lease=False, lacking_zone='aisle')[0].wait is None
