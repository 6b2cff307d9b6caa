# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The referee of shifts notices planted bugs, and believes nothing that the team says."""

import dataclasses
from functools import partial
from pathlib import Path

import pytest
from msgspec.structs import replace
from tests.simulation.small_shifts import fall, fall_in_the_door, in_the_rooms, order, request

from muster.client.team_state import TeamState
from muster.core.alerts import Cause, Condition, Facts, Subject
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.execution.waiting import Waiting
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.planning.site_rules import AreasInForce
from muster.core.coordinator.progress_service import ProgressService
from muster.core.coordinator.status.stuck_tasks import StuckTasks
from muster.core.floor.walker import Walker
from muster.core.operations.table import OPERATIONS
from muster.core.progress.monitor import ProgressMonitor
from muster.core.queues import Urgency
from muster.core.types import Outcome, Pose2D
from muster.core.waits import Wait, WaitKind
from muster.execution.skills import SkillStep
from muster.execution.values import Hindered
from muster.extensions.vehicles.rules.service import VehicleService
from muster.scenarios.checks import finding
from muster.scenarios.checks.causes import Causes
from muster.scenarios.checks.track import Track
from muster.scenarios.checks.truth import Fact
from muster.selftest.shifts.crew import renamed
from muster.selftest.shifts.run import ShiftRun, run_shift
from muster.selftest.shifts.shift import Event, Happening
from muster.selftest.shifts.shift_file import read_shift
from muster.simulation.bodies.executor_body import ExecutorBody
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.progress import has_ample_charge, has_route
from muster.skills.go_to import GoTo

QUEUE = in_the_rooms(order(1.0, 'east', 'r2', 'hold', duration_s=70.0), order(5.0, 'east', 'r1'))
"""r1 waits for the place at which r2 works."""


def findings(shift):
    run = ShiftRun(shift)
    assert run.run().violation
    return set(run.referee.found)


@pytest.fixture(scope='module')
def queue():
    """The healthy queue, halted while r1 waits."""
    run = ShiftRun(QUEUE)
    run.team.seconds = 60.0
    run.run()
    assert not run.referee.found
    assert run.referee.waits.blockers['r1'] == {'r2'}
    run.referee.only_counts = True
    return run


def test_without_a_bug_the_fall_in_the_door_passes():
    result = run_shift(fall_in_the_door(150.0))
    assert not result.violation
    assert result.tasks['DONE'] == 2
    assert result.bites['falls'] == result.bites['visits: floor_blocked'] == 1
    assert result.exemptions[Exemption.UNREPORTED_FALL.value] == 1
    assert 100 < result.exemptions[Exemption.BEHIND_ALERT.value] <= 151
    assert result.exemptions[Exemption.BODY_ON_ROUTE.value]


@pytest.mark.parametrize('kind', WaitKind)
def test_only_the_true_cause_of_a_queue_is_accepted(queue, kind):
    causes = Causes(queue.referee.truth)
    names = ('', 'r1', 'r2', 'nowhere')
    accepted = {name for name in names if causes.of_robot('r1', Wait(kind, name))}
    assert accepted == ({'', 'r2'} if kind is WaitKind.FLOOR else set())


