# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot walks only by the team's version of the site, which has a keep-out area."""

from dataclasses import replace

from tests.inputs.stepped_run import SteppedRun
from tests.simulation.test_site_changes import Changing, ring

from muster.core.types import separation
from muster.runtime.configure import coordinator_config
from muster.simulation.faults import Crash
from muster.sites.versions import read_version

SPILL = ring(areas={'spill': {'kind': 'keep_out', 'polygon': [(14, -5), (16, -5), (15, 4)]}})


class Team(SteppedRun):
    def __init__(self):
        self.files = Changing(200.0)
        super().__init__(self.files.run)
        self.robot = self.run.robots['r0']
        self.until(lambda: len(self.run.ledger.floor) == 3)

    def apply(self, world, reaches_robot=False):
        before, now = self.run.ledger.duty.sites, self.run.agenda.now
        self.files.cut_off = set() if reaches_robot else {'r0'}
        self.files.apply(now, f'change at {now}', world)
        self.until(lambda: self.run.ledger.duty.sites != before)

    def restart(self, lasts_s=0.5):
        self.run.inflict(Crash(0.0, lasts_s, ('r0',)))
        assert self.robot.host is None

    def stands(self, code='site_outdated', goal='a'):
        self.send('r0', goal)
        start = self.robot.body.pose
        self.always(lambda: separation(self.robot.body.pose, start) < 0.4, 14.0)
        assert self.alert(code)

    def goes_on(self, code='site_outdated'):
        self.files.cut_off.clear()
        self.until(self.is_done)
        assert not self.alert(code)


def never_heard(tmp_path):
    team = Team()
    team.apply(SPILL)
    team.stands()
    team.goes_on()


def silent(tmp_path):
    """Files stop arriving while the robot walks."""
    team = Team()
    team.apply(ring(access_m=4.0), reaches_robot=True)
    team.send('r0', 'home')
    team.until(lambda: team.robot.body.pose.y > -1.0)
    team.apply(SPILL)
    team.stands(goal='home')
    team.goes_on()


def stale(tmp_path):
    """The site has changed while the robot was off."""
    team = Team()
    team.restart(lasts_s=10.0)
    team.apply(SPILL)
    assert team.robot.host is None
    team.until(lambda: team.robot.host is not None)
    team.stands()
    team.goes_on()


def invalid(tmp_path):
    team, path = Team(), tmp_path / 'ring.yaml'
    team.apply(SPILL)
    path.write_text('name: ring\nplaces: [')
    file = team.run.ledger.duty.sites.current.file
    team.robot.prepared(read_version(team.files.team, ring(), 'r0', file, path))
    team.stands()
    assert 'ring.yaml' in team.alert('site_outdated')
    team.apply(ring(access_m=4.0), reaches_robot=True)
    team.goes_on()


def restarted(tmp_path):
    """It has lost its copy, and does not fall back on its own file."""
    team = Team()
    team.apply(SPILL, reaches_robot=True)
    team.files.cut_off.add('r0')
    team.restart()
    team.stands()
    team.goes_on()


def contradictory(tmp_path):
    """The robots' own files have the same lanes, and differ in the area."""
    team = Team()
    own = coordinator_config(team.files.team, SPILL, 'r0')
    team.robot.config = replace(own, world_file=team.robot.config.world_file)
    team.restart()
    team.stands('files_differ')
    assert 'areas' in team.alert('files_differ')
    assert team.run.robots['r1'].coordinator.report.is_fit
    team.apply(SPILL, reaches_robot=True)
    team.goes_on('files_differ')
