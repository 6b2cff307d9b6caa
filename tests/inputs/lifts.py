# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot enters or leaves a lift only while it is known to stand open on the robot's level."""

from tests.cli.test_building_faults import CABIN_M, CABIN_X, GO, building
from tests.inputs.controllers import Controlled, in_turn, nothing, state

from muster.execution.building_status import (
    DISPUTED,
    INVALID,
    NEVER_HEARD,
    SILENT,
    STALE,
    BuildingStatus,
)

WORLD, UP = building('a'), GO | {'stops': ['lobby_a_top']}
BEFORE = (CABIN_X - CABIN_M - 0.3, 'a')


def open_at(*levels):
    return lambda now: state(now, lifts=['a'], levels=levels)


def never_heard(tmp_path):
    Controlled(tmp_path, WORLD, UP, nothing).waits_before(*BEFORE, NEVER_HEARD)


def silent(tmp_path):
    site = Controlled(tmp_path, WORLD, UP)
    site.until(lambda: site.body.executor.building.lift_open_at.get('a'))
    site.says = nothing
    site.waits_before(*BEFORE, SILENT)


def stale(tmp_path):
    site = Controlled(tmp_path, WORLD, UP, lambda now: open_at('ground')(7.0))
    site.waits_before(*BEFORE, STALE)


def invalid(tmp_path):
    Controlled(tmp_path, WORLD, UP, open_at('ground', 'top')).waits_before(*BEFORE, INVALID)
    Controlled(tmp_path, WORLD, UP, open_at('L0')).waits_before(*BEFORE, 'L0')


def restarted(tmp_path):
    """The robot restarts during a ride, and hears nothing of the lift."""
    site = Controlled(tmp_path, WORLD, UP)
    site.until(lambda: site.body.executor.whereabouts.is_riding)
    site.says = nothing
    site.restart()
    site.always(lambda: site.cabin_m < CABIN_M - 0.3, 15.0)
    assert site.body.executor.building.alert
    site.says = None
    site.until(lambda: site.is_done)


def contradictory(tmp_path):
    says = in_turn(open_at('ground'), open_at('top'))
    Controlled(tmp_path, WORLD, UP, says).waits_before(*BEFORE, DISPUTED)

    status = BuildingStatus()
    for now, out_of_service, is_out in (
        (0, ['a'], True),
        (1, [], True),
        (5, None, True),
        (6, [], False),
    ):
        status.expire(now)
        status.hear({}, {'a': 'ground'}, out_of_service)
        assert bool(status.out_of_service) == is_out
