# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams with only odometry in an open hall. The run fails if two bodies come within 0.5 m."""

from functools import partial

from tests.traffic.floors import Site, hall

from muster.core.coordinator.base.effects import Warn
from muster.core.types import Pose2D
from muster.simulation.faults import Crash

STARTS = ((0, 0), (6, 2), (4, 0), (0, 4), (3, 4), (6, 4))


class Team(Site):
    """r2 starts between r0 and the place p3_0."""

    def __init__(self, folder, squads=1, off=(), **more):
        more = {'has_neighbours': False, 'coordination': {'timing': 'wifi'}} | more
        faults = (Crash(0.05, 1e6, off),) if off else ()
        starts = STARTS[: 3 * squads]
        super().__init__(
            folder, hall(4, 3), starts, 0, squads, pose_error_m=0.01, faults=faults, **more
        )
        self.robots, self._raised = self.run.robots, {}
        for robot in self.robots.values():
            robot._perform = partial(self._hear, robot.name, robot._perform)

    @property
    def alerts(self):
        """The text of each code that a robot has raised; empty if all have cleared it."""
        return {code: text for (_, code), text in sorted(self._raised.items(), key=lambda x: x[1])}

    def _hear(self, robot, perform, effects):
        self._raised |= {
            (robot, x.code): x.text * x.is_active for x in effects if isinstance(x, Warn)
        }
        perform(effects)

    def wait(self, seconds):
        self.run.agenda.run(self.run.agenda.now + seconds)

    def ask(self, request):
        self.run.operators.ask(request)
        self.until(lambda: request.request_id in self.run.operators.answers, 15)
        return self.run.operators.answers[request.request_id]

    def carry(self, robot, x, y):
        self.robots[robot].body.carried_to(Pose2D(x, y))
        self.run.traffic.crowd.appears(robot, Pose2D(x, y))

    def restart(self, *names, meanwhile=lambda: None):
        for name in names:
            self.robots[name].crash()
        self._raised = {key: text for key, text in self._raised.items() if key[0] not in names}
        self.wait(2)
        meanwhile()
        for name in names:
            self.robots[name].boot()
        self.wait(5)

    def crosses(self):
        """r0 walks to the far end of the row on which r2 starts."""
        self.submit('p3_0', robot='r0')
        self.until_all_done(60)
