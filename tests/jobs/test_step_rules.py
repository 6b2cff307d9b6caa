# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Optional steps, retries, timeouts, conditions, follow-ups, amendments and `once` (I18)."""

import math

import pytest
from tests.virtual_plant import SKILLS, SPURS, SQUADS, Plant, step, work

from muster.client import RefusedError
from muster.core.types import TaskState

teams = pytest.mark.parametrize('squads', SQUADS)


@teams
def test_a_round_goes_on_and_its_findings_steer_it(tmp_path, squads):
    high = {'step': 'boiler', 'value': 'read.bar', 'above': 5}
    with Plant(tmp_path, squads) as plant:
        order = plant.client.submit_mission(
            [
                work('bad', 's0', fails=9, optional=True, retries=1, name='pump'),
                work('slow', s=500, timeout_s=3, optional=True),
                work('boiler', fails=1, retries=2, name='boiler', values={'read': {'bar': 7}}),
                work('vent', when=high, inputs={'bar': 'boiler.read.bar'}),
                work('never', when=[high, {'step': 'pump', 'status': 'done'}]),
                step(
                    'follow_up',
                    when={'step': 'pump', 'status': 'failed'},
                    task=work('again'),
                    inputs={'bar': 'boiler.read.bar'},
                ),
            ],
            retries=0,
        )
        task = plant.finish(order)
        (made,) = plant.client.tasks(labels={'follow_up_of': order.id})
        assert plant.client.wait(made.id, 60).state is TaskState.DONE
        values = plant.client.result(order.id).values
    assert sorted(plant.worked) == ['again', 'bad', 'bad', 'boiler', 'boiler', 'slow', 'vent']
    assert [one['bar'] for one in plant.log[-2:]] == [7, 7]
    assert [one.status for one in task.spec.steps] == [
        'failed',
        'failed',
        '',
        '',
        'skipped',
        'done',
    ]
    assert 's0' in values['pump']['step_error']
    assert values['boiler'] == {'read': {'bar': 7}}


@pytest.mark.parametrize('values', [{'psi': 7}, {'bar': '7'}, {'bar': True}, {'bar': None}])
def test_a_value_that_cannot_be_compared_fails_the_mission(tmp_path, values):
    when = {'step': 'step_1', 'value': 'bar', 'above': 5}
    with Plant(tmp_path) as plant:
        steps = [work('read', values=values), work('vent', when=when)]
        order = plant.client.submit_mission(steps, on_failure=[work('clean')])
        assert 'step_1.bar' in plant.finish(order, TaskState.FAILED).detail
        plant.run_until(lambda: plant.worked == ['read', 'clean'])


@pytest.mark.parametrize(('grade', 'place'), [('good', 'press'), ('bad', 'bin'), ('odd', None)])
def test_a_reading_chooses_the_destination_of_a_load(tmp_path, grade, place):
    def when(value):
        return {'step': 'scan', 'value': 'grade', 'equals': value}

    with Plant(tmp_path, loads={'part': 'conveyor'}) as plant:
        order = plant.client.submit_mission(
            [
                step('pick', 'conveyor'),
                work('slow', s=500, timeout_s=2, optional=True),
                work('scan', name='scan', fails=1, retries=1, values={'grade': grade}),
                step('drop', 'press', when=when('good')),
                step('drop', 'bin', when=when('bad')),
            ],
            retries=0,
        )
        plant.run_until(lambda: len(plant.log) == 3)
        assert plant.locate_load('part').carrier
        plant.finish(order, TaskState.DONE if place else TaskState.FAILED)
        plant.run_until(lambda: not plant.locate_load('part').carrier)
        assert place in (None, plant.place_of('part'))


@teams
def test_a_takeover_fetches_the_part_and_does_not_press_it_again(tmp_path, squads):
    with Plant(tmp_path, squads, {'part': 'conveyor'}) as plant:
        steps = [
            step('pick', 'conveyor'),
            work('press', 'press', once=True),
            step('drop', 'slot_1'),
        ]
        order = plant.client.submit_mission(steps, retries=0)
        plant.run_until(lambda: plant.locate_load('part').pose.x > 6)
        plant.restart_robot_of(order)
        plant.finish(order)
        assert (plant.worked, plant.place_of('part')) == (['press'], 'slot_1')