@pytest.mark.parametrize(
    ('code', 'kind', 'name', 'facts'),
    [
        ('robot_down', 'robot', 'r2', Facts(Condition.FALLEN, near='east')),
        ('robot_down', 'robot', 'r1', Facts(Condition.SILENT, near='door')),
        ('robot_stuck', 'robot', 'r1', Facts(Condition.WAITING, Wait(WaitKind.OBSTACLE))),
        ('robot_stuck', 'robot', 'r2', Facts(Condition.WAITING, near='west')),
        ('floor_blocked', 'obstacle', 'an obstacle near door', Facts()),
        ('floor_blocked', 'door', 'gate', Facts()),
        ('floor_blocked', 'lift', 'east', Facts()),
        ('tasks_blocked', 'team', 'team', Facts(wait=Wait(WaitKind.PAUSE))),
        ('tasks_blocked', 'lane', 'a to door', Facts(wait=Wait(WaitKind.ROUTE, 'a~door'))),
        ('tasks_blocked', 'area', 'spill', Facts(wait=Wait(WaitKind.AREA))),
        ('tasks_blocked', 'robot', 'r2', Facts(Condition.SENT_HOME)),
        ('task_keeps_failing', 'task', 'task_0002', Facts()),
        ('station_blocked', 'station', 'east', Facts()),
        ('outcome_unknown', 'task', 'task_0002', Facts()),
        ('dead_spot', 'area', '4,0', Facts(robot='r1')),
        ('evacuation_incomplete', 'robot', 'r1', Facts(Condition.NOT_EVACUATED)),
        *((code, 'robot', 'r1', Facts()) for code in ('pose_doubted', 'no_leader', 'left_team')),
        *((code, 'robot', 'r1', Facts()) for code in ('shut_down', 'a_new_alert')),
    ],
)
def test_an_alert_without_a_cause_is_false(queue, code, kind, name, facts):
    cause = Cause(Subject(kind, name), 'any words', (), Pose2D(4, 0), facts)
    before = queue.referee.found[finding.FALSE_ALERT]
    for is_active in (True, False):
        queue.team.shared.on_published('r1', Warn.about(code, [cause] * is_active))
        queue.referee.check()
    assert queue.referee.found[finding.FALSE_ALERT] == before + 1


def test_only_the_robot_whose_clock_is_wrong_may_say_so():
    run = ShiftRun(in_the_rooms(order(1.0, 'east', 'r2', 'hold', duration_s=70.0)))
    run.team.seconds = 8.0
    run.run()
    run.team.robots['r2'].set_wall_clock(3600.0)
    run.referee.only_counts = True
    for robot, false_alerts in ('r2', 0), ('r1', 1):
        for is_active in (True, False):
            run.team.shared.on_published(robot, Warn('clock_differs', is_active, 'any words'))
            run.referee.check()
        assert run.referee.found[finding.FALSE_ALERT] == false_alerts


def test_an_alert_is_true_although_no_look_has_met_its_wait(queue):
    facts = Facts(Condition.WAITING, Wait(WaitKind.FLOOR))  # The robot itself names r2.
    cause = Cause(Subject('robot', 'r1'), 'a short wait', facts=facts)
    before = queue.referee.found[finding.FALSE_ALERT]
    for is_active in (True, False):
        queue.team.shared.on_published('r1', Warn.about('robot_stuck', [cause] * is_active))
        queue.referee.check()
    assert queue.referee.found[finding.FALSE_ALERT] == before


def test_a_robot_that_waits_for_a_lift_on_a_site_without_one_breaks_i16(monkeypatch):
    monkeypatch.setattr(Waiting, '_while_busy', lambda *_: Wait(WaitKind.LIFT, 'east'))
    assert findings(QUEUE) == {finding.FALSE_CAUSE}


@pytest.mark.parametrize(
    'wait', [Wait(WaitKind.ROUTE), Wait(WaitKind.FLOOR, 'cart_1'), Wait(WaitKind.LIFT, 'robot_1')]
)
def test_a_vehicle_with_an_invented_cause_breaks_i16(monkeypatch, wait):
    shift = read_shift(Path(__file__).with_name('shifts') / 'load_kept_before_a_dead_door.json')
    world = shift.world | {'areas': {}}
    monkeypatch.setattr(VehicleService, 'waits', lambda _: [('cart_1', wait)])
    assert findings(replace(shift, world=world, events=())) == {finding.FALSE_CAUSE}


def test_a_task_with_an_invented_cause_breaks_i16(monkeypatch):
    explain, waits = Coordinator.explain, (Wait(WaitKind.START_TIME),)
    monkeypatch.setattr(Coordinator, 'explain', lambda *x: replace(explain(*x), waits=waits))
    assert findings(fall_in_the_door(300.0)) == {finding.FALSE_CAUSE}


