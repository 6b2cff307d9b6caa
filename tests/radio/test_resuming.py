# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Interrupted work resumes where it belongs, and the right activity has the body meanwhile."""

import json
import math

import pytest
from tests.radio.sites import HALL, HOUSE, SKILLS, STARTS, Site, in_band, in_cabin, marked

from muster.client import RefusedError
from muster.core.types import Outcome
from muster.execution.skills import SkillStep
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.sites.radio_checks import radio_notes, radio_problems
from muster.skills.go_to import GoTo

KINDS = {name: {'stops': [0, 1]} for name in ('work', 'pick', 'drop', 'charge', 'sit_down')}
BATTERY = {'battery_j': 1.5e6, 'idle_w': 145, 'walking_w': 265}


def step(kind, *stops, **rules):
    return {'kind': kind, 'stops': list(stops), **rules}


def with_places(world, **more):
    """Each new place is given by x, y, its kind and its neighbour."""
    places = {name: {'x': x, 'y': y, 'kind': kind} for name, (x, y, kind, _) in more.items()}
    lanes = [[via, name] for name, (*_, via) in more.items()]
    return world | {'places': world['places'] | places, 'lanes': world['lanes'] + lanes}


def metres(at, x, y=0.0):
    return math.hypot(at.x - x, at.y - y)


class Workshop(Site):
    """Has the skill `work`, which does not look at its pose once it has arrived."""

    def __init__(self, folder, *arguments, members=(), loads=None, **more):
        self.worked_at = []
        team = self

        class Work:
            def __init__(self, spec, world):
                self.walk, self.spec, self.until = spec.stops and GoTo(spec, world), spec, None

            def step(self, body):
                walked = self.walk and not self.until and self.walk.step(body)
                if walked and walked.outcome is None:
                    return walked
                self.until = self.until or body.now_s + (self.spec.duration_s or 2)
                team.worked_at.append(team.pose('r1'))
                return SkillStep(outcome=Outcome.SUCCEEDED if body.now_s > self.until else None)

        members = {'skills': SKILLS | KINDS, **dict(members)}
        options = {'skills': {'work': Work}, 'loads': loads or {}}
        super().__init__(folder, *arguments, members=members, options=options, **more)

    def mission(self, *steps):
        return self.client.submit_mission(list(steps), robot='r1')

    def walked(self, seconds, robot='r1'):
        """Let time pass, and return how far a body has truly walked."""
        total = 0.0
        for _ in range(seconds):
            before = self.pose(robot)
            self.run(1)
            total += metres(self.pose(robot), before.x, before.y)
        return total


@pytest.mark.parametrize('squads', ['aaa', pytest.param('aaab', marks=pytest.mark.slow)])
def test_steps_without_a_stop_run_inside_a_marked_area(tmp_path, squads):
    with Workshop(tmp_path, marked(), in_band, squads, loads={'tote': 'near'}) as team:
        work = step('work', once=True, timeout_s=4)
        order = team.mission(step('pick', 'near'), step('go_to', 'middle'), work, step('drop'))
        team.finish(order)
        assert team.offline_s['r1'] > 20 and team.task(order).attempt == 1
        assert max(metres(at, 9) for at in team.worked_at) < 0.3
        assert team.locate_load('tote').place == 'middle'


@pytest.mark.slow
def test_work_that_outlasts_a_crossing_goes_on_at_its_place_and_heading(tmp_path):
    with Workshop(tmp_path, marked(max_silence_s=45), in_band) as team:
        order = team.client.submit('work', ['middle'], duration_s=22)
        team.run_until(lambda: team.worked_at and not team.is_offline('r1'))
        before = len(team.worked_at)
        team.finish(order)
        assert len(team.worked_at) > before
        assert max(metres(at, 9) for at in team.worked_at) < 0.3
        assert team.worked_at[-1].yaw == pytest.approx(team.worked_at[0].yaw, abs=0.2)