def test_the_alert_of_an_unknown_outcome_names_the_values_that_later_steps_need(tmp_path):
    with Plant(tmp_path) as plant:
        when = {'step': 'gauge', 'value': 'millibar', 'above': 2}
        steps = [work('read', 'press', s=8, once=True, name='gauge'), work('vent', when=when)]
        order = plant.client.submit_mission(steps)
        plant.run_until(lambda: plant.log)
        plant.restart_robot_of(order)
        assert 'millibar' in plant.alert('outcome_unknown').text
        plant.client.perform('confirm', task_id=order.id, step='1', values={'millibar': 3})
        plant.finish(order)
        assert plant.worked == ['read', 'vent']


@pytest.mark.parametrize(
    ('squads', 'outcome', 'worked'),
    [
        ('aaa', 'done', ['press', 'wipe']),
        ('aaab', 'repeat', ['press', 'press', 'wipe']),
        ('a', 'failed', ['press']),
    ],
)
def test_a_person_decides_a_once_step_that_was_cut_short(tmp_path, squads, outcome, worked):
    with Plant(tmp_path, squads) as plant:
        steps = [work('press', 'press', s=8, once=True), work('wipe')]
        order = plant.client.submit_mission(steps)
        plant.run_until(lambda: plant.log)
        plant.restart_robot_of(order)
        buttons = {x.arguments['outcome']: x for x in plant.alert('outcome_unknown').remedies}
        with pytest.raises(RefusedError):
            order.confirm()
        with pytest.raises(RefusedError):
            plant.client.amend(order.id, steps=[work('first'), *steps])
        plant.run(20)
        assert plant.worked == ['press']
        plant.client.apply_remedy(buttons[outcome])
        plant.finish(order, TaskState.FAILED if outcome == 'failed' else TaskState.DONE)
    assert plant.worked == worked
    assert math.dist((plant.log[-1]['pose'].x, plant.log[-1]['pose'].y), SPURS['press'][:2]) < 0.6


@teams
def test_a_takeover_does_not_repeat_a_finished_delivery(tmp_path, squads):
    with Plant(tmp_path, squads, {'first': 'conveyor'}) as plant:
        steps = [step('pick', 'conveyor'), work('scan'), step('drop', 'bin'), work('sign', s=8)]
        order = plant.client.submit_mission(steps)
        plant.run_until(lambda: 'sign' in plant.worked)
        plant.add_load('second', 'conveyor')
        plant.restart_robot_of(order)
        plant.finish(order)
        assert (plant.place_of('first'), plant.place_of('second')) == ('bin', 'conveyor')
    assert plant.worked == ['scan', 'sign', 'sign']


@teams
@pytest.mark.parametrize(('old', 'new'), [('ab', 'acd'), ('a', 'ab'), ('abc', 'a')])
def test_later_steps_are_amended_while_the_robot_works(tmp_path, squads, old, new):
    with Plant(tmp_path, squads) as plant:
        order = plant.client.submit_mission([work(tag, s=4) for tag in old])
        plant.run_until(lambda: plant.log)
        attempt = plant.client.task(order.id).attempt
        plant.client.amend(order.id, steps=[work(tag, s=4) for tag in new])
        assert plant.finish(order).attempt == attempt
    assert plant.worked == list(new)


def test_an_added_step_goes_to_a_robot_that_can_do_it(tmp_path):
    robots = [
        {'name': 'r1', 'start': [0, 0, 0]},
        {'name': 'r2', 'start': [8, 4, 0], 'capabilities': ['arm']},
    ]
    with Plant(tmp_path, robots=robots, skills=SKILLS | {'hold': {'requires': ['arm']}}) as plant:
        order = plant.client.submit_mission([work('a', 's0', s=4)])
        plant.run_until(lambda: plant.log)
        assert plant.client.task(order.id).robot == 'r1'
        plant.client.amend(
            order.id, steps=[work('a', 's0', s=4), step('hold', 'n2', duration_s=1)]
        )
        assert (plant.finish(order).robot, plant.worked) == ('r2', ['a'])


def test_an_old_button_does_not_confirm_the_next_step(tmp_path):
    with Plant(tmp_path) as plant:
        when = {'step': 'ask', 'value': 'ok', 'equals': True}
        steps = [step('confirm', duration_s=1), step('confirm', name='ask'), work('a', when=when)]
        order = plant.client.submit_mission(steps)
        (button,) = plant.alert('robot_stuck').remedies
        plant.client.apply_remedy(button)
        plant.run(8)
        with pytest.raises(RefusedError):
            plant.client.apply_remedy(button)
        plant.client.confirm(order.id, step='ask', values={'ok': True})
        plant.finish(order)
    assert plant.worked == ['a']
