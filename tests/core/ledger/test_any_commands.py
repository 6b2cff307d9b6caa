# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whatever commands come in whatever order, the ledger stays in order: for a leader may be out of
date, a message late, and a log replayed."""

from __future__ import annotations

import copy
import random
import typing
from collections.abc import Callable
from typing import Any

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from muster.core import alerts
from muster.core.floor.messages import Hold, Strip
from muster.core.ledger.commands import (
    AcknowledgeAlert,
    AdmitRobot,
    AdvanceRollout,
    AmendTask,
    AnswerHelp,
    ApplyRequest,
    Award,
    AwardTasks,
    BeginTask,
    CancelTask,
    ChooseStations,
    ClearFloor,
    ClearStep,
    Command,
    ConfirmTask,
    CreditTask,
    DescribeRobot,
    DismissRobot,
    DissolveUnit,
    EnableFeatures,
    EndClosure,
    EndTask,
    FailTask,
    FireSchedule,
    FollowDuty,
    FollowHomes,
    FollowLanes,
    FollowPins,
    FollowRollouts,
    FollowSeats,
    FollowSteps,
    FollowTurns,
    ForgetRobot,
    ForgetTasks,
    FoundGroup,
    FreeResources,
    InterruptTask,
    JoinRobot,
    KeepWork,
    LetGo,
    LoseRobot,
    MergeUnit,
    NoteCargo,
    NoteDelivery,
    NoteDemand,
    NoteDepartures,
    NoteHelp,
    NoteStartUp,
    NoteStep,
    Order,
    OrderRound,
    PauseRobot,
    PinMembership,
    PrefetchLoad,
    ReadyForTask,
    RecallTask,
    RecordLog,
    RecoverTeam,
    RefuseRequest,
    RemoveSchedule,
    ReserveResources,
    ReturnTask,
    ReviewStations,
    SetAlerts,
    SetBlockers,
    SetEdition,
    SetEvacuation,
    SetFloor,
    SetHiddenLoads,
    SetHome,
    SetIdleOrders,
    SetLane,
    SetModel,
    SetPause,
    SetRadio,
    SetSchedule,
    SetSite,
    SetStops,
    SetTime,
    SetVehicle,
    SplitUnit,
    StartRollout,
    StationChoice,
    SteerLearning,
    SteerRollout,
    StepTime,
    SubmitTask,
    TakeBackTask,
    TakeOrders,
    TradeTasks,
    decode_command,
    encode_command,
)
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import LIFE, Task
from muster.core.model_versions import ModelFile, RolloutPlan, Rollouts, Stage, Version
from muster.core.services.demand.types.history import Minute
from muster.core.services.learning.types.model import TeamModel
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.stops.table import OpenStop, Stops
from muster.core.time_steps import Cause, TimeStep
from muster.core.types import (
    Blocker,
    Cargo,
    ClosureEnd,
    Crossing,
    Delivery,
    Duty,
    HelpAction,
    HelpRequest,
    HiddenLoads,
    IdleOrder,
    Leave,
    Outcome,
    Pause,
    Pose2D,
    Progress,
    ProtocolError,
    RobotProfile,
    Schedule,
    ShutDown,
    Standing,
    Step,
    Stop,
    TaskSpec,
    TaskState,
)

ROBOTS = ('a', 'b', 'c', 'z')
TASKS = ('task_0001', 'task_0002', 'task_0003', 'task_0099')
DOCKS = ('north', 'south')
PROFILE = RobotProfile(capabilities=('walk',), quantities={'payload_kg': 4.0})
STEPS = (Step(kind='pick', stops=(Stop(),)), Step(kind='confirm'), Step(kind='drop'))
WORLD = ModelFile('world.yaml', 9, 'a' * 64, 'b' * 64)
CREWS = ((), (), ('a', 'b'), ('b', 'a'), ('a', 'b', 'c'))


class Dice:
    """Draws commands: a whole history from one seed."""

    def __init__(self, seed: int) -> None:
        self._rng = random.Random(seed)
        self._one = self._rng.choice

    def history(self, length: int) -> list[Command]:
        """Commands at random, and among them such as fit what those before have made."""
        ledger = Ledger()
        history: list[Command] = [JoinRobot(robot, 1, 1.0) for robot in ROBOTS[:3]]
        history += [SubmitTask(f'q{number}', self.spec(), 5.0) for number in range(3)]
        for command in history:
            ledger.apply(command)
        while len(history) < length:
            command = self.any() if self._rng.random() < 0.2 else self.fitting(ledger)
            ledger.apply(command)
            history.append(command)
        return history

    def any(self) -> Command:
        one, number = self._one, self._rng.randint
        task, robot, attempt, at = one(TASKS), one(ROBOTS), number(0, 4), 9.0
        request, why = f'q{number(0, 40)}', one(('', 'why'))
        paths = {one(ROBOTS): tuple(self._rng.sample(TASKS, 2))}
        awards = tuple(self.award(one, number(1, 3)) for one in self._rng.sample(TASKS, 2))
        progress = Progress(step=number(-1, 3), attempt=attempt, robot=robot)
        schedule = Schedule(name=one(DOCKS), spec=TaskSpec(kind='go_to'), every_s=number(1, 2) / 2)
        asked = HelpRequest(
            id=f'{task}.{attempt}.1',
            robot=robot,
            task_id=task,
            attempt=attempt,
            number=1,
            cause='asked',
            reason=why,
            step=attempt % 2,
            driven_m=at,
        )
        kinds: dict[type, Callable[[], Command]] = {
            SubmitTask: lambda: SubmitTask(request, self.spec(), at),
            CancelTask: lambda: CancelTask(request, task, at),
            AmendTask: lambda: AmendTask(
                request, task, self.spec(), at, ((), ('priority',))[attempt % 2]
            ),
            TakeBackTask: lambda: TakeBackTask(request, task, at),
            SetLane: lambda: SetLane(request, one(DOCKS), one(DOCKS), one((True, False)), at),
            SetPause: lambda: SetPause(request, one(tuple(Pause)), at),
            SetFloor: lambda: SetFloor({robot: Hold(attempt, (Strip('', (0, number(0, 9))),))}),
            SetTime: lambda: SetTime(request, at + number(-9, 9) * 1e5, at, number(0, 2)),
            StepTime: lambda: StepTime(
                TimeStep(number(1, 3), at, at + number(-9, 9), Cause.CLOCKS)
            ),
            ClearFloor: lambda: ClearFloor(request, one((robot, robot, 'cart')), at),
            SetVehicle: lambda: SetVehicle(
                one((robot, 'cart')),
                VehicleRecord(revision=number(1, 2), epoch=1, radius_m=0.4, speed=1.0),
                at,
            ),
            PauseRobot: lambda: PauseRobot(request, robot, one((True, False)), at),
            SetEvacuation: lambda: SetEvacuation(request, one((True, False)), at),
            AcknowledgeAlert: lambda: AcknowledgeAlert(request, robot, why, at),
            SetAlerts: lambda: SetAlerts(
                (alerts.OpenAlert(why, alerts.Cause(alerts.TEAM, why), robot, 1, at, at),), ()
            ),
            NoteDelivery: lambda: NoteDelivery(
                f'note {request}', Delivery(one(DOCKS), number(1, 2), '7', robot), at
            ),
            NoteHelp: lambda: NoteHelp(asked, at, one((False, False, True))),
            AnswerHelp: lambda: AnswerHelp(
                request, robot, one(typing.get_args(HelpAction)), '', at
            ),
            SetHome: lambda: SetHome(request, robot, one((True, False)), at),
            FollowDuty: lambda: FollowDuty(Duty(one(tuple(Pause)), (robot,), number(0, 9)), at),
            ConfirmTask: lambda: ConfirmTask(request, task, at),
            InterruptTask: lambda: InterruptTask(request, task, one((True, False)), at),
            NoteStep: lambda: NoteStep(task, attempt, robot, progress, at),
            FollowSteps: lambda: FollowSteps(task, number(0, 2), ()),
            ReviewStations: lambda: ReviewStations(at),
            ClearStep: lambda: ClearStep(task, progress),
            SetSchedule: lambda: SetSchedule(request, schedule, at),
            RemoveSchedule: lambda: RemoveSchedule(request, one(DOCKS), at),
            FireSchedule: lambda: FireSchedule(one(DOCKS), at, 10.0, one((0.0, 20.0)), 11.0),
            StartRollout: lambda: StartRollout(
                request, RolloutPlan(ladder=one(DOCKS), version=Version(one(DOCKS), ())), at
            ),
            SteerRollout: lambda: SteerRollout(
                request, one(DOCKS), one(('pause', 'resume', 'promote', 'rollback')), at
            ),
            AdvanceRollout: lambda: AdvanceRollout(
                one(DOCKS), number(1, 2), number(0, 1), one(tuple(Stage)), (robot,), why, at
            ),
            FollowRollouts: lambda: FollowRollouts(Rollouts(number(0, 3)), at),
            SetModel: lambda: SetModel(TeamModel(number=number(0, 3), version=number(0, 2)), at),
            SteerLearning: lambda: SteerLearning(request, one(('freeze', 'thaw', 'reset')), at),
            ApplyRequest: lambda: ApplyRequest(
                request, (Leave(request, robot), ShutDown(request))[attempt % 2], at
            ),
            NoteDemand: lambda: NoteDemand(Minute(number(0, 500), {'go_to@a': 1}), (1.0,), {}),
            SetEdition: lambda: SetEdition(number(1, 2), at),
            SetHiddenLoads: lambda: SetHiddenLoads(HiddenLoads(aboard={robot: 0.2})),
            SetIdleOrders: lambda: SetIdleOrders({robot: IdleOrder(charges=True)}),
            SetStops: lambda: SetStops(Stops({request: OpenStop(request, (robot,))})),
            NoteStartUp: lambda: NoteStartUp(at, (robot,), one((True, False)), at),
            RefuseRequest: lambda: RefuseRequest(request, why, at),
            TakeOrders: lambda: TakeOrders(self.orders(one(TASKS), number(1, 3)), at),
            ReturnTask: lambda: ReturnTask(task, number(0, 3), why, at),
            FollowLanes: lambda: FollowLanes(one(((), (DOCKS,))), at),
            OrderRound: lambda: OrderRound(task, number(0, 3), one(((), (0,), (1, 0)))),
            ChooseStations: lambda: ChooseStations(
                *[(StationChoice(task, number(0, 3), 1, 0, DOCKS, True, number(0, 1)),)] * 2
            ),
            PrefetchLoad: lambda: PrefetchLoad(task, DOCKS[0], DOCKS, Pose2D(1.0, 2.0)),
            EndClosure: lambda: EndClosure(ClosureEnd(DOCKS, at), at),
            SetBlockers: lambda: SetBlockers(
                one(((), (Blocker(robot, 'lost', Pose2D(1.0, 2.0), (DOCKS,)),))), at
            ),
            SetSite: lambda: SetSite(
                request,
                WORLD,
                at,
                number(1, 2),
                WORLD,
                one(({}, {'north': 'east'})),
                one(((), DOCKS)),
            ),
            FollowSeats: lambda: FollowSeats((robot,), at),
            FollowTurns: lambda: FollowTurns(attempt, number(1, 9), self.standings(), at),
            AwardTasks: lambda: AwardTasks(awards, at, paths),
            TradeTasks: lambda: TradeTasks(1, 1, awards, at, paths),
            ReadyForTask: lambda: ReadyForTask(task, attempt, robot, at),
            BeginTask: lambda: BeginTask(task, attempt, robot, at),
            EndTask: lambda: EndTask(task, attempt, robot, one(tuple(Outcome)), why, at),
            FailTask: lambda: FailTask(task, attempt, why, at),
            RecallTask: lambda: RecallTask(task, attempt, why, at),
            ForgetTasks: lambda: ForgetTasks(number(0, 2), number(0, 20)),
            NoteCargo: lambda: NoteCargo(
                task, robot, Cargo('box', robot, attempt, Stop(), one(('', '1,2'))), at
            ),
            CreditTask: lambda: CreditTask(task, robot, at),
            DismissRobot: lambda: DismissRobot(request, robot, at),
            AdmitRobot: lambda: AdmitRobot(robot, PROFILE, why, at),
            ForgetRobot: lambda: ForgetRobot(robot, number(0, 3), at),
            NoteDepartures: lambda: NoteDepartures((robot,), (one(ROBOTS),), {}, at),
            FoundGroup: lambda: FoundGroup(dict.fromkeys(ROBOTS, PROFILE), at),
            DescribeRobot: lambda: DescribeRobot(robot, one((PROFILE, RobotProfile())), at),
            JoinRobot: lambda: JoinRobot(robot, number(1, 3), at, attempt % 4),
            RecordLog: lambda: RecordLog(robot, attempt, 7),
            EnableFeatures: lambda: EnableFeatures(number(0, 3), at),
            LoseRobot: lambda: LoseRobot(robot, number(1, 3), why, at, one((False, True))),
            KeepWork: lambda: KeepWork(robot, {task: 30.0}),
            SetRadio: lambda: SetRadio(
                one(({}, {robot: Crossing('lift', 0.5, at, 60.0, 1, 1, ())})), ()
            ),
            DissolveUnit: lambda: DissolveUnit(robot, why, at),
            MergeUnit: lambda: MergeUnit(robot, one(ROBOTS), why, at),
            SplitUnit: lambda: SplitUnit(robot, one(DOCKS), (robot,), why, at),
            PinMembership: lambda: PinMembership(request, robot, why, one((True, False)), at),
            FollowPins: lambda: FollowPins({robot: ''}, at),
            FollowHomes: lambda: FollowHomes(one(((), ((robot, one((True, False))),))), at),
            LetGo: lambda: LetGo(robot, at),
            RecoverTeam: lambda: RecoverTeam((robot,), attempt, 'somebody', why, at),
            ReserveResources: lambda: ReserveResources(
                robot,
                one(('zone', 'tool', 'dock')),
                tuple(self._rng.sample(DOCKS, number(0, 2))),
                task,
                attempt,
                one((0, 9)),
                one((True, False)),
                is_shared=one((False, False, True)),
            ),
            FreeResources: lambda: FreeResources(robot, number(1, 9)),
        }
        assert set(kinds) == set(typing.get_args(Command)), 'a kind of command is not drawn'
        return one(tuple(kinds.values()))()

    def fitting(self, ledger: Ledger) -> Command:
        task = ledger.tasks[self._one(tuple(ledger.tasks))]
        robot = self._one(task.crew or ROBOTS[:3])
        award = self.award(task.id, task.attempt + 1)
        if task.state is TaskState.PENDING:
            return AwardTasks((award,), 6.0, {robot: (task.id,)})
        reached = Progress(step=self._rng.randrange(3), attempt=task.attempt, robot=robot)
        kinds: tuple[Callable[[], Command], ...] = (
            lambda: ReadyForTask(task.id, task.attempt, robot, 7.0),
            lambda: ReadyForTask(task.id, task.attempt, robot, 7.0),
            lambda: BeginTask(task.id, task.attempt, robot, 8.0),
            lambda: EndTask(task.id, task.attempt, robot, self._one(tuple(Outcome)), 'so', 9.0),
            lambda: (  # A robot begins no step before its company has set out.
                ReadyForTask(task.id, task.attempt, robot, 7.0)
                if task.group and task.state is TaskState.AWARDED
                else NoteStep(task.id, task.attempt, robot, reached, 8.5)
            ),
            lambda: TradeTasks(1, 1, (award,), 7.0, {}),
            lambda: ReturnTask(task.id, task.order, 'why', 7.5),
            lambda: TakeOrders(self.orders(task.id, task.order + 1), 7.5),
        )
        return self._one(kinds)()

    def spec(self) -> TaskSpec:
        if self._rng.random() < 0.25:
            steps = STEPS[: self._rng.randint(1, 3)]
            return TaskSpec(
                kind='mission', steps=steps, on_cancel=STEPS, on_failure=steps, retries=0
            )
        return TaskSpec(
            kind='go_to',
            retries=self._rng.randint(0, 2),
            exclusive=self._one((True, False)),
            starts_with=tuple(self._rng.sample(TASKS, self._one((0, 0, 1, 2)))),
        )

    def orders(self, task_id: str, number: int) -> tuple[Order, ...]:
        task_ids = dict.fromkeys((task_id, self._one(TASKS)))
        return tuple(Order(one, number, self.spec()) for one in task_ids)

    def standings(self) -> tuple[tuple[int, Standing], ...]:
        numbers = self._rng.sample(range(1, 9), 3)
        return tuple((number, self._one(tuple(Standing))) for number in numbers)

    def award(self, task_id: str, attempt: int) -> Award:
        crew = self._one(CREWS)
        first = crew[0] if crew else self._one(ROBOTS[:3])
        return Award(task_id, attempt, first, 1.0, '', b'', crew, self._one(ROBOTS))


def check_task(ledger: Ledger, task: Task) -> None:
    assert task.is_held is bool(task.crew) or task.state.is_final
    assert set(task.ended) <= set(task.crew)
    assert set(task.ready) <= set(task.crew)
    assert len(set(task.crew)) == len(task.crew)
    assert task.ended != task.crew or task.state.is_final or not task.crew
    if task.is_held:
        assert task.robot == task.crew[0]
        for robot in set(task.crew) - set(task.ended):
            assert ledger.is_present(robot) or task.id in ledger.kept_work[robot].waits
    if task.state is TaskState.AWARDED and set(task.ready) == set(task.crew):
        assert any(
            set(mate.ready) != set(mate.crew) or not mate.crew
            for mate in ledger.setting_out_with(task)
        ), 'all are ready, and nobody will say so again'


def check_resources(ledger: Ledger) -> None:
    own = [one for one in ledger.reservations.values() if not one.is_shared]
    granted = [(one.kind, name) for one in own if one.is_granted for name in one.names]
    assert len(set(granted)) == len(granted), 'two robots have the same'
    for one in ledger.reservations.values():
        assert ledger.is_present(one.robot) or (
            one.kind == 'tool' and one.robot in ledger.kept_work
        )
    assert not own or granted, 'everybody waits'


def answers_of(ledger: Ledger) -> dict[str, Any]:
    """All that others ask of a ledger."""
    tasks = ledger.tasks.values()
    return {
        'tasks': dict(ledger.tasks),
        'requests': dict(ledger.requests),
        'roster': dict(ledger.roster),
        'floor': dict(ledger.floor),
        'time': (ledger.time_steps, ledger.last_stamp),
        'members': dict(ledger.members),
        'leaving': ledger.leaving,
        'tickets': dict(ledger.tickets),
        'docks': ledger.queues(),
        'reservations': dict(ledger.reservations),
        'schedules': dict(ledger.schedules),
        'rollouts': ledger.rollouts,
        'learned': ledger.learned,
        'lanes': ledger.closed_lanes,
        'sites': ledger.duty.sites,
        'open': ledger.open_tasks(),
        'counts of tasks': ledger.count_tasks(),
        'waiting': ledger.waiting_tasks(),
        'held': {robot: ledger.held_by(robot) for robot in ROBOTS},
        'counts': {robot: ledger.count_held(robot) for robot in ROBOTS},
        'groups': {task.id: ledger.setting_out_with(task) for task in tasks},
    }


@pytest.mark.parametrize('seed', range(200))
def test_any_commands_keep_the_ledger_in_order(seed: int) -> None:
    ledger, twin = Ledger(), Ledger()
    answers: dict[str, Any] = {}
    for command in Dice(seed).history(60):
        before = copy.copy(ledger.tasks)
        applied = ledger.apply(command)
        assert twin.apply(decode_command(encode_command(command))) == applied
        check_resources(ledger)
        for task in ledger.tasks.values():
            check_task(ledger, task)
            was = before.get(task.id)
            if was is not None:
                assert task.order >= was.order
                if task.order > was.order:
                    assert was.state.is_final, 'an order took the place of one under way'
                    continue
                assert task.state is was.state or task.state in LIFE[was.state]
                assert task.attempt >= was.attempt
                assert (task.crew == was.crew) or task.attempt > was.attempt or not task.is_held
                assert not was.state.is_final or task.state is was.state
        gone = before.keys() - ledger.tasks.keys()
        assert not gone or isinstance(command, ForgetTasks)
        assert all(before[task_id].state.is_final for task_id in gone)
        answers = {one: answer for one, answer in answers.items() if one in ledger.requests}
        if applied.response is not None:
            known = answers.setdefault(applied.response.request_id, applied.response)
            assert known == applied.response
    assert ledger.encode() == twin.encode()


@pytest.mark.parametrize('seed', range(200))
def test_a_ledger_rebuilt_from_its_snapshot_is_the_same_and_goes_on_the_same(seed: int) -> None:
    """So the indexes, which a snapshot leaves out, never go astray, and no answer that is kept
    outlives what it followed from."""
    ledger, other = Ledger(), Ledger()
    history = Dice(seed).history(70)
    for command in history[:50]:
        ledger.apply(command)
        answers = answers_of(ledger)
    other.restore(ledger.encode())
    assert answers_of(other) == answers
    for command in history[50:]:
        assert other.apply(command) == ledger.apply(command)
    assert other.encode() == ledger.encode()


@given(st.binary(max_size=200))
def test_bytes_that_are_no_command_are_refused(data: bytes) -> None:
    try:
        decode_command(data)
    except ProtocolError as error:
        assert str(error).startswith('not a ledger command')


@pytest.mark.parametrize('data', [b'', b'\x81\xa1\xff\x00', b'\x81\xa4type\xa6submit'])
def test_damaged_commands_are_refused(data: bytes) -> None:
    with pytest.raises(ProtocolError, match='not a ledger command'):
        decode_command(data)


@pytest.mark.parametrize('seed', range(50))
def test_a_command_survives_its_encoding(seed: int) -> None:
    command = Dice(seed).any()
    assert decode_command(encode_command(command)) == command


def test_a_snapshot_of_an_earlier_version_is_understood() -> None:
    """It knew no crews, paths, docks or lanes; who had a task was its crew."""
    ledger = Ledger()
    ledger.apply(JoinRobot('a', 1, 1.0))
    for number in range(3):
        ledger.apply(SubmitTask(f'q{number}', TaskSpec(kind='go_to'), 5.0))
    for task_id in ('task_0001', 'task_0002'):
        ledger.apply(AwardTasks((Award(task_id, 1, 'a', 1.0, ''),), 6.0))
    ledger.apply(EndTask('task_0002', 1, 'a', Outcome.SUCCEEDED, '', 7.0))
    fields = msgspec.msgpack.decode(ledger.encode())
    known = {'tasks', 'requests', 'roster'}
    former = {name: value for name, value in fields.items() if name in known}
    assert set(former) == known
    for task in former['tasks']:
        for name in ('crew', 'rank', 'group', 'ready', 'ended', 'trouble', 'amended', 'avoid'):
            del task[name]
    restored = Ledger()
    restored.restore(msgspec.msgpack.encode(former))
    assert [task.id for task in restored.held_by('a')] == ['task_0001']
    assert [task.id for task in restored.waiting_tasks()] == ['task_0003']
    assert restored.holds('a', 'task_0001', 1)
    restored.apply(EndTask('task_0001', 1, 'a', Outcome.SUCCEEDED, '', 8.0))
    assert restored.tasks['task_0001'].state is TaskState.DONE