def test_an_alert_about_something_else_excuses_no_silence(monkeypatch):
    monkeypatch.setattr(StuckTasks, 'lines', lambda *_: [])
    closure = request(1.0, 'close_lane', a='a', b='c')
    run = ShiftRun(in_the_rooms(fall(1.0, 'r2'), closure, order(3.0, 'c', 'r1')))
    assert any('alert robot_down' in line for line in run.run().trace)
    assert set(run.referee.found) == {finding.SILENT_STALL}


def test_a_task_may_wait_long_for_a_predecessor_that_gets_on():
    first = order(1.0, 'east', 'r2', 'hold', duration_s=200.0)
    result = run_shift(in_the_rooms(first, order(2.0, 'west', 'r1', predecessors=('task_0001',))))
    assert not result.violation and result.tasks == {'DONE': 2}


def test_a_healthy_robot_that_calls_itself_unfit_is_not_believed(monkeypatch):
    reason = ExecutorBody.unfit_reason.fget
    unfit = property(lambda body: 'tired' if body.robot == 'r1' else reason(body))
    monkeypatch.setattr(ExecutorBody, 'unfit_reason', unfit)
    assert findings(in_the_rooms(order(1.0, 'west', 'r2', 'hold', duration_s=60.0))) == {
        finding.FALSE_ALERT
    }


def test_a_pause_that_nobody_has_ordered_is_no_cause():
    run = ShiftRun(QUEUE)
    run.team.shared.on_request = lambda request: None
    run.team.agenda.at(3.0, lambda: run.team.operators.ask(OPERATIONS['pause'].build('stray')))
    run.run()
    assert set(run.referee.found) == {finding.FALSE_CAUSE}


def test_a_skill_cannot_report_progress_for_ever(monkeypatch):
    monkeypatch.setattr(GoTo, 'step', lambda _, body: SkillStep(progress=body.now_s / 1e4))
    assert findings(in_the_rooms(order(1.0, 'west'))) == {finding.SILENT_STALL}


def test_the_text_of_a_failure_does_not_excuse_it(monkeypatch):
    failure = SkillStep(outcome=Outcome.TASK_FAILED, detail='somebody gave up: its end is barred')
    monkeypatch.setattr(GoTo, 'step', lambda *_: failure)
    result = run_shift(in_the_rooms(order(1.0, 'west')))
    assert result.tasks == {'FAILED': 1}
    assert result.violation.startswith('not done')


def test_a_robot_that_keeps_its_blocked_task_breaks_i15(monkeypatch):
    monkeypatch.setattr(Waiting, 'heed', lambda *_: False)
    assert run_shift(fall_in_the_door(300.0)).violation.startswith('I15')


def test_a_leader_that_raises_no_alert_breaks_i16(monkeypatch):
    tick = ProgressService.tick
    monkeypatch.setattr(ProgressService, 'tick', lambda *given: tick(*given).clear() or [])
    assert run_shift(fall_in_the_door(5.0)).violation.startswith('I16')


def test_a_client_that_shows_old_reports_as_current_breaks_i25(monkeypatch):
    monkeypatch.setattr(TeamState, 'hears', lambda state, robot: robot in state.robots)
    off = Event(2.0, Happening.FAILURE, {'robot': 'r2', 'failure': 'power_loss'})
    assert run_shift(in_the_rooms(off, operator_s=20.0)).violation.startswith('I25')


def test_a_robot_that_states_no_cause_breaks_i16(monkeypatch):
    monkeypatch.setattr(Waiting, 'heed', lambda *_: False)
    monkeypatch.setattr(Waiting, '_while_busy', lambda *_: None)
    assert run_shift(fall_in_the_door(300.0)).violation.startswith('I16')


def test_a_robot_that_ignores_an_area_breaks_the_rules(monkeypatch):
    monkeypatch.setattr(AreasInForce, 'names', frozenset())
    events = (Event(1.0, Happening.SPILL, {'place': 'a'}), order(20.0, 'c', 'r2'))
    shift = in_the_rooms(*events)
    assert run_shift(shift).violation.startswith('rules')


