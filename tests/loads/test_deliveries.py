# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I17 in an honest world: the right load arrives, whatever the eyes and hands get wrong."""

import pytest
from tests.loads.plant import carried_past, done, ended, move, places, plant, step

from muster.core.types import Pose2D, TaskState, separation
from muster.execution.safeguards.load_tracker import LoadTracker
from muster.execution.skills import BodyView, Twist2D
from muster.simulation.referees.referee import InvariantViolationError
from muster.skills import carry_parcel, pick_drop
from muster.skills.handling.identity import caught_load

CLUMSY = {'failed_grasps': 0.3, 'wrong_grasps': 0.3, 'slips_per_m': 0.1, 'grasp_s': 1}


def test_a_robot_walks_to_a_load_that_it_cannot_see(tmp_path):
    with plant(tmp_path, {'T/0042': 'conveyor'}, starts=['s2']) as team:
        assert not team.simulation.terrain.objects('r0')
        assert done(team, team.client.submit('carry_parcel', ['conveyor', 'cart'])).attempt == 1
        assert places(team) == {'T/0042': 'cart'}


def test_an_empty_station_does_not_get_the_load_of_the_next(tmp_path):
    with plant(tmp_path, {'other': 'cart'}) as team:
        assert ended(team, move(team, 'conveyor', 'rack', retries=0)).state is TaskState.FAILED
        assert places(team) == {'other': 'cart'}


@pytest.mark.parametrize('parcel', ['', 'named'])
@pytest.mark.sweep
def test_clumsy_hands_empty_a_stack_without_a_second_attempt(parcel, tmp_path, sweep):
    for seed in sweep(range(4), soak=range(30)):
        with plant(tmp_path, dict.fromkeys('abcd', 'conveyor'), CLUMSY, seed) as team:
            for count, name in enumerate('dbca', 1):
                assert done(team, move(team, 'conveyor', 'press', parcel and name)).attempt == 1
                assert (
                    sorted(places(team).values()) == ['conveyor'] * (4 - count) + ['press'] * count
                )
                assert not parcel or places(team)[name] == 'press'
            assert any(team.mishaps.values())


def test_hands_that_always_catch_the_neighbour_deliver_nothing(tmp_path):
    with plant(tmp_path, dict.fromkeys('ab', 'conveyor'), {'wrong_grasps': 1}) as team:
        record = ended(team, move(team, 'conveyor', 'press', 'a', retries=0))
        assert team.mishaps['wrong grasps'] and places(team)['b'] != 'press'
        assert (record.state is TaskState.DONE) == (places(team)['a'] == 'press')


@pytest.mark.parametrize('wanted', ['mine', 'theirs'])
def test_a_load_that_a_teammate_lifts_at_the_same_time_is_not_the_one_caught(wanted):
    before = dict.fromkeys(('mine', 'theirs'), Pose2D(0.5, 0))
    after = {'mine': Pose2D(0.3, 0), 'theirs': Pose2D(0.8, 0)}
    senses = {'objects': after, 'neighbours': (Pose2D(1.1, 0),), 'is_holding': True}
    body = BodyView(0.0, Pose2D(0, 0), Twist2D(), 1.0, is_fallen=False, **senses)
    assert caught_load(body, before, wanted, ()) == 'mine'


def test_hands_that_hold_an_unrecognised_thing_go_back_for_the_load(tmp_path, monkeypatch):
    with plant(tmp_path, {'a': 'conveyor'}) as team:
        task = team.client.submit('carry_parcel', ['conveyor', 'rack'])
        carried_past(team, 'a', 1)
        parcels, here = team.simulation.terrain.parcels, team.pose('r0')
        team.move_load('a', (here.x - 0.9, 0))
        team.add_load('rag', (here.x, here.y))
        parcels.take('r0', here)
        sees = parcels.seen_from
        monkeypatch.setattr(
            parcels, 'seen_from', lambda at: {x: one for x, one in sees(at).items() if x != 'rag'}
        )
        assert team.locate_load('rag').carrier
        team.run_until(lambda: not team.locate_load('rag').carrier)
        team.remove_load('rag')
        done(team, task)
        assert places(team) == {'a': 'rack'}


def test_slow_hands_need_one_attempt(tmp_path):
    with plant(tmp_path, {'a': 'conveyor'}, {'grasp_s': 25, 'release_s': 25}) as team:
        began = team.now
        assert done(team, move(team, 'conveyor', 'cart')).attempt == 1
        assert places(team) == {'a': 'cart'} and team.now - began > 50


