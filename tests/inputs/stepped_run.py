# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team in virtual time that a test advances, with the alerts that operators would see."""

from functools import partial

from muster.core.coordinator.base.effects import Warn
from muster.core.types import Stop, Submit, TaskSpec, TaskState


class SteppedRun:
    def __init__(self, run):
        self.run = run
        self._alerts = {}
        for name, robot in run.robots.items():
            robot._perform = partial(self._perform, name, robot._perform)
        run.begin()

    def _perform(self, robot, perform, effects):
        self._alerts |= {(robot, one.code): one for one in effects if isinstance(one, Warn)}
        perform(effects)

    def alert(self, code):
        """The texts of the active alerts with a code."""
        return ' '.join(x.text for x in self._alerts.values() if x.code == code and x.is_active)

    def send(self, robot, place):
        spec = TaskSpec(kind='go_to', stops=(Stop(place=place),), robot=robot)
        self.run.operators.ask(Submit(f'{robot} to {place}', spec))

    def is_done(self):
        return {one.state for one in self.run.ledger.tasks.values()} == {TaskState.DONE}

    def until(self, condition, within_s=60.0):
        agenda = self.run.agenda
        deadline = agenda.now + within_s
        while not condition():
            assert agenda.now < deadline, (self._alerts, self.run.ledger.tasks)
            agenda.run(agenda.now + 0.1)

    def always(self, condition, seconds):
        end = self.run.agenda.now + seconds
        self.until(lambda: not condition() or self.run.agenda.now >= end, seconds + 1)
        assert condition()
