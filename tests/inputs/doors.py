# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot passes a door that has a controller only while it is known to be open."""

from tests.cli.test_building_faults import DOOR, GO
from tests.inputs.controllers import Controlled, in_turn, nothing, state

from muster.execution.building_status import DISPUTED, INVALID, NEVER_HEARD, SILENT, STALE

GATE = DOOR['doors'][0]
WORLD = DOOR | {
    'doors': [GATE | {'has_controller': True}],
    'places': {'a': {'x': -2, 'y': 0}, 'b': {'x': 3.5, 'y': 0}},
}
BEFORE = (1.6, 'gate')


def is_open(now):
    return state(now, ['gate'])


def never_heard(tmp_path):
    Controlled(tmp_path, WORLD, GO, nothing).waits_before(*BEFORE, NEVER_HEARD)
    Controlled(tmp_path, WORLD | {'doors': [GATE]}, GO, nothing).waits_before(*BEFORE, NEVER_HEARD)
    site = Controlled(tmp_path, WORLD | {'doors': [GATE | {'has_controller': False}]}, GO, nothing)
    site.until(lambda: site.is_done)
    assert not site.body.executor.building.alert


def silent(tmp_path):
    site = Controlled(tmp_path, WORLD, GO, is_open)
    site.until(lambda: site.body.executor.building.is_door_open.get('gate'))
    site.says = nothing
    site.waits_before(*BEFORE, SILENT)


def stale(tmp_path):
    Controlled(tmp_path, WORLD, GO, lambda now: is_open(7.0)).waits_before(*BEFORE, STALE)
    unstamped = Controlled(tmp_path, WORLD, GO, lambda now: is_open(0.0))
    unstamped.until(lambda: unstamped.is_done)


def invalid(tmp_path):
    site = Controlled(tmp_path, WORLD, GO, lambda now: state(now, ['gate'], ['gate']))
    site.waits_before(*BEFORE, INVALID)


def restarted(tmp_path):
    site = Controlled(tmp_path, WORLD, GO, lambda now: state(now, shut_doors=['gate']))
    site.until(lambda: site.body.executor.is_held)
    site.says = nothing
    site.restart()
    site.waits_before(*BEFORE, NEVER_HEARD)

    site = Controlled(tmp_path, WORLD, GO, lambda now: state(1e9 + now, shut_doors=['gate']))
    site.until(lambda: site.body.executor.is_held)
    site.says = is_open  # the controller has restarted with its clock in 1970
    site.until(lambda: site.is_done, 15.0)


def contradictory(tmp_path):
    says = in_turn(is_open, lambda now: state(now, shut_doors=['gate']))
    Controlled(tmp_path, WORLD, GO, says).waits_before(*BEFORE, DISPUTED)
