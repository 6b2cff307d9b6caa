# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that obeys a stop and still brakes has answered, however slow its own clock is."""

from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

import pytest
from tests.ros.test_meant_release import Namespace

from muster.client.jobs.link import until
from muster.client.ros import brakes, queries
from muster.client.transport import StopReport
from muster.core.stops.keeper import StopKeeper
from muster.ros.base.estop_topic import EstopTopic

Stop = Callable[..., tuple[StopReport, float]]


@pytest.fixture
def stop(monkeypatch: pytest.MonkeyPatch) -> Stop:
    """Stop all, in virtual time. Only `r1` runs, and its body stands after `stands_at` seconds."""
    clock = SimpleNamespace(now=0.0)
    clock.monotonic = lambda: clock.now
    for module in (brakes, queries):
        monkeypatch.setattr(module, 'time', clock)
    monkeypatch.setattr(queries, 'until', lambda *given: until(*given, clock.monotonic))

    def run(stands_at: float, roster: tuple[str, ...] = ('r1',)) -> tuple[StopReport, float]:
        node: Any = Namespace(None)
        node.get_topic_names_and_types = list
        keeper = StopKeeper('r1', roster, 'process')
        EstopTopic(
            node, keeper, lambda: roster, None, lambda _, x: x if clock.now >= stands_at else None
        )
        observer = SimpleNamespace(robots={}, departed=lambda _: set())
        link: Any = SimpleNamespace(
            brakes=brakes.Brakes(node), observer=observer, opened_at=-60.0, stops_under_way=0
        )
        job = queries.estop(link, (), True, 'alice')
        try:
            while True:
                next(job)
                clock.now += 0.05
        except StopIteration as end:
            return end.value, clock.now

    return run


def test_a_stop_waits_for_a_body_that_brakes_in_a_slow_simulator(stop: Stop) -> None:
    report, _ = stop(stands_at=4.4)
    assert (report.done, report.silent, report.braking, report.troubles) == (('r1',), (), (), ())


def test_a_body_whose_clock_stands_is_reported_as_braking(stop: Stop) -> None:
    report, seconds = stop(stands_at=60.0)
    assert (report.done, report.silent, report.braking) == ((), ('r1',), ('r1',))
    assert report.troubles == (
        'r1 has acknowledged the stop, but was still braking at its last answer',
    )
    assert seconds == pytest.approx(queries.STAND_S, abs=0.1)


def test_a_braking_robot_does_not_delay_the_warning_about_a_silent_one(stop: Stop) -> None:
    report, seconds = stop(stands_at=4.4, roster=('r1', 'r2'))
    assert (report.silent, report.braking) == (('r1', 'r2'), ('r1',))
    assert [x[:19] for x in report.troubles] == ['r2 has not answered', 'r1 has acknowledged']
    assert seconds == pytest.approx(queries.BRAKE_S, abs=0.1)
