# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots and three witnesses on a site's Wi-Fi, while two more robots are switched off."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from muster.core.types import Pose2D, Stop, Submit, TaskSpec, TaskState
from muster.invariants.record import PROCESS_EXITED
from muster.invariants.single_execution import check_single_execution

from .hosts import CABLE, reason_to_skip
from .test_lab import Lab

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.slow,
    pytest.mark.timeout(600),
    pytest.mark.skipif(bool(reason := reason_to_skip()), reason=reason),
]
WORLD = """
name: hall
bounds: [-8, -2, 11, 10]
places: {a: {x: 0, y: 0}, b: {x: 9, y: 0}, c: {x: 0, y: 8}, d: {x: 5, y: 8}}
lanes: [[a, b], [a, c], [c, d]]
areas:
  store: {kind: no_radio, polygon: [[2.5, -2], [6.5, -2], [6.5, 2], [2.5, 2]], speed: 0.4}
"""
TEAM = """
team: site
world: hall.yaml
network: subnet
body: {radius_m: 0.25, deceleration: 0.8}
trusted_network: true
robots:
  - {name: r1, start: [-0.5, 0, 0], address: 10.83.0.1}
  - {name: r2, start: [-0.5, 8, 0], address: 10.83.0.2}
  - {name: x1, start: [-6, 0, 0], address: 10.83.0.21}
  - {name: x2, start: [-6, 8, 0], address: 10.83.0.22}
witnesses:
  - {name: w1, address: 10.83.0.3}
  - {name: w2, address: 10.83.0.4}
  - {name: w3, address: 10.83.0.5}
skills: {go_to: {}, carry_parcel: {stops: [2, 2]}}
coordination: {timing: wifi}
"""
ROWS = {'r1': 0.0, 'r2': 8.0}
GAP_S = 4.5
"""[s] longer than a lease, and than the wait for a robot that only walks."""


class Site(Lab):
    """r1 has no radio in the store. Each robot has a parcel in front of it."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.names = ('r1', 'r2', 'w1', 'w2', 'w3')
        self.is_in_store = self.is_kept_offline = False
        self._edges = [2.6, 6.4]

    def _write_files(self) -> Path:
        (self.folder / 'hall.yaml').write_text(WORLD)
        (self.folder / 'site.yaml').write_text(TEAM)
        return self.folder / 'site.yaml'

    def _robot_spec(self, name: str):
        """w3's own file names only its interface."""
        if name != 'w3':
            return super()._robot_spec(name)
        own = self.folder / 'w3.yaml'
        own.write_text(TEAM.replace('address: 10.83.0.5', f'interface: {CABLE}'))
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(self, 'team_file', own)
            return super()._robot_spec(name)

    def _start_body(self, name: str, pose: Pose2D) -> None:
        if name in ROWS:
            with pytest.MonkeyPatch.context() as patch:
                patch.setenv('GRIP_LOG', str(self.folder / f'{name}.grips'))
                super()._start_body(name, Pose2D(-0.5, ROWS[name]))

    def is_whole(self) -> bool:
        are_fit = all(name in self.robots and self.robots[name].is_fit for name in ROWS)
        return are_fit and bool(self.team and self.leader(self.names))

    def _work(self) -> None:
        super()._work()
        if 'r1' in self.robots and self.robots['r1'].is_fit:
            is_inside = self.is_kept_offline or self._edges[0] < self.x_of('r1') < self._edges[1]
            if is_inside != self.is_in_store:
                self.is_in_store = is_inside
                # The cut may come late. Where the robot was heard, it must be heard again.
                x = self.x_of('r1')
                if is_inside:
                    self._edges[x > 4.5] = x + (0.01 if x > 4.5 else -0.01)
                self.hosts['r1'].set_radio(not is_inside, self.hosts.values())

    def x_of(self, name: str) -> float:
        return float((self.folder / f'{name}.pose').read_text().split()[0])

    def grips(self, name: str) -> list[list]:
        """Whether the hands closed or opened, and the x of the body, each time."""
        return list(map(json.loads, (self.folder / f'{name}.grips').read_text().splitlines()))

    def order(self, robot: str, kind: str, *places: str) -> str:
        request_id = f'order {next(self._numbers)}'
        stops = tuple(Stop(place=place) for place in places)
        self._pipe.send(Submit(request_id, TaskSpec(kind=kind, stops=stops, robot=robot)))
        return request_id


