# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A rehearsed robot before a door or a lift, whose controller says what a test wants."""

from tests.cli.test_building_faults import Site

from muster.execution.building_status import Stamp


class Controlled(Site):
    """`says` turns the time into the fields of a `BuildingState`, or None for silence. Without
    it, the simulated building tells the truth. The body has no range sensor."""

    def __init__(self, folder, world, task, says=None):
        self.says = says
        super().__init__(folder, world, task, [{'start': [-2, 0, 0]}])
        self._truth, self.building.show = self.building.show, self._show
        self.restart()  # it has heard the truth while the team formed

    def _show(self, status, now):
        if self.says is None:
            self._truth(status, now)
        elif (fields := self.says(self.run.agenda.now)) is not None:
            status.expire(now)
            status.hear_lists(*fields)

    def restart(self):
        self.kill(lasts_s=0.5)
        self.until(lambda: self.body.executor is not None)

    def waits_before(self, x, name, cause):
        """The robot stays before a line and says why, and goes on once the controller is sound."""
        status = self.body.executor.building
        self.until(lambda: status.alert or self.body.pose.x >= x)
        self.always(lambda: self.body.pose.x < x, 2.0)
        for text in (status.alert, self.body.last.activity):
            assert f'{name}:' in text
            assert cause in text
        self.says = None
        self.until(lambda: self.is_done)
        assert not status.alert


def state(stamp_s, open_doors=(), shut_doors=(), lifts=(), levels=()):
    return open_doors, shut_doors, lifts, levels, Stamp('state', stamp_s)


def nothing(now):
    return None


def in_turn(first, second):
    """Two controllers that each report once a second."""
    return lambda now: (first if now % 1.0 < 0.8 else second)(now)
