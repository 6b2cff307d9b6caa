# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A leader's vehicle service on a real ledger. The test writes the states of its one vehicle."""

import random
from dataclasses import replace as changed
from types import SimpleNamespace

from msgspec.structs import replace
from tests.core.ledger.stage import Stage, name
from tests.small_sites import STREET

from muster.core.coordinator.base.events import BrokerLinked, VehicleHeard, VehicleStopAsked
from muster.core.floor.controller import TrafficController
from muster.core.ledger.commands import Award, AwardTasks, JoinRobot, SetFloor
from muster.core.ledger.features import SUPPORTED
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import ActionStatus, VehicleOrder
from muster.core.site.rules import RouteConditions
from muster.core.types import Instant, Stop
from muster.extensions.vehicles.rules.service import VehicleService
from muster.runtime.configure import coordinator_config
from muster.runtime.files.team_file import Team

from .member import Member
from .values import state

TEAM = {
    'team': 'depot',
    'world': 'site',
    'robots': [{'name': 'a', 'start': (0, 2, 0)}],
    'skills': {'go_to': {}, 'pick': {'duration_s': 5}, 'drop': {'duration_s': 7}},
}
CONFIG = coordinator_config(Team.model_validate(TEAM), STREET, 'a')


class Depot(Member):
    """Whatever is proposed in one round is committed before the next."""

    has_proposals = False

    def __init__(self, **vehicle):
        super().__init__()
        self.stage, self.now, self.quorum_age_s, self._proposed = Stage(), 100.0, 0.0, {}
        self.ledger, self.ledger.enabled = self.stage.ledger, int(SUPPORTED)
        self.raft.quorum_heard_at = lambda now: now - self.quorum_age_s
        self.raft.config = SimpleNamespace(election_min_s=1.0)
        self.config = changed(
            CONFIG, vehicles={'cart': VehicleConfig('cart', **{'radius_m': 0.5} | vehicle)}
        )
        self.service = VehicleService(self.config, self, random.Random(0), lambda: None)
        self.service.take(BrokerLinked(True), self.now)
        self.state, self.is_silent = state(order_id='', nodes_left=0), False
        self.elect()
        self.run(1)
        self.stage.do(JoinRobot('cart', 1, self.now, int(SUPPORTED)))

    def elect(self):
        self.controller = TrafficController(CONFIG.floor, self.ledger.floor, self.now, ['cart'])

    def propose(self, key, command):
        self._proposed[key] = command

    def is_under_way(self, key):
        return key in self._proposed

    def heard(self, vehicle, incarnation, heartbeat, now):
        self.heartbeat = heartbeat

    def run(self, seconds=2, **fields):
        """The vehicle reports its state in every round, with some changed fields."""
        self.state = replace(self.state, **fields)
        for _ in range(round(4 * seconds)):
            self.now += 0.25
            if not self.is_silent:
                self.service.take(VehicleHeard('cart', self.state), self.now)
            self.service.tick(
                self.config, self, self.controller, self, Instant(self.now, self.now)
            )
            holds = self.controller.decide(self.ledger.floor, RouteConditions(), self.now)
            for command in (*self._proposed.values(), SetFloor(holds)):
                self.stage.do(command)
            self._proposed.clear()

    def give(self, kind='go_to', places='b', **fields):
        self.stage.submit(kind=kind, stops=tuple(map(Stop, places)), **fields)
        self.stage.do(
            AwardTasks((Award(name(len(self.ledger.tasks)), 1, 'cart', 0.0, ''),), self.now)
        )
        self.run()
        return self

    def stop(self, is_stopped=True):
        self.service.take(VehicleStopAsked('cart', is_stopped), self.now)

    def accept(self):
        self.run(
            order_id=self.orders[-1].id,
            update=self.orders[-1].update,
            last_sequence=0,
            nodes_left=1,
        )

    def arrive(self, status=ActionStatus.FINISHED, **fields):
        """The vehicle reports the end of its newest order."""
        order, end = self.orders[-1], self.orders[-1].nodes[-1]
        assert end.is_released
        actions = {order.action.id: status} if order.action else {}
        self.run(
            order_id=order.id,
            update=order.update,
            last_sequence=end.sequence,
            pose=end.pose,
            nodes_left=0,
            actions=actions,
            **fields,
        )

    @property
    def orders(self):
        return list(dict.fromkeys(x for _, x in self.published if isinstance(x, VehicleOrder)))

    @property
    def trips(self):
        return [(x.nodes[-1].place, x.action and x.action.type) for x in self.orders]

    @property
    def view(self):
        return self.service.views(self)[0]

    @property
    def alerts(self):
        """The operations that each active alert offers."""
        active = (one for one in self.service.alerts(Instant(self.now, self.now)) if one.is_active)
        return {one.code: [x.operation for x in one.remedies] for one in active}