def test_a_robot_returns_after_a_retreat_to_wait_for_a_confirmation(tmp_path):
    with Workshop(tmp_path, retreat_m=4, dead_spot_m=0, loads={'tote': 'near'}) as team:
        steps = step('pick', 'near'), step('go_to', 'middle'), step('confirm'), step('drop')
        order = team.mission(*steps)
        team.run_until(lambda: team.pose('r1').x > 8.7)
        team.gap(12, 'r1')
        assert metres(team.pose('r1'), 9) > 0.8
        team.run(12)
        assert metres(team.pose('r1'), 9) < 0.3
        team.client.confirm(order.id)
        team.finish(order)
        assert team.task(order).attempt == 1


def test_work_whose_robot_cannot_walk_back_begins_anew(tmp_path, monkeypatch):
    with Workshop(tmp_path, marked(), in_band) as team:
        order = team.mission(step('go_to', 'middle'), step('work'))
        team.run_until(lambda: team.pose('r1').x > 8.8)
        team.run_until(lambda: team.pose('r1').x < 8)
        with monkeypatch.context() as patch:
            patch.setattr(GoTo, 'step', lambda *_: SkillStep(outcome=Outcome.TASK_FAILED))
            team.run_until(lambda: team.count('task_released'))
        assert not team.worked_at
        team.finish(order)
        assert max(metres(at, 9) for at in team.worked_at) < 0.3


@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
def test_work_resumes_after_an_outage_that_outlasts_both_waits(tmp_path, squads):
    with Workshop(tmp_path, squads=squads, work_wait_s=8, load_wait_s=8) as team:
        order = team.client.submit('hold', ['near'], duration_s=20)
        team.run(18)
        team.gap(30, *team.simulation.robots)
        team.finish(order, timeout=15)
        assert team.count('lease_lapsed') and team.task(order).attempt == 1


def test_a_robot_that_has_heard_a_hold_does_not_retreat(tmp_path):
    with Workshop(tmp_path, retreat_m=4) as team:
        team.client.submit('go_to', ['east'])
        team.run_until(lambda: team.pose('r1').x > 5)
        team.client.pause(hold=True)
        team.run(0.5)
        team.gap(2, 'r1')
        team.cut.add('r1')
        assert team.walked(12) < 0.05 and team.count('lease_lapsed')


def test_nobody_enters_the_zone_of_a_suspended_robot(tmp_path):
    world = HALL | {'zones': {'aisle': {'lanes': [['near', 'middle'], ['middle', 'east']]}}}
    with Workshop(tmp_path, world) as team:
        order = team.client.submit('hold', ['east'], duration_s=15)
        team.run_until(lambda: team.pose('r1').x > 13.8)
        other = team.client.submit('go_to', ['middle'], robot='r2')
        team.run(8)
        team.gap(22, 'r1')
        assert team.count('robot_lost') and team.pose('r2').x < 4
        team.finish(order)
        assert team.task(order).attempt == 1 and team.pose('r2').x < 4
        team.finish(other)


def restart(team):
    team.switch_off('r1')
    team.run(2)
    team.switch_on('r1')


def stop_and_release(team):
    team.client.estop('r1')
    team.run(3)
    team.client.release_estop('r1')


@pytest.mark.slow
@pytest.mark.parametrize(
    'interrupt',
    [lambda team: team.gap(6, 'r1'), restart, stop_and_release],
    ids=['gap', 'restart', 'stop'],
)
def test_a_robot_stands_until_its_battery_is_swapped(tmp_path, interrupt):
    motion = BATTERY | {'swap_s': 35, 'swap_by_hand': True, 'charge_below': 0.3}
    world = with_places(HALL, dock=(3, 2, 'dock', 'near'))
    with Workshop(tmp_path, world, members={'motion': motion}) as team:
        team.swap_battery('r1', 0.25)
        team.run_until(lambda: metres(team.pose('r1'), 3, 2) < 0.2)
        team.swap_battery('r2', 0.22)
        team.run(3)
        interrupt(team)
        assert team.walked(15) < 0.1 and metres(team.pose('r2'), 3, 2) > 2
        assert team.count('charging_began') > 1
        assert 'r1' in [one.subject for one in team.alerts('battery_low')]
        team.swap_battery('r1', 1.0)
        assert team.walked(9) < 0.1
        team.run_until(lambda: metres(team.pose('r2'), 3, 2) < 0.3, 60)


