# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the server remembers of conditions does not grow with the number that have ended."""

from muster.api import notices
from muster.api.notices import Conditions, Look
from muster.invariants import Record


def test_only_the_newest_ended_conditions_are_remembered(monkeypatch):
    monkeypatch.setattr(notices, 'MOST_ENDED', 5)
    conditions = Conditions()

    def hear(kind, robot):
        record = Record(at=1.0, steady=1.0, robot=robot, kind=kind, subject=robot)
        return conditions.take(Look(records=(record,)))[0].id

    lasting, first_ids = hear('robot_stopped', 'lasting'), []
    for robot in map(str, range(50)):
        first_ids.append(hear('robot_stopped', robot))
        hear('robot_released', robot)
    assert len(conditions._last_ids) <= 1 + 5 + 1
    assert hear('robot_stopped', '49') != first_ids[-1]
    assert hear('robot_released', 'lasting') == notices.end_id(lasting)