def test_an_alert_that_outlasts_its_cause_breaks_i16(monkeypatch):
    immobility = ProgressMonitor._immobility

    def never_recovers(self, walker, *more):
        return self._immobile.get(walker.name) or immobility(self, walker, *more)

    monkeypatch.setattr(ProgressMonitor, '_immobility', never_recovers)
    assert run_shift(fall_in_the_door(5.0)).violation.startswith('I16')


def test_picking_up_the_same_load_is_progress_only_once():
    track = Track(Pose2D(0, 0))
    for now, load in enumerate(('', 'box', '', 'box')):
        track.note('task', track.pose, now, 1.0)
        track.hold(load, now)
    assert (track.advanced_at, track.stalled_s) == (1, 2)


def test_a_skill_that_fails_again_and_again_on_one_spot_is_named_as_the_cause(monkeypatch):
    began, walk = {}, GoTo.step

    def step(self, body):
        if body.now_s > began.setdefault(self, body.now_s) + 25 and len(began) < 3:
            return SkillStep(outcome=Outcome.TASK_FAILED, detail='the hands slip')
        return SkillStep() if len(began) < 3 else walk(self, body)

    monkeypatch.setattr(GoTo, 'step', step)
    result = run_shift(in_the_rooms(order(1.0, 'west', 'r1')))
    assert not result.violation
    assert (len(began), result.tasks['DONE']) == (3, 1)