def test_a_nearly_empty_robot_finishes_a_once_step_and_sits_where_it_has_radio(tmp_path):
    world = with_places(marked(), cold=(7.5, 0.5, 'seat', 'near'), warm=(-3, 0, 'seat', 'west'))
    motion = BATTERY | {'sit_below': 0.05}
    with Workshop(tmp_path, world, in_band, members={'motion': motion}) as team:
        order = team.mission(step('work', 'near', once=True, duration_s=8))
        team.run_until(lambda: team.worked_at)
        team.swap_battery('r1', 0.055)
        team.finish(order, timeout=12)
        team.run_until(lambda: metres(team.pose('r1'), -3) < 0.3, 30)


@pytest.mark.slow
def test_a_nearly_empty_robot_sits_down_during_an_evacuation(tmp_path):
    world = with_places(HALL, seat=(3, 2, 'seat', 'near'), out=(17, 0, 'evacuation', 'east'))
    with Workshop(tmp_path, world, members={'motion': BATTERY | {'sit_below': 0.05}}) as team:
        team.run(11)
        team.swap_battery('r1', 0.055)
        team.run(8)  # It believes that charge after 10 s.
        team.client.evacuate()
        team.run(17)
        assert metres(team.pose('r1'), 3, 2) < 0.3
        assert [one.subject for one in team.alerts('evacuation_incomplete')] == ['r1']


def test_a_dead_spot_that_is_closed_bars_no_evacuation(tmp_path):
    world = with_places(HALL, out=(13, 2, 'evacuation', 'middle'))
    with Workshop(tmp_path, world, in_band, retreat_m=4) as team:
        team.client.submit('go_to', ['east'])
        team.run(35)
        assert team.alerts('dead_spot')
        team.is_dead = lambda at: False
        team.client.evacuate()
        team.run_until(lambda: team.pose('r1').x > 12, 30)


@pytest.mark.slow
def test_no_robot_walks_in_and_out_of_a_marked_area(tmp_path):
    world = with_places(marked(), out=(9, 2, 'evacuation', 'middle'))
    robots = [{'name': f'r{n + 1}', 'start': [*STARTS[n], 0]} for n in range(3)]
    robots[0]['home'] = 'middle'
    with Workshop(tmp_path, world, in_band, members={'robots': robots}) as team:
        team.client.send_home('r1')
        team.run(40)
        assert team.offline_s['r1'] and team.walked(15) < 0.1
        team.client.evacuate()
        assert team.walked(10) < 0.1 and len(team.alerts('evacuation_incomplete')) == 3


@pytest.mark.parametrize('has_radio', [True, False])
def test_a_robot_that_may_retreat_rides_an_unmarked_lift_only_with_radio(tmp_path, has_radio):
    world = HOUSE | {'lifts': {'lift': {'places': ['cabin', 'cabin_top'], 'travel_s': 4}}}
    with Workshop(tmp_path, world, None if has_radio else in_cabin, retreat_m=4) as team:
        team.client.submit('go_to', ['lobby'], robot='r1')
        team.run_until(lambda: in_cabin(team.pose('r1')))
        team.run_until(lambda: not in_cabin(team.pose('r1')), 30)
        assert team.pose('r1').level == ('top' if has_radio else 'ground')


