# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every operation, with the effect that a user must see. Any team and any transport can run them.

Each function takes an `Operator` of a hall with the robots r1, r2 and r3, or more. Their skill
`inspect` always asks for help. It leaves the team ready for the next function.
"""

from dataclasses import dataclass, field
from typing import Any

import pytest

from muster.client import RefusedError
from muster.core.model_versions import ModelFile, RolloutPlan, Stage
from muster.core.services.rollout.types.plans import LADDER_FILE, version_of
from muster.core.types import Delivery, Pause, SavedJob, Schedule, Step, Stop, TaskSpec, TaskState

SUBJECTS = {}


@dataclass
class Operator:
    team: Any
    """A client."""
    send: Any
    """Takes the name and arguments of an operation, and returns the id of its task."""
    until: Any
    switch_off: Any
    has_squads: bool
    asked: set = field(default_factory=set)

    def do(self, operation, /, **arguments):
        self.asked.add(operation)
        return self.send(operation, arguments)

    def is_refused(self, operation, /, **arguments):
        with pytest.raises(RefusedError):
            self.do(operation, **arguments)

    def sees(self, condition):
        self.until(lambda: condition(self.team.status()))

    def sees_task(self, task, condition):
        self.until(lambda: condition(self.team.task(task)))

    def run(self, subject):
        self.asked.clear()
        subject(self)
        assert SUBJECTS[subject] <= self.asked


def covers(names):
    def register(subject):
        SUBJECTS[subject] = set(names.split())
        return subject

    return register


def walk(place, **more):
    return TaskSpec(kind='go_to', stops=(Stop(place=place),), **more)


def members(status):
    return {one.robot: one for one in status.team.robots}


@covers('check submit replace_task amend cancel')
def waiting_task(op):
    later = op.team.now() + 3600
    op.do('check', spec=walk('west'))
    op.is_refused('check', spec=walk('nowhere'))
    task = op.do('submit', spec=walk('west', earliest_start_s=later))
    op.do('replace_task', task_id=task, spec=walk('east', earliest_start_s=later))
    op.do('amend', task_id=task, spec=TaskSpec(kind='', priority=7), fields=('priority',))
    op.sees_task(task, lambda one: (one.spec.stops[0].place, one.spec.priority) == ('east', 7))
    op.do('cancel', task_id=task)
    op.sees_task(task, lambda one: one.state is TaskState.CANCELLED)
    op.is_refused('cancel', task_id=task)


@covers('take_back interrupt resume_task confirm')
def running_task(op):
    task = op.do('submit', spec=TaskSpec(kind='mission', steps=(Step(kind='confirm'),)))
    op.sees_task(
        task,
        lambda one: one.state is TaskState.EXECUTING and one.robot in members(op.team.status()),
    )
    first = op.team.task(task).robot
    op.do('take_back', task_id=task)
    op.sees_task(task, lambda one: one.state is TaskState.EXECUTING and one.robot != first)
    op.do('interrupt', task_id=task)
    op.sees_task(task, lambda one: one.is_interrupted and one.state is TaskState.PENDING)
    op.is_refused('confirm', task_id=task)
    cursor = op.team.cursor()
    op.do('resume_task', task_id=task)
    assert next(op.team.events(cursor, 60, kinds='confirmation_needed')).task_id == task
    op.do('confirm', task_id=task)
    assert op.team.wait(task, 60).state is TaskState.DONE


@covers('set_schedule remove_schedule note_delivery skip_delivery set_time acknowledge')
def records(op):
    op.do('set_schedule', schedule=Schedule(name='round', spec=walk('west'), cron='0 0 29 2 *'))
    op.until(lambda: [one.schedule.name for one in op.team.schedules()] == ['round'])
    op.do('remove_schedule', name='round')
    op.until(lambda: not op.team.schedules())
    delivery = Delivery('wms', 1, '5.0', 'server')
    op.do('note_delivery', delivery=delivery)
    op.until(lambda: op.team.deliveries() == [delivery])
    op.is_refused('skip_delivery', name='wms')
    op.do('note_delivery', delivery=Delivery('wms', 2, '5.0', 'server', 'status 422'))
    op.do('skip_delivery', name='wms')
    op.until(lambda: [(x.number, x.is_failing) for x in op.team.deliveries()] == [(3, False)])
    cursor = op.team.cursor()
    op.do('acknowledge', robot='r1', code='disk_full')
    assert next(op.team.events(cursor, 60, kinds='alert_acknowledged')).robot == 'r1'
    to = round(op.team.now()) + 7200.0
    op.do('set_time', to=to)
    op.until(lambda: to <= op.team.now() < to + 600)


@covers('find_load remove_load')
def unknown_loads(op):
    """These robots have no hands, so tests/loads tries the requests on known loads."""
    op.is_refused('find_load', name='T/1', place='west')
    op.is_refused('remove_load', name='T/1')
    assert op.team.loads() == []


@covers('report_station report_command confirm')
def stations(op):
    op.is_refused('report_station', name='west', state='ready')
    op.do('report_station', name='east', state='faulty', reason='<b>jam</b>')
    op.sees(lambda status: status.stations[0].reason == '<b>jam</b>')
    op.do('report_station', name='east', state='full', loads=['Ä 1'], values={'bar': 2})
    op.sees(lambda status: status.stations[0].loads == ('Ä 1',))
    cycle = Step(kind='command', station='east', command='cycle')
    task = op.do('submit', spec=TaskSpec(kind='mission', steps=(cycle,)))
    op.sees(lambda status: status.stations[0].command)
    about = {'name': 'east', 'number': op.team.stations()[0].command.number}
    op.do('report_command', **about, outcome='sent')
    op.is_refused('report_command', **about, outcome='sent')
    op.do('report_command', **about, outcome='unknown')
    op.is_refused('confirm', task_id=task, step='2')
    op.do('confirm', task_id=task, step='1', outcome='done')
    assert op.team.wait(task, 60).state is TaskState.DONE


@covers('save_job remove_job')
def saved_jobs(op):
    op.is_refused('save_job', name='Nowhere', spec=walk('nowhere'))
    op.is_refused('save_job', name=' ', spec=walk('west'))
    op.do('save_job', name='Früh 1', spec=walk('east'))
    op.do('save_job', name='Früh 1', spec=walk('WEST', deadline_s=600.0))
    op.until(lambda: op.team.jobs() == [SavedJob('Früh 1', walk('west', deadline_s=600.0))])
    op.do('remove_job', name='Früh 1')
    op.until(lambda: not op.team.jobs())
    op.is_refused('remove_job', name='Früh 1')


@covers('pause hold resume shutdown evacuate end_evacuation')
def pauses(op):
    op.do('pause')
    op.sees(lambda now: now.team.pause is Pause.FINISHING)
    op.do('hold')
    op.sees(lambda now: now.team.pause is Pause.HOLDING)
    op.do('resume')
    op.sees(lambda now: now.team.pause is Pause.NONE)
    op.do('shutdown')
    op.sees(lambda now: now.is_shut_down and now.team.pause is Pause.FINISHING)
    op.do('resume')
    op.sees(lambda now: not now.is_shut_down and now.team.pause is Pause.NONE)
    op.do('evacuate')
    op.sees(lambda now: now.is_evacuating)
    op.is_refused('shutdown')
    op.is_refused('resume')
    op.do('end_evacuation')
    op.sees(lambda now: not now.is_evacuating)


@covers('send_home call_back pause_robot resume_robot pin unpin')
def single_robots(op):
    for operation in ('send_home', 'call_back', 'pause_robot', 'resume_robot', 'leave'):
        op.is_refused(operation, robot='{nobody}')
    op.do('send_home', robot='r2')
    op.sees(lambda now: members(now)['r2'].is_sent_home)
    op.do('call_back', robot='r2')
    op.sees(lambda now: not members(now)['r2'].is_sent_home)
    op.do('pause_robot', robot='r2')
    op.sees(lambda now: now.paused == ('r2',))
    op.do('resume_robot', robot='r2')
    op.sees(lambda now: not now.paused)
    for operation in ('pin', 'unpin'):
        (op.do if op.has_squads else op.is_refused)(operation, name='r2')
        pinned = ['r2'] if op.has_squads and operation == 'pin' else []
        op.until(
            lambda pinned=pinned: (
                [one.robot for one in op.team.survey().squads.values() if one.is_pinned] == pinned
            )
        )


@covers('charge_now end_charge_now work_in_order work_as_planned take_control revive')
def orders_of_operators(op):
    """This hall has no dock; test_robot_orders.py shows what the orders do."""
    op.is_refused('charge_now', robot='r2')
    cursor = op.team.cursor()
    for operation in ('end_charge_now', 'work_in_order', 'work_as_planned'):
        op.is_refused(operation, robot='nobody')
        op.do(operation, robot='r2')
    assert next(op.team.events(cursor, 60, kinds='robot_ordered')).robot == 'r2'
    op.is_refused('take_control', robot='nobody')
    task = op.do('submit', spec=walk('west', earliest_start_s=op.team.now() + 3600))
    op.is_refused('revive', task_id=task)
    op.do('cancel', task_id=task)
    heir = op.do('revive', task_id=task)
    op.sees_task(heir, lambda one: one.spec.labels == {'revives': task})
    op.do('cancel', task_id=heir)


@covers('order_tasks')
def order_by_hand(op):
    later = walk('west', robot='r2', earliest_start_s=op.team.now() + 3600)
    first, second = (op.do('submit', spec=later) for _ in range(2))
    op.is_refused('order_tasks', robot='r1', tasks=(second, first))
    op.do('order_tasks', robot='r2', tasks=(second, first))
    op.sees(lambda now: now.task_orders == {'r2': (second, first)})
    op.do('order_tasks', robot='r2', tasks=())
    op.sees(lambda now: not now.task_orders)
    for task in (first, second):
        op.do('cancel', task_id=task)


@covers('close_lane close_lane_until open_lane apply_site')
def site(op):
    op.is_refused('close_lane', a='west', b='east')
    op.do('close_lane', a='far', b='east')
    op.sees(lambda now: [(one.a, one.b) for one in now.closed_lanes] == [('east', 'far')])
    op.do('open_lane', a='east', b='far')
    op.sees(lambda now: not now.closed_lanes)
    op.is_refused('close_lane_until', a='west', b='east', for_s=600)
    op.do('close_lane_until', a='far', b='east', for_s=600)
    op.sees(lambda now: [one.until > now.now for one in now.closed_lanes] == [True])
    op.do('open_lane', a='east', b='far')
    assert op.team.apply_site(op.team.site().text.replace('far', 'yard')).is_applied
    op.asked.add('apply_site')  # the client's method also serves the file
    op.until(lambda: 'yard' in {one.name for one in op.team.places()})


@covers('help_take help_take_over help_release help_retry help_skip help_done help_give_up')
def assistance(op):
    def asking(steps):
        step = Step(kind='inspect', stops=(Stop(place='middle'),))
        task = op.do('submit', spec=TaskSpec(kind='mission', steps=(step,) * steps, robot='r2'))
        op.sees(lambda now: [one.task_id for one in now.help] == [task])
        return task

    op.is_refused('help_take', robot='r2')
    task = asking(2)
    for operation in ('help_take', 'help_release', 'help_take_over'):
        assert op.do(operation, robot='r2') == task
        op.sees(lambda now, name=operation: bool(now.help[0].helper) == ('take' in name))
    (first,) = op.team.help_requests()
    op.do('help_retry', robot='r2', help_id=first.id)
    op.sees(lambda now: [one.step for one in now.help if one.id != first.id] == [1])
    op.is_refused('help_skip', robot='r2', help_id=first.id)
    op.do('help_skip', robot='r2')
    op.sees(lambda now: [one.step for one in now.help] == [2])
    op.do('help_done', robot='r2')
    assert op.team.wait(task, 60).state is TaskState.DONE
    task = asking(1)
    op.do('help_give_up', robot='r2')
    assert op.team.wait(task, 60).state is TaskState.FAILED


@covers('start_rollout pause_rollout resume_rollout promote_rollout roll_back')
def rollouts(op):
    def rollout(condition):
        op.until(lambda: any(map(condition, op.team.models().rollouts)))

    version = version_of([ModelFile(LADDER_FILE, 9, 'a' * 64, 'b' * 64)])
    op.is_refused('start_rollout', plan=RolloutPlan(ladder='eyes', version=version, canary='x'))
    op.do('start_rollout', plan=RolloutPlan(ladder='eyes', version=version))
    op.do('pause_rollout', ladder='eyes')
    rollout(lambda one: one.is_paused)
    op.do('resume_rollout', ladder='eyes')
    rollout(lambda one: not one.is_paused)
    cursor = op.team.cursor()
    op.do('promote_rollout', ladder='eyes')
    assert any(
        one.data['action'] == 'promote'
        for one in op.team.events(cursor, 60, kinds='rollout_steered')
    )
    op.do('roll_back', ladder='eyes')
    rollout(lambda one: one.stage is Stage.ROLLED_BACK)


@covers('freeze_learning thaw_learning reset_learning')
def learning(op):
    op.do('freeze_learning')
    op.until(lambda: (learned := op.team.models().learning) and learned.is_frozen)
    version = op.team.models().learning.version
    op.do('reset_learning')
    op.until(lambda: op.team.models().learning.version > version)
    op.do('thaw_learning')
    op.until(lambda: not op.team.models().learning.is_frozen)


@covers('leave clear_floor')
def retirement(op):
    op.is_refused('clear_floor', robot='nobody')
    assert op.team.submit('go_to', ['4,0.6'], robot='r3').wait(90).state is TaskState.DONE
    op.switch_off('r3')
    op.sees(lambda now: not members(now)['r3'].is_alive)
    op.do('clear_floor', robot='r3')
    assert op.team.wait(op.do('submit', spec=walk('east')), 90).state is TaskState.DONE
    for robot in ('r3', 'r2'):  # one is dead, and one is alive
        op.do('leave', robot=robot)
        op.sees(lambda now, robot=robot: robot not in members(now))
        op.is_refused('submit', spec=walk('east', robot=robot))