@pytest.mark.parametrize(
    ('squads', 'failure'), [(1, 'process_kill'), (3, 'process_kill'), (2, 'push')]
)
@pytest.mark.sweep
def test_a_takeover_finds_the_same_load_out_of_sight(squads, failure, tmp_path):
    with plant(tmp_path, {'a': 'conveyor'}, starts=['s0', 'n0', 'n1'], squads=squads) as team:
        task = move(team, 'conveyor', 'rack')
        first = team.inject(failure, carried_past(team, 'a', 5.5))
        team.add_load('next', 'conveyor')
        team.run_until(lambda: not team.locate_load('a').carrier)
        if failure == 'process_kill':
            team.run(30)
            team.move(first, 'n2')
            team.client.clear_floor(first)
        assert done(team, task).attempt > 1
        assert places(team) == {'a': 'rack', 'next': 'conveyor'}


def test_a_load_is_found_after_a_power_cut(tmp_path):
    with plant(
        tmp_path, {'a': 'conveyor'}, {'sight_m': 1.5}, starts=['s0', 'n0'], squads=2
    ) as team:
        task = move(team, 'conveyor', 'rack')
        carried_past(team, 'a', 5.5)
        for switch in (team.switch_off, team.switch_on):
            switch('r0'), switch('r1')
            team.run(10)
        team.add_load('next', 'conveyor')
        assert done(team, task).attempt > 1
        assert places(team) == {'a': 'rack', 'next': 'conveyor'}


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.sweep
def test_a_kit_goes_to_the_robot_that_can_hold_it_and_survives_a_hold(squads, tmp_path):
    steps = [step('pick', 'conveyor'), step('pick', 'bin', parcel='b')]
    steps += [step('drop', 'press', parcel='b'), step('drop', 'rack')]
    loads = {'a': 'conveyor', 'b': 'bin'}
    with plant(tmp_path, loads, starts=['s0', 'n1'], holds=[1, 2], squads=squads) as team:
        task = team.client.submit_mission(steps)
        assert carried_past(team, 'b', 2) == team.locate_load('a').carrier == 'r1'
        team.client.pause(hold=True)
        team.run_until(lambda: not team.locate_load('a').carrier)
        team.add_load('next', 'conveyor')
        team.client.resume()
        done(team, task)
        assert places(team) == {'a': 'rack', 'b': 'press', 'next': 'conveyor'}


@pytest.mark.parametrize('squads', [1, pytest.param(2, marks=pytest.mark.soak)])
def test_two_drops_without_names_each_get_one_of_two_loads(squads, tmp_path):
    steps = [step('pick', 'conveyor'), step('pick', 'cart')]
    steps += [step('drop', 'bin'), step('drop', 'conveyor')]
    loads, more = {'a': 'conveyor', 'b': 'cart'}, {'starts': ['s0', 'n2'][:squads]}
    with plant(tmp_path, loads, holds=[2], squads=squads, **more) as team:
        assert done(team, team.client.submit_mission(steps)).failures == 0
        assert places(team) == {'a': 'bin', 'b': 'conveyor'}


def test_a_part_that_slips_from_a_kit_in_an_earlier_step_is_fetched(tmp_path):
    steps = [step('pick', 'conveyor')] * 2 + [step('go_to', 's2'), step('drop', 'rack')]
    with plant(tmp_path, dict.fromkeys('ab', 'conveyor'), holds=[2]) as team:
        task = team.client.submit_mission(steps)
        carried_past(team, 'a', 2)
        team.move_load('a', (2, 0))
        assert done(team, task).attempt == 1
        assert places(team) == {'a': 'rack', 'b': 'rack'}


def test_a_kit_fails_on_a_robot_that_holds_one_load(tmp_path):
    steps = [step('pick', 'conveyor'), step('pick', 'bin'), step('drop', 'rack')]
    with plant(tmp_path, {'a': 'conveyor', 'b': 'bin'}) as team:
        record = ended(team, team.client.submit_mission(steps))
        assert record.state is TaskState.FAILED and 'loads: 2' in record.detail
        assert places(team) == {'a': 'conveyor', 'b': 'bin'}


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.sweep
def test_a_clean_up_fetches_the_load_that_its_mission_has_set_down(squads, tmp_path):
    steps = [step('pick', 'conveyor'), step('drop', 'press'), {'kind': 'confirm'}]
    back = [step('pick', 'conveyor'), step('drop', 'bin')]
    with plant(tmp_path, {'own': 'conveyor'}, starts=['s0', 'n2'][:squads], squads=squads) as team:
        task = team.client.submit_mission(steps, on_cancel=back)
        team.run_until(lambda: places(team)['own'] == 'press')
        team.add_load('next', 'conveyor')
        team.run(3)
        task.cancel()
        team.run_until(lambda: places(team) == {'own': 'bin', 'next': 'conveyor'})