def test_a_skill_that_tries_ever_new_spots_is_named_as_the_cause_and_goes_on(monkeypatch):
    walk, stated = GoTo.step, []

    def step(self, body):
        spot = Pose2D(-2.0 + body.now_s // 10 % 6 / 10, -1.8)
        return SkillStep(path=(spot,)) if run.elapsed_s < 40 else walk(self, body)

    monkeypatch.setattr(GoTo, 'step', step)
    run = ShiftRun(in_the_rooms(order(1.0, 'west', 'r1')))
    run.team.agenda.at(38.0, lambda: stated.extend(run.referee.waits.stated.values()))
    assert not run.run().violation
    assert [(one.kind, one.blocked_by) for one in stated] == [(WaitKind.SKILL, 'go_to')]
    assert run.team.ledger.tasks['task_0001'].attempt == 1


def test_the_time_for_which_a_skill_has_stood_is_not_blamed_on_the_next_hindrance(monkeypatch):
    walk, kinds = GoTo.step, set()

    def step(self, body):
        if run.elapsed_s > 14.5:
            kinds.add(run.team.robots['r1'].host.robot_view(run.team.robots['r1'].now()).wait)
        own = walk(self, body) if run.elapsed_s > 14 else SkillStep(path=(Pose2D(-4, 0),))
        is_hindered = 14 < run.elapsed_s < 14.3
        return dataclasses.replace(own, command=Hindered.of(own.command)) if is_hindered else own

    monkeypatch.setattr(GoTo, 'step', step)
    run = ShiftRun(in_the_rooms(order(1.0, 'west', 'r1'), seconds=5.0))
    assert (run.run().violation, kinds) == ('', {None})


def test_a_task_that_is_put_off_for_an_urgent_robot_says_so(monkeypatch):
    monkeypatch.setattr(Walker, 'contender', lambda *_: Urgency(150))
    run = ShiftRun(in_the_rooms(order(1.0, 'west', 'r1'), order(2.0, 'west', 'r1')))
    run.team.seconds = 15.0
    run.run()
    (task,) = run.team.ledger.open_tasks()
    waits = run.team.robots['r1'].host.explain(task.id).waits
    assert [(one.kind, one.blocked_by) for one in waits] == [(WaitKind.TURN, 'west')]


def test_a_dock_that_is_called_dock_stays_one_under_another_name():
    places = {'dock': {'kind': 'dock'}}
    assert renamed(places, {'dock': 'bay'}) == {'bay': {'kind': 'dock'}}


def test_any_accepted_order_is_seen_although_it_ends_between_two_looks():
    run, seen = ShiftRun(in_the_rooms(seconds=8.0)), []
    for at, name, robot in (
        (5.1, 'pause_robot', 'r1'),
        (5.5, 'resume_robot', 'r1'),
        (5.1, 'pause_robot', 'nobody'),
    ):
        asked = OPERATIONS[name].build(f'{name} {robot}', robot=robot)
        run.team.agenda.at(at, partial(run.team.operators.ask, asked))
    run.team.agenda.at(5.95, lambda: seen.extend(run.team.ledger.duty.paused))
    run.run()
    assert (seen, run.referee.truth.subjects(Fact.PAUSED)) == ([], {'r1'})


def test_a_robot_that_doubts_its_pose_at_its_start_is_not_believed():
    run = ShiftRun(in_the_rooms(seconds=5.0))
    run.run()
    truth = run.referee.truth
    check = truth.bodies['r1'].executor.pose_check
    check.is_checked, check.problem = False, 'it has restarted'
    truth.update()
    assert not truth.holds('r1', Fact.DISPLACED)


def test_work_goes_on_under_its_first_names_after_a_rename_and_a_stop_of_all():
    rename = Event(2.0, Happening.RENAME, {'place': 'east', 'to': 'orient'})
    stop = request(8.0, 'estop'), request(12.0, 'release_estop')
    run = ShiftRun(in_the_rooms(rename, *stop, order(15.0, 'east')))
    result = run.run()
    assert (result.violation, result.bites['requests: estop']) == ('', 1)
    assert run.team.ledger.tasks['task_0001'].spec.stops[0].place == 'orient'


def test_a_task_may_fail_because_an_operator_has_cancelled_its_predecessor():
    first = order(1.0, 'west', kind='hold', duration_s=60.0)
    second = order(2.0, 'east', predecessors=('task_0001',))
    result = run_shift(in_the_rooms(first, second, request(4.0, 'cancel', order=1), seconds=5.0))
    assert (result.violation, result.tasks) == ('', {'CANCELLED': 1, 'FAILED': 1})


def test_the_referee_judges_routes_and_charge_by_a_dock_that_was_renamed():
    rename = Event(1.0, Happening.RENAME, {'place': 'c', 'to': 'charger'})
    shift = in_the_rooms(rename, order(3.0, 'west', 'r1'), seconds=4.0)
    area = {'kind': 'keep_out', 'polygon': [[-6, 3], [-5, 3], [-5, 4]]}
    run = ShiftRun(replace(shift, world=shift.world | {'areas': {'press': area}}))
    assert run.run().violation == ''
    robot, task = run.team.robots['r1'], run.team.ledger.tasks['task_0001']
    assert robot.coordinator.config.docks == ('charger',)
    assert has_route(robot, task)
    motion = robot.config.own_motion
    robot.body.battery.swap(motion.battery_reserve + 4.0 * motion.charge_per_m)
    assert not has_ample_charge(robot, [task])  # The dock is 7 m away.


def test_a_walk_without_a_leader_still_counts_while_the_ledger_is_empty_after_a_power_cut():
    """r1 walks on by its senses, and restarts far from the floor that the ledger has for it."""
    loss = Event(3.0, Happening.POWER_LOSS, {'robot': 'r2'})
    cut = Event(10.0, Happening.POWER_CUT, {'seconds': 2.0})
    walk, power_on = order(1.0, 'desk', 'r1', exclusive=False), Event(15.0, Happening.POWER_ON, {})
    shift = in_the_rooms(walk, loss, cut, power_on, seconds=16.0, operator_s=5.0)
    team = shift.team | {'motion': {'speed': 1.1}}
    run = ShiftRun(replace(shift, sensors={'only_odometry': False}, team=team))
    assert run.run().violation == ''
    assert any('alert pose_doubted: r1' in line for line in run.team.trace)
