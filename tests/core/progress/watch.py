# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A monitor of progress beside a controller, seen through its alerts and its answers to robots."""

from tests.core.floor.desk import Desk
from tests.small_sites import CORRIDOR

from muster.core.floor.messages import Stall
from muster.core.progress.alerts import RobotAlerts
from muster.core.progress.monitor import ProgressMonitor
from muster.core.waits import Wait


def waiting(seconds, kind, blocked_by='', detail='', **fields):
    return Stall(seconds, wait=Wait(kind, blocked_by, detail), **{'waited_s': seconds} | fields)


class Watch(Desk):
    def __init__(self, world=CORRIDOR, age_s=10.0, **options):
        super().__init__(world, **options)
        self.monitor = ProgressMonitor(self.graph, self.controller.walkers, self.now - age_s)
        self.halts, self.roadmap, self._alerts = {}, world.roadmap(), RobotAlerts()

    def alerts(self, seconds=1):
        """Let time pass, and return the code of the alert that names each robot."""
        self.wait(seconds)
        for name, report in self.reports.items():
            self.monitor.heard(name, report)
        self.monitor.tick(self.roadmap, self.conditions, self.halts, self.now)
        self.controller.note_stalls(self.monitor.stuck, self.monitor.deadlocked)
        self.lines = self._alerts.lines(
            self.monitor.findings, self.controller.walkers, self.roadmap, self.now
        )
        named = [(line.subject.name, line.code) for line in self.lines]
        assert len(dict(named)) == len(named)
        return dict(named)

    def walks(self, *path, name='me', **fields):
        self.report(name, path[0], path=path, needs_floor=False, **fields)

    def answer(self, name='me'):
        return self.monitor.complete(name, super().answer(name))

    def barred_by(self, seconds=1):
        self.alerts(seconds)
        return self.answer().waits_for if self.answer().is_barred else ''
