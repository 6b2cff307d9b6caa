# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""cpu_starvation and model_kill, done for real to a robot's own policy process (`walks_by`)."""

from __future__ import annotations

import statistics
from collections.abc import Mapping

import psutil

from muster.core.types import ConfigurationError
from muster.runtime.faults.failures import Failure
from muster_sim.failures.computer import FanFailure
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import Bodies, Injury, Motion
from muster_sim.failures.networks import ModelKill, NetworkFailure
from muster_sim.verdict import NotYetError

LEAST_REPLIES = 25
"""That must have been measured under starvation."""
MOST_SHARE = 0.95
"""Busy processes of real-time priority must leave their core some time."""
SLOWER = 1.5
"""Factor by which starvation must raise the median or the mean latency. A simulation that outruns
real time fits most of its requests into the pauses of the busy processes, which spares the
median."""


class CpuStarvation(Injury):
    """Has taken effect when the measured latency has risen while the busy processes spin."""

    settles_s = 2.0

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        if self.severity > MOST_SHARE:
            raise ConfigurationError(f'with `walks_by`, give a severity of at most {MOST_SHARE:g}')
        self._link = bodies.computers.policy_links[robot]
        if self._link.process is None or not self._link.latencies:
            raise NotYetError('its policy process does not run')
        self._before_s = statistics.median(self._link.latencies)
        self._mean_before_s = statistics.fmean(self._link.latencies)
        self._replies = self._link.replies
        self._latencies: list[float] = []

    def impair(self, injuries: Injuries) -> None:
        injuries.starved_share[self.robot] = max(injuries.starved_share[self.robot], self.severity)

    def look(self, motion: Motion) -> None:
        link = self._link
        if link.starvation and not link.starvation.has_begun:
            self.elapsed_s = 0.0  # processes start in real time, which simulated time can outrun
        elif link.starvation and link.replies > self._replies:
            self._latencies.append(link.latencies[-1])
        self._replies = link.replies
        self.has_bitten = len(self._latencies) >= LEAST_REPLIES and (
            statistics.median(self._latencies) > SLOWER * self._before_s
            or statistics.fmean(self._latencies) > SLOWER * self._mean_before_s
        )

    def proof(self) -> tuple[str, Mapping[str, float]]:
        during = self._latencies or [0.0]
        before, median, worst = (
            1e3 * one for one in (self._before_s, statistics.median(during), max(during))
        )
        detail = f'median latency {before:.2f} -> {median:.2f} ms, at worst {worst:.1f} ms'
        return detail, {'before_ms': before, 'median_ms': median, 'worst_ms': worst}


class ModelProcessKill(Injury):
    """Has taken effect when the process is gone, and the robot's process has replied since."""

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._link = bodies.computers.policy_links[robot]
        if self._link.process is None or not self._link.latest.best_pid:
            raise NotYetError('the best rung of its ladder has no process to kill')
        self._earlier = len(self._link.killed)
        self._replies_when_gone: int | None = None
        self._pid = 0

    def impair(self, injuries: Injuries) -> None:
        injuries.network_flaws[self.robot, 0] = ModelKill.flaw

    def look(self, motion: Motion) -> None:
        link = self._link
        if self._replies_when_gone is not None:
            self.has_bitten = link.replies > self._replies_when_gone
        elif link.killed[self._earlier :] and _is_gone(link.killed[self._earlier]):
            self._pid, self._replies_when_gone = link.killed[self._earlier].pid, link.replies

    def proof(self) -> tuple[str, Mapping[str, float]]:
        if not self._pid:
            return 'the process of its best rung still runs', {}
        detail = f'pid {self._pid} gone after SIGKILL; it walks by {self._link.latest.rung!r}'
        return detail, {'pid': self._pid}


OF_POLICY_PROCESSES: Mapping[str, type[Injury]] = {
    'cpu_starvation': CpuStarvation,
    'model_kill': ModelProcessKill,
}


def injury_for(name: str, usual: type[Injury] | None, has_process: bool) -> type[Injury]:
    """The class that carries out a failure on a robot with or without its own policy process.

    Raises
    ------
    ConfigurationError
        the failure could have no effect on this robot.
    """
    if has_process and name in OF_POLICY_PROCESSES:
        return OF_POLICY_PROCESSES[name]
    if usual is None:
        raise ConfigurationError(
            'the simulator runs its policy; give the robot `walks_by` in the team file, or '
            '`ladders`'
        )
    if has_process and issubclass(usual, NetworkFailure | FanFailure):
        raise ConfigurationError(
            f'{name} acts on a simulated ladder, but the robot runs its own (`walks_by`); use '
            'cpu_starvation or model_kill'
        )
    return usual


def _is_gone(process: psutil.Process) -> bool:
    try:
        return not process.is_running() or bool(process.status() == psutil.STATUS_ZOMBIE)
    except psutil.NoSuchProcess:
        return True
