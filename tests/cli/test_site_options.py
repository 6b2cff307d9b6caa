# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`--site` makes a team and work that fit the site, the same for the same seed."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from muster.cli.commands.demo import demo
from muster.core.types import ConfigurationError
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.world_file import read_world
from muster.sites.trial import write_trial

SITE = Path(__file__).with_name('two_floors.yaml')


def made(folder, robots=3, tasks=8, seed=0):
    folder.mkdir()
    return read_scenario(write_trial(read_world(SITE), folder, robots, tasks, seed).scenario_file)


def test_robots_start_on_parking_spots_and_work_is_on_every_level(tmp_path):
    stage = made(tmp_path / 'one')
    assert sorted(robot.start[:2] for robot in stage.team.robots) == [(0, -3), (0, 0), (0, 3)]
    assert len(stage.scenario.tasks) == 8
    stops = {stop for task in stage.scenario.tasks for stop in task.stops}
    assert {stage.world.pose_of(stop).level for stop in stops} == {'ground', 'top'}
    assert not stops & {'cabin_ground', 'cabin_top'}
    assert [fault.while_working for fault in stage.scenario.faults] == [True]


def test_the_seed_decides_the_files(tmp_path):
    first, again, *others = (
        (stage.team, stage.scenario)
        for stage in (made(tmp_path / str(n), seed=seed) for n, seed in enumerate((0, 0, 1, 2, 3)))
    )
    assert first == again
    assert any(other != first for other in others)


def test_no_robot_is_killed_where_the_rest_would_be_no_majority(tmp_path):
    assert not made(tmp_path / 'two', robots=2).scenario.faults


def test_a_site_with_few_places_gets_more_for_its_robots(tmp_path):
    stage = made(tmp_path / 'many', robots=8)
    starts = [stage.team.start_pose(robot.name) for robot in stage.team.robots]
    roadmap, ward = stage.world.roadmap(), stage.world.pose_of('ward')
    assert len(set(starts)) == 8
    assert all(roadmap.is_connected(start, ward) for start in starts)


def test_more_robots_than_the_site_has_room_for_are_refused_without_output(tmp_path):
    with pytest.raises(ConfigurationError, match='--robots'):
        made(tmp_path / 'crowd', robots=300)
    assert not list((tmp_path / 'crowd').iterdir())


@pytest.mark.parametrize(
    'arguments',
    [['--robots', '3'], ['partition', '--site', str(SITE)], ['--site', str(SITE), '--tasks', '0']],
)
def test_options_that_do_not_go_together_are_a_usage_error(arguments):
    assert CliRunner().invoke(demo, arguments).exit_code == 2