@pytest.mark.slow
def test_the_alert_names_the_marked_area_in_which_a_robot_has_lost_power(tmp_path):
    with Workshop(tmp_path, marked(max_silence_s=40), in_band) as team:
        team.client.submit('go_to', ['east'])
        team.run_until(lambda: team.pose('r1').x > 8)
        for robot in team.simulation.robots.values():
            robot.crash(True)
            robot.boot()
        team.run(55)
        assert any('store' in x.text for x in team.client.alerts() if x.subject == 'r1')
        assert not team.alerts('dead_spot')


@pytest.mark.slow
@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
def test_a_place_does_not_move_under_a_robot_that_cannot_hear_of_it(tmp_path, squads):
    moved = json.dumps(
        marked() | {'places': HALL['places'] | {'middle': {'x': 9, 'y': 2}}}, indent=1
    )
    with Workshop(tmp_path, marked(), in_band, squads) as team:
        order = team.mission(step('go_to', 'middle'), step('confirm'), step('work'))
        team.run_until(lambda: team.is_offline('r1'))
        with pytest.raises(RefusedError, match='middle'):
            team.client.apply_site(moved)
        team.run_until(lambda: not team.simulation.ledger.duty.crossings)
        team.client.apply_site(moved)
        for count in 1, 2:
            team.run_until(lambda n=count: team.count('confirmation_needed') == n)
            team.client.confirm(order.id)
        team.finish(order)
        assert max(metres(at, 9, 2) for at in team.worked_at) < 0.3


@pytest.mark.parametrize(
    ('x', 'kind', 'robots', 'named'),
    [
        (9, 'seat', 3, ['spot']),
        (9, 'evacuation', 3, ['spot']),
        (9, 'parking', 3, ['spot']),
        (3, 'evacuation', 3, ['east']),
        (3, 'evacuation', 5, []),
    ],
)
def test_the_check_names_places_and_escape_routes_without_radio(x, kind, robots, named):
    members = [{'name': f'r{n}', 'start': (*STARTS[n], 0)} for n in range(robots)]
    team = Team.model_validate(
        {'team': 't', 'world': 'w', 'robots': members, 'skills': {'go_to': {}}}
    )
    world = World.model_validate(with_places(marked(), spot=(x, 2, kind, 'near')))
    found = *radio_problems(team, world), *radio_notes(team, world)
    assert all(word in text for word, text in zip(named, found, strict=True))


def test_the_brake_alone_ends_the_walk_back_between_two_steps(tmp_path):
    with Workshop(tmp_path, retreat_m=4, dead_spot_m=0) as team:
        team.mission(step('go_to', 'middle'), step('confirm'))
        team.run_until(lambda: team.pose('r1').x > 8.7)
        team.gap(12, *team.simulation.robots)
        body = team.simulation.robots['r1'].body
        team.run_until(lambda: body.last.command.vx and body.last.path[-1].x > 8.8)
        assert body.work is None
        body.set_stopped(True)
        assert body.last.command == SkillStep().command


@pytest.mark.slow
def test_a_load_in_the_hands_of_a_stopped_robot_is_not_delivered(tmp_path):
    with Workshop(tmp_path, loads={'tote': 'near'}) as team:
        order = team.client.submit('carry_parcel', ['near', 'west'])
        team.run_until(lambda: team.pose('r1').x < 0.6)
        team.client.estop('r1')
        team.run(70)
        assert team.locate_load('tote').carrier == 'r1' and not team.task(order).state.is_final
        team.client.release_estop('r1')
        team.finish(order)


def test_a_stopped_robot_that_keeps_a_task_for_its_load_says_so(tmp_path):
    with Workshop(tmp_path, loads={'tote': 'near'}) as team:
        order = team.client.submit('carry_parcel', ['near', 'west'])
        team.run_until(lambda: team.pose('r1').x < 0.6)
        team.client.estop('r1')
        team.run(45)
        robot = team.simulation.robots['r1']
        assert order.id in robot.host.robot_view(robot.now()).wait.words
        (alert,) = [one for one in team.client.alerts() if one.code == 'robot_stuck']
        assert alert.subject == 'r1' and 'stopped' in alert.text
