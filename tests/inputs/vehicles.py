# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots keep off all floor where a vehicle may be. Its messages pass the real codec."""

import json
from dataclasses import replace

from tests.inputs.stepped_run import SteppedRun
from tests.simulation.vehicles.yard import Yard
from tests.vda5050.peer import header, node, position, state

from muster.core.types import ClearFloor, Pose2D, separation
from muster.extensions.vehicles.simulation.faults import RESTART, VehicleTrouble
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.extensions.vehicles.vda5050.codec import Publication
from muster.simulation.faults import Crash

ROBOT, GOAL, RADIUS_M = 'robot_1', Pose2D(0, 0), 1.2


class Watched(SteppedRun):
    """One robot, and a watched vehicle that sends what `says` makes of the time, once a second.
    Its simulated body is parked out of the way, so only its messages count."""

    def __init__(self, says, home='se', is_listed=True):
        entry = {'home': home, 'control': 'watch', 'radius_m': RADIUS_M, 'silent_s': 4}
        entry['serial_number'] = '007'
        yard = Yard({'cart': entry}, robots=1, setups={'cart': VehicleSetup(Pose2D(12, 6))})
        yard.fleet._controls.clear()
        yard.fleet._publish = lambda *_: None
        self.says = says
        self.robot = yard.robots[ROBOT]
        self._config = self.robot.config
        if not is_listed:
            self.robot.config = replace(self._config, vehicles={})
        super().__init__(yard)
        yard.agenda.after(1.0, self._tick)
        self.until(lambda: yard.agenda.now > 5.0)

    def _tick(self):
        now = self.run.agenda.now
        self.run.agenda.after(1.0, self._tick)
        if (fields := self.says(now)) is not None:
            topic = f'uagv/v2/acme/007/{"order" if "nodes" in fields else "state"}'
            self.run.broker.publish('cart', Publication(topic, json.dumps(fields).encode()))

    def restart_robot(self):
        self.robot.config = self._config
        self.run.inflict(Crash(0.0, 0.5, (ROBOT,)))
        assert self.robot.host is None

    def keeps_off(self, remedy=lambda: None):
        """The robot keeps off its goal with an alert, until the vehicle is soundly elsewhere."""
        self.send(ROBOT, 'sw')
        self.always(lambda: separation(self.robot.body.pose, GOAL) > RADIUS_M + 0.25, 18.0)
        assert 'cart' in self.alert('vehicle_unfit')
        self.says = at(12)
        remedy()
        self.until(self.is_done)
        assert not self.alert('vehicle_unfit')


def at(x, **fields):
    return lambda now: state(int(now), now / 10, **{'agvPosition': position(x), **fields})


def nothing(now):
    return None


def never_heard(tmp_path):
    Watched(nothing, home='sw').keeps_off()
    added_later = Watched(nothing, home='sw', is_listed=False)
    assert set(added_later.run.ledger.floor) == {ROBOT}
    added_later.restart_robot()
    added_later.keeps_off()


def silent(tmp_path):
    """Its own control goes on releasing floor to it."""
    team = Watched(at(6))
    team.says = nothing
    team.until(lambda: team.alert('vehicle_unfit'))
    order = {'orderId': 'o', 'orderUpdateId': 0, 'nodes': [node('x', 0, 6), node('y', 2, 0)]}
    team.says = lambda now: header() | order
    team.always(lambda: team.alert('vehicle_unfit'), 2.0)
    team.keeps_off()


def stale(tmp_path):
    """A gateway repeats the last state, and older ones from elsewhere."""
    team = Watched(at(0))
    team.says = lambda now: at(0)(5.0) if int(now) % 2 else at(3)(1.0)
    team.keeps_off()
    assert team.alert('vehicle_message_dropped')


def invalid(tmp_path):
    team = Watched(at(0))
    team.says = at(float('nan'))
    team.keeps_off()
    assert team.alert('vehicle_message_dropped')
    team.says = at(12, nodeStates=[node('nowhere', 2)])
    team.until(lambda: team.alert('vehicle_unfit'), 3.0)


def restarted(tmp_path):
    """The vehicle comes back without a position, and the team's leader restarts too."""
    team = Watched(at(0))
    team.says = at(12, agvPosition=position(12) | {'positionInitialized': False})
    team.restart_robot()
    team.keeps_off()

    # A commanded vehicle that has lost its order does not take back the floor behind it.
    yard = Yard({'cart': {'home': 'nw', 'speed': 3.0}}, robots=1)
    team, cart = SteppedRun(yard), yard.vehicles['cart']
    team.until(lambda: 'cart' in yard.ledger.floor)
    team.send('cart', 'ne')
    team.until(lambda: cart.pose.x > 9.0)
    yard.inflict(VehicleTrouble(0.0, 1.0, 'cart', RESTART))
    assert cart.lost_orders
    controller, held = yard.robots[ROBOT].host.traffic.controller, []
    heard = controller.heard

    def note(name, report, now):
        held.extend([report.request.held.line] if name == 'cart' else [])
        heard(name, report, now)

    controller.heard = note
    team.until(team.is_done)
    assert all(at.real > 8.9 for line in held if line[0].real > 8.9 for at in line)


def contradictory(tmp_path):
    """Its position jumps by 12 m in a second."""
    team = Watched(at(0))
    team.says = at(12)
    team.until(lambda: team.run.ledger.floor['cart'].doubt)
    team.restart_robot()
    team.keeps_off(lambda: team.run.operators.ask(ClearFloor('clear', 'cart')))
