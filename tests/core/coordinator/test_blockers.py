# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The whole team learns of what blocks a lane, and of a robot that is off the roadmap."""

from dataclasses import replace

import pytest

from muster.core.coordinator.base.effects import Reroute, Warn
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, RobotReport, SetLane

from .team import Team

RING = {'w': Pose2D(0, 0), 'e': Pose2D(20, 0), 'nw': Pose2D(0, 100), 'ne': Pose2D(20, 100)}
AROUND = [('w', 'e'), ('e', 'ne'), ('ne', 'nw'), ('nw', 'w')]
MID_LANE = Pose2D(10.0, 0.0)


def corridor(pose):
    return 'a wall' if 1 < pose.x < 19 and abs(pose.y) > 0.3 else ''


def started(obstacle_at=corridor):
    team = Team(3)
    for name, robot in team.robots.items():
        roadmap = Roadmap(RING, AROUND)
        robot.config = replace(robot.config, roadmap=roadmap, obstacle_at=obstacle_at)
        team.boot(name)
    team.run(4.0)
    return team


def bid_metres(team, name):
    return team[name].machine.config.roadmap.distance(RING['w'], RING['e'])


def walked_metres(team, name):
    """By the conditions that the robot's body was last told."""
    roadmap = Roadmap(RING, AROUND)
    for effect in team[name].asked_for(Reroute):
        roadmap.set_conditions(effect.conditions)
    return roadmap.distance(RING['w'], RING['e'])


def assert_everybody_reckons(team, names, metres):
    assert [bid_metres(team, name) for name in names] == pytest.approx([metres] * len(names))
    assert [walked_metres(team, name) for name in names] == pytest.approx([metres] * len(names))


def test_bodies_are_told_of_closed_lanes_also_after_a_restart():
    team = started()
    team.ask(SetLane('wet', 'w', 'e', True))
    team.run(1.0)
    assert_everybody_reckons(team, team.others(), 220)
    again = team.others(team.leader)[0]
    team.kill(again)
    team[again].effects.clear()
    team.boot(again)
    team.run(3.0)
    assert_everybody_reckons(team, [again], 220)


@pytest.mark.parametrize('leads', [False, True])
def test_a_robot_that_dies_in_a_corridor_blocks_it_until_it_is_back(leads):
    team = started()
    dead = team.leader if leads else team.others(team.leader)[0]
    team[dead].report = RobotReport(pose=MID_LANE)
    team.run(2.0)
    assert_everybody_reckons(team, team.others(), 20)
    team.kill(dead)
    team.run(5.0)
    assert_everybody_reckons(team, team.others(dead), 220)
    (told,) = team[team.leader].reports('lane_blocked')
    assert (told.data['robot'], told.data['lanes']) == (dead, [['e', 'w']])
    team.boot(dead)
    team.run(4.0)
    assert_everybody_reckons(team, team.others(), 20)


def test_a_robot_that_dies_where_others_can_pass_blocks_nothing():
    team = started(obstacle_at=lambda pose: '')
    dead = team.others(team.leader)[0]
    team[dead].report = RobotReport(pose=MID_LANE)
    team.run(1.0)
    team.kill(dead)
    team.run(6.0)
    assert team[team.leader].reports('robot_lost')
    assert_everybody_reckons(team, team.others(dead), 20)


@pytest.mark.parametrize(
    'report',
    [
        RobotReport(pose=MID_LANE, is_fit=False, has_fallen=True),
        RobotReport(pose=Pose2D(9.4, 0.0), obstacles=(MID_LANE,)),
    ],
)
def test_a_fallen_robot_or_an_obstacle_blocks_a_lane_across_a_failover(report):
    team = started()
    first = team.leader
    witness = team.others(first)[0]
    team[witness].report = report
    team.run(1.5)
    assert_everybody_reckons(team, team.others(), 220)
    team.kill(first)
    team.run(5.0)
    assert_everybody_reckons(team, team.others(first), 220)
    assert not team[team.leader].reports('lane_cleared')
    team[witness].report = RobotReport()
    team.run(1.5)
    assert_everybody_reckons(team, team.others(first), 20)


def test_a_robot_off_the_roadmap_raises_an_alert_and_one_mid_lane_does_not():
    team = started()

    def alerts():
        warned = team['r1'].asked_for(Warn)
        return [one.is_active for one in warned if one.code == 'off_roadmap']

    for pose, expected in ((MID_LANE, []), (Pose2D(10, 50), [True]), (MID_LANE, [True, False])):
        team['r1'].report = RobotReport(pose=pose)
        team.run(5.0)
        assert alerts() == expected


def test_a_robot_is_not_off_the_roadmap_before_the_team_counts_on_it():
    team = started()
    for name in team.robots:
        team.kill(name)
    team['r1'].report = RobotReport(pose=Pose2D(10, 50))
    team.boot('r1')

    def alerts():
        return [one.is_active for one in team['r1'].asked_for(Warn) if one.code == 'off_roadmap']

    team.run(10.0)
    assert alerts() == []
    team.boot('r2')
    team.run_until(lambda: alerts() == [True])