@pytest.fixture(scope='module')
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with Site(tmp_path_factory.mktemp('site')) as team:
        yield team


def test_parcels_are_carried_through_gaps_and_a_dead_spot(site: Site) -> None:
    orders = site.order('r1', 'carry_parcel', 'a', 'b'), site.order('r2', 'carry_parcel', 'c', 'd')
    for x in (0.0, 2.5):
        site.until(lambda x=x: site.x_of('r2') > x, 'a robot under way')
        site.hosts['r2'].set_radio(False, site.hosts.values())
        site.last(GAP_S)
        site.hosts['r2'].set_radio(True, site.hosts.values())
    site.finish(*orders)
    assert [site.attempt(one) for one in orders] == [1, 1]
    for name, goal in (('r1', 9), ('r2', 5)):
        (took, _), (holds, x) = site.grips(name)
        assert (took, holds, x) == (True, False, pytest.approx(goal, abs=0.6))
    site.until(lambda: len(site.heard('execution_resumed', 'r2')) >= 2, 'a suspension in each gap')
    assert site.hosts['r1'].outages == 1
    site.until(
        lambda: '10.83.0.21' in site.hosts['w1'].unanswered(), 'packets for an absent robot'
    )
    verdict = check_single_execution(site.record.history)
    assert verdict.holds and verdict.checked >= 4


def test_a_stop_names_the_robot_without_radio_and_the_advice_stops_it_on_its_return(
    site: Site,
) -> None:
    site.order('r1', 'go_to', 'a' if site.x_of('r1') > 5 else 'b')
    site.until(lambda: site.is_in_store, 'a robot without radio')
    site.is_kept_offline = True  # A busy computer may need longer for a command than the robot.
    status, told = site.command('estop', 'r1', '--timeout', '4')
    assert (status, told['silent']) == (4, ['r1'])
    bound = told['without_radio']['r1']
    assert (bound['area'], bound['speed']) == ('store', 0.4)
    assert site.command('pause', '--robot', 'r1')[0] == 0
    site.is_kept_offline = False
    status, told = site.command('estop', 'r1', '--timeout', '60')
    assert (status, told['done'], site.is_in_store) == (0, ['r1'], False)
    assert 0.5 < site.x_of('r1') < 8.5


def test_nobody_waits_for_a_killed_robot_that_holds_a_load(site: Site) -> None:
    order = site.order('r2', 'carry_parcel', *('dc' if site.x_of('r2') > 3 else 'cd'))
    site.until(lambda: 'bringing' in site.robots['r2'].activity, 'a robot with a load')
    site.kill('r2')
    site._supervisor.stop('r2')
    site.until(
        lambda: site.task(order).state is TaskState.PENDING, 'a release long before 60 s', 20.0
    )
    site.start('r2')


def test_a_member_with_a_new_address_rejoins(site: Site) -> None:
    site.hosts['w3'].run('ip', 'address', 'flush', 'dev', CABLE)
    site.hosts['w3'].run('ip', 'address', 'add', '10.83.0.77/24', 'dev', CABLE)
    log = site.folder / 'logs' / 'w3.log'
    site.until(lambda: 'led by' in log.read_text().partition('10.83.0.77')[2], 'its return')
    (ended,) = (one for one in site.heard(PROCESS_EXITED) if one.subject == 'w3')
    assert ended.data['status'] == os.EX_TEMPFAIL
