# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a scenario in virtual time with the version of muster on the path, and times its leader.

The arguments are the scenario, the seconds of its warm-up, the seconds that are timed, and perhaps
the second of those at which the leader is killed. It prints one JSON object.
"""

from __future__ import annotations

import gc
import json
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from muster.core.hierarchy.host import Host
from muster.runtime.files.scenario_file import read_scenario

try:
    from muster.scenarios.play.rehearsal import Rehearsal
except ImportError:  # The release that is compared has it elsewhere.
    from muster.cli.play.rehearsal import Rehearsal

RESTART_S = 3.0


class _TimeIsUp(BaseException):
    """Ends a run at the same virtual time in every version."""


class LeaderClock:
    """The processor time of the steps and ticks of whichever robot controls the floor."""

    def __init__(self) -> None:
        self.is_on = False
        self.total_s = self.longest_s = 0.0
        Host.step, Host.tick = self._timed(Host.step), self._timed(Host.tick)

    def _timed(self, method: Callable[..., Any]) -> Callable[..., Any]:
        def timed(host: Host, *arguments: Any) -> Any:
            top = host.top_replica() if self.is_on else None
            if top is None or not top.is_leader:
                return method(host, *arguments)
            gc.disable()  # A collection would look through the objects of all robots.
            began = time.thread_time()
            try:
                return method(host, *arguments)
            finally:
                seconds = time.thread_time() - began
                gc.enable()
                self.total_s += seconds
                self.longest_s = max(self.longest_s, seconds)

        return timed


def play(scenario: Path, warm_up_s: float, seconds: float, kill_s: float = -1.0) -> dict[str, Any]:
    with suppress(ImportError):  # A robot has loaded its kernels before it leads.
        from muster.core.warm_up import warm

        warm()
    gc.set_threshold(200_000)
    clock, rehearsal = LeaderClock(), Rehearsal(read_scenario(scenario), 0)
    run, began = rehearsal._run, []

    def begin() -> None:
        clock.is_on = True
        began.append(time.process_time())

    def kill() -> None:
        robot = run.robots[run.leader]
        robot.crash()
        run.agenda.after(RESTART_S, robot.boot)

    def end() -> None:
        raise _TimeIsUp

    run.agenda.at(warm_up_s, begin)
    run.agenda.at(warm_up_s + seconds, end)
    if kill_s >= 0.0:
        run.agenda.at(warm_up_s + kill_s, kill)
    with suppress(_TimeIsUp):
        rehearsal.run()
        raise SystemExit(f'the run ended after {run.agenda.now} s: {run.trace[-1]}')
    walking = sum(bool(robot.body.doing[0]) for robot in run.robots.values())
    return {
        'cores': (time.process_time() - began[0]) / seconds,
        'leader_cores': clock.total_s / seconds,
        'longest_step_ms': 1e3 * clock.longest_s,
        'busy_share': walking / len(run.robots),
        'bites': run.bites,
        'closed_lanes': len(run.ledger.closed_lanes),
        'has_new_site': run.ledger.duty.sites is not None,
    }


if __name__ == '__main__':
    print(json.dumps(play(Path(sys.argv[1]), *map(float, sys.argv[2:]))))