def test_a_robot_that_cannot_recognise_loads_says_what_it_assumed(tmp_path):
    with plant(tmp_path, {'a': 'conveyor'}, {'recognises_loads': False}) as team:
        task = move(team, 'conveyor', 'rack')
        carried_past(team, 'a', 3)
        team.client.pause(hold=True)
        team.run_until(lambda: not team.locate_load('a').carrier)
        team.client.resume()
        assert 'assumed' in done(team, task).detail
        assert places(team) == {'a': 'rack'}


def test_two_robots_walk_to_a_beam_that_they_cannot_see(tmp_path):
    beam = {'name': 'beam', 'place': 's0', 'carriers': 2, 'size': [1.6, 0.2, 0.2]}
    with plant(tmp_path, {}, starts=['n1', 's2'], world={'parcels': [beam]}) as team:
        assert not team.simulation.terrain.objects('r0')
        options = {'robots_needed': 2, 'parameters': {'parcel': 'beam'}}
        done(team, team.client.submit('carry_together', ['s0', 's1'], **options))
        assert team.locate_load('beam').pose.x > 2


def _trusts_its_hands(patch):
    patch.setattr(carry_parcel, 'caught_load', lambda *_: '')
    patch.setattr(carry_parcel, 'is_in_hands', lambda *_: True)
    patch.setattr(LoadTracker, 'owed_by', lambda *_: {})


def _moves_nothing(patch):
    patch.setattr(pick_drop.Pick, '_is_delivered', lambda *_: True)
    patch.setattr(pick_drop.Drop, '_without_parcel', lambda self, _: self._done(''))


@pytest.mark.parametrize(('bug', 'parcel'), [(_trusts_its_hands, 'a'), (_moves_nothing, '')])
def test_the_referee_catches_a_task_that_is_wrongly_done(bug, parcel, tmp_path, monkeypatch):
    bug(monkeypatch)
    loads = {'a': 'conveyor', 'b': 'conveyor', 'old': 'press'}
    with (
        pytest.raises(InvariantViolationError, match='I17'),
        plant(tmp_path, loads, {'wrong_grasps': 1}) as team,
    ):
        done(team, move(team, 'conveyor', 'press', parcel))


@pytest.mark.parametrize('is_mission', [False, True])
def test_a_load_that_is_lost_in_the_last_turn_is_fetched_again(tmp_path, is_mission):
    with plant(tmp_path, {'a': 'press'}, starts=['s1']) as team:
        stops = ['press', 's0']  # The robot arrives there facing the other way.
        task = move(team, *stops) if is_mission else team.client.submit('carry_parcel', stops)
        body = team.simulation.robots['r0'].body
        team.run_until(lambda: body.pose.x < 0.5 and abs(body.pose.yaw) < 2)
        assert team.locate_load('a').carrier
        team.move_load('a', (1.5, 0))
        assert done(team, task).attempt == 1
        assert abs(team.locate_load('a').pose.x) < 1


@pytest.mark.parametrize('squads', [1, 2])
def test_a_receiver_takes_one_of_two_loads_and_the_other_is_delivered(squads, tmp_path):
    loads, more = dict.fromkeys('ab', 'conveyor'), {'starts': ['s0', 'n2'], 'squads': squads}
    with plant(tmp_path, loads, holds=[2], **more) as team:
        picks = [step('pick', 'conveyor', parcel=name) for name in loads]
        ward = step('go_to', 's0'), step('confirm'), step('drop', 's0', parcel='a')
        task = team.client.submit_mission([*picks, *ward, step('drop', 'cart')])
        team.run_until(lambda: any('confirmation_needed' in line for line in team.trace[-9:]))
        team.run(2)
        team.remove_load('a')
        team.run(1)
        task.confirm()
        assert done(team, task).failures == 0 and places(team) == {'b': 'cart'}
        assert {x.name: x.location for x in team.client.loads()} == {
            'a': 'handed_over',
            'b': 'place',
        }


def test_an_unrecognised_load_is_reported_where_it_lies(tmp_path):
    with plant(tmp_path, {'a': 'conveyor'}, {'recognises_loads': False}) as team:
        task = move(team, 'conveyor', 'rack')
        carried_past(team, 'a', 3)
        task.cancel()
        team.run(60)
        (alert,) = (one for one in team.client.alerts() if one.code == 'stray_load')
        assert separation(alert.where, team.locate_load('a').pose) < 1
        assert 'I16' not in team.unchecked
