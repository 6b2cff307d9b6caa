# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a scenario in virtual time: the real coordinators and skills, on bodies without physics.

`simulation.injector` says what each failure does, and `rehearsal_fields` what is ignored.
"""

from __future__ import annotations

import contextlib
import random
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

import msgspec

from muster.core.transfer.messages import describe_bytes
from muster.core.types import HAND_OVER, TEAM, Pose2D, RobotId, Stop, TaskState
from muster.dashboard.fallbacks import Fallback, defects
from muster.dashboard.recorder import ledger_entry
from muster.execution.skills import SkillFactory
from muster.extensions.learning.rules.rounds import ROUND_S
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.robots.battery_traits import (
    TRAITS,
)
from muster.runtime.files.scenario_file import Stage, spot_of, stop_of
from muster.runtime.files.site_entries import seconds_since_1970
from muster.runtime.files.world_file import Parcel, World
from muster.scenarios.checks.orders import Orders
from muster.scenarios.checks.referee import ProgressChecker
from muster.scenarios.checks.truth import PERIOD_S, Truth
from muster.scenarios.play.director import EARLY, Ask, Break, Director, Restart, Scene
from muster.scenarios.play.rehearsal_fields import runnable_skills, scenario_skills, sensors_of
from muster.scenarios.play.requests import RequestLine, RequestPlayer, cancelled_by
from muster.scenarios.play.slow_heartbeats import (
    POLL_SCALE,
    require_no_faults,
    with_slow_heartbeats,
)
from muster.scenarios.virtual.link import VirtualLink
from muster.scenarios.virtual.observer import VirtualObserver
from muster.scenarios.virtual.stand_ins import watch_fallbacks, with_missing_skills_as_defects
from muster.scenarios.virtual.transport import VirtualTransport
from muster.simulation.bodies.parcels import FETCHING
from muster.simulation.clock import NODE_TIME_S
from muster.simulation.faults import Fault
from muster.simulation.given_team import GivenTeam
from muster.simulation.injector import FAULT_MARK
from muster.simulation.result import RunResult
from muster.simulation.simulated_run import SimulatedRun

RUN = 'rehearsal'
"""What request ids begin with."""
CLIENT_PARCELS = 1000
"""Undelivered parcels that clients can have at once in a world without parcels."""
LOOK_S = 0.1
"""Between two looks at the team."""


class RehearsalResult(RunResult, frozen=True, kw_only=True):
    """What a rehearsal came to."""

    requests: tuple[RequestLine, ...]
    missed_deadlines: tuple[str, ...]
    """The tasks that were not done by their hard deadline, by their names."""
    fallbacks: tuple[Fallback, ...] = ()
    idle_schedules: tuple[str, ...] = ()
    """The schedules and standing orders that have made no task."""


class Rehearsal:
    """One scenario, once, from its seed to its verdict.

    Parameters
    ----------
    supplies_parcels : each delivery finds a parcel at its first stop. That is always so in a world
        that has no parcels.
    slows_heartbeats : for speed, where nothing fails; see `slow_heartbeats`.
    has_clients : programs will use `link`, and may ask for any work.
    skills : in addition to the installed ones.
    start_s : [s] since 1970, in place of the scenario's `date`.
    vehicles : those that are not as the team file describes them.
    faults : a drawn schedule, in addition to the scenario's failures.
    """

    def __init__(
        self,
        stage: Stage,
        seed: int,
        supplies_parcels: bool = False,
        slows_heartbeats: bool = False,
        has_clients: bool = False,
        skills: Mapping[str, SkillFactory] | None = None,
        start_s: float | None = None,
        vehicles: Mapping[str, VehicleSetup] | None = None,
        faults: Sequence[Fault] = (),
    ) -> None:
        if slows_heartbeats:
            stage = replace(stage, team=with_slow_heartbeats(stage.team))
        self._stage = stage
        has_clients = has_clients or stage.scenario.needs_client
        robots = [entry.name for entry in stage.team.robots]
        is_supplied = supplies_parcels or not stage.world.parcels
        world, spare = (
            _with_spare_parcels(stage, has_clients) if is_supplied else (stage.world, ())
        )
        members = stage.team.member_names
        configs = {name: coordinator_config(stage.team, world, name) for name in members}
        if slows_heartbeats:
            configs = {name: replace(x, poll_scale=POLL_SCALE) for name, x in configs.items()}
        scenario = stage.scenario
        if has_clients:
            file = describe_bytes(*stage.site_file())[0]
            configs = {name: replace(x, world_file=file) for name, x in configs.items()}
        needs_date = has_clients or any(one.until or one.cron for one in world.areas.values())
        # Robots learn in rounds of team time, whose phase must not change what a seed means.
        now = time.time() // ROUND_S * ROUND_S if needs_date else NODE_TIME_S
        date = seconds_since_1970(scenario.date) if scenario.date else now
        team = GivenTeam(
            configs=configs,
            groups=upper_groups(stage.team),
            starts={name: stage.team.start_pose(name) for name in robots},
            batteries={entry.name: entry.battery for entry in stage.team.robots},
            world=world,
            skills={**runnable_skills(stage.team), **scenario_skills(stage), **(skills or {})},
            truths={
                name: replace(
                    configs[name].own_motion,
                    **body.model_dump(exclude=TRAITS, exclude_none=True),
                )
                for name, body in stage.scenario.bodies.items()
            },
            spare_parcels=spare,
            handling=scenario.handling,
            vehicles=vehicles or {},
            vda5050=stage.team.vda5050,
            has_clients=has_clients,
            start_s=date if start_s is None else start_s,
        )
        self.start_s = team.start_s
        """[s] since 1970 at which team time begins."""
        if (sensors := sensors_of(stage)) is not None:
            team = replace(
                team,
                has_neighbours=not sensors.only_odometry,
                has_scanner=sensors.scanner,
                camera=sensors.camera,
                pose_error_m=sensors.pose_error_m,
                pose_lag_s=sensors.pose_lag_s,
            )
        self.team_run = self._run = SimulatedRun(team, seed, scenario.time_limit_s, faults)
        """The simulated team, to look at."""
        self._run.is_over = self._is_over
        if scenario.loads:
            self._run.terrain.parcels.end_supply()
        self._fallbacks = watch_fallbacks(self._run, stage.team, team.skills)
        for name, body in scenario.bodies.items():
            battery = self._run.robots[name].body.battery
            battery.imitate(body.gauge_step, body.taper_above)
            battery.dead_docks.update(map(world.pose_of, body.dead_docks))
        for name in scenario.switched_off:
            self._run.robots[name].is_away = True
        self.link = VirtualLink(self._run, stage) if has_clients else None
        observer = self.link.observer if self.link else VirtualObserver(self._run)
        if self.link is None:
            self._run.shared.on_published = observer.hear
        self.record = Orders(self._run)
        own = {
            k for k, x in team.skills.items() if getattr(x, '__module__', '').startswith('muster.')
        }
        truth = Truth(self._run, self.record, team.skills.keys() - own)
        has_own_times = 'progress' in stage.team.model_fields_set and not scenario.shift
        self.referee = ProgressChecker(truth, observer, has_own_times)
        self._run.agenda.after(PERIOD_S, self._tick)
        self._director = Director(stage.scenario, RUN, random.Random(f'{seed}/director'))
        self.injector = self._run.injector
        self.injector.hoist_needs_company = scenario.hoist_needs_company
        self._requests: RequestPlayer | None = None
        if (link := self.link) is not None:
            transport = VirtualTransport(link, advances=False)
            self._requests = RequestPlayer(
                self._director, transport, lambda work: link.start(work.__await__())
            )
        self._ready_at: float | None = None
        """The scenario's times count from here."""
        self.asked_at: dict[str, float] = {}
        """[s] team time at which each request was first sent, by its id."""

    @property
    def elapsed_s(self) -> float:
        """On the scenario's clock, which starts when the team is ready."""
        return 0.0 if self._ready_at is None else self._run.agenda.now - self._ready_at

    @property
    def requests(self) -> list[RequestLine]:
        """What has come of the scenario's requests so far."""
        return self._requests.lines if self._requests else []

    @property
    def fallbacks(self) -> tuple[Fallback, ...]:
        """The plug-ins that have failed or were replaced so far."""
        return self._fallbacks.found

    @property
    def judged_fallbacks(self) -> tuple[Fallback, ...]:
        """The same for a verdict, in which a stand-in that nobody asked for is a defect."""
        return with_missing_skills_as_defects(self.fallbacks, self._stage)

    def begin(self) -> None:
        """Start the team and the scenario, for a caller that lets the time pass."""
        self._run.agenda.after(LOOK_S, self._direct)
        self._run.begin()

    def move(self, robot: RobotId, stop: Stop) -> None:
        """Carry a body to another spot. Its reported pose jumps there."""
        pose = self._stage.world.pose_of(stop.place) if stop.place else stop.pose
        body = self._run.terrain.bodies[robot]
        self._run.note(f'{FAULT_MARK}{robot} is carried to ({pose.x:g}, {pose.y:g})')
        self._run.bites['robots moved by hand'] += 1
        pose = Pose2D(pose.x, pose.y, pose.yaw, pose.level or body.pose.level)
        self.record.taken_from[robot] = [*self.record.taken_from.get(robot, ()), body.pose]
        self._run.terrain.moves_by_hand[robot] += 1
        self._run.traffic.appears(robot, pose)
        body.carried_to(pose)

    def put_load(self, name: str, at: Pose2D | None) -> None:
        """Do as a person who brings or moves a load, or takes it off the site (None)."""
        where = 'off the site' if at is None else f'to ({at.x:.1f}, {at.y:.1f})'
        self._run.note(f'a person takes {name} {where}')
        parcels = self._run.terrain.parcels
        self.record.moved_loads |= {name} & parcels.poses.keys()
        self.record.moved_loads |= {part for part, box in parcels.inside.items() if box == name}
        parcels.put(name, at)

    def play(self) -> RunResult:
        """Play to the end: the result's `violation` is a broken invariant."""
        self._run.agenda.after(LOOK_S, self._direct)
        with contextlib.closing(self.link) if self.link else contextlib.nullcontext():
            return self._run.run()

    def run(self) -> RehearsalResult:
        """The verdict: its `violation` is a broken invariant, undone work or a broken plug-in."""
        run, missed = self._run, dict[str, str]()

        def is_over() -> bool:  # it looks all the time, because the ledger forgets old tasks
            for task in run.ledger.tasks.values():
                if task.spec.deadline_s and ledger_entry(task).misses_deadline(run.node_time):
                    missed[task.id] = task.request_id.removeprefix(f'{RUN}/') or task.id
            return self._is_over()

        run.is_over = is_over
        result = self.play()
        is_over()
        if not result.violation:
            result = run.result(next(self._complaints(), ''))
        return RehearsalResult(
            **msgspec.structs.asdict(result),
            requests=tuple(self.requests),
            missed_deadlines=tuple(missed.values()),
            fallbacks=self.judged_fallbacks,
            idle_schedules=tuple(k for k, x in run.ledger.schedules.items() if not x.tasks_made),
        )

    @property
    def _is_played(self) -> bool:
        scenario = self._stage.scenario
        times = [one.at for one in scenario.moves] + [one.at for one in scenario.loads]
        has_moved = all(at < self.elapsed_s for at in times)
        return (
            self._director.is_over and has_moved and (not self._requests or self._requests.is_over)
        )

    def _is_over(self) -> bool:
        """Everything was asked, answered, broken, brought back, and ended."""
        run = self._run
        if not (self._is_played and run.leader):
            return False
        answers = map(run.operators.answers.get, self.asked_at)
        ledger = run.ledger
        return not any(ledger.open_tasks()) and all(
            one is not None
            and (
                not one.accepted
                or one.task_id in ledger.tasks
                or ledger.has_forgotten(one.task_id)
            )
            for one in answers
        )

    def _complaints(self) -> Iterator[str]:
        """Yield the reasons for which a run fails although every invariant held."""
        limit = f' at the time limit of {self._stage.scenario.time_limit_s:g} s'
        if undone := '; '.join(self._undone()):
            yield f'not done{"" if self._is_over() else limit}: {undone}'
        if broken := '; '.join(defects(self.judged_fallbacks)):
            yield f'a plug-in failed: {broken}'

    def _undone(self) -> Iterator[str]:
        if self._ready_at is None:
            yield 'the team never got ready'
            return
        ledger, names = self._run.ledger, {}
        for arrival in self._stage.scenario.tasks:
            answer = self._run.operators.answers.get(f'{RUN}/{arrival.name}')
            if answer is None:
                yield f'{arrival.name} was never answered'
            elif not answer.accepted:
                yield f'{arrival.name} was refused: {answer.reason}'
            elif answer.task_id in ledger.tasks:
                names[answer.task_id] = arrival.name
            elif not ledger.has_forgotten(answer.task_id):
                yield f'no running robot knows what became of {arrival.name}'
        yield from (str(one) for one in self.requests if one.problem)
        cancelled = cancelled_by(self.requests)
        for task in ledger.tasks.values():
            is_void = (
                task.spec.requester == TEAM or task.id in cancelled
            ) and task.state is TaskState.CANCELLED
            if task.state is not TaskState.DONE and not is_void:
                why = f': {task.detail}' if task.detail else ''
                yield f'{task.id} ({names.get(task.id, task.spec.kind)}) is {task.state.name}{why}'
        if failed := ledger.forgotten.ends.get(TaskState.FAILED):
            yield f'{failed} earlier tasks FAILED'
        for at in (one.center for one in self._run.radios.unfelt):
            yield f'no robot entered the dead spot at ({at.x:g}, {at.y:g}): put it on a route'
        if not self._is_played:
            yield 'the scenario was not played to its end'

    def _tick(self) -> None:
        self._run.agenda.after(PERIOD_S, self._tick)
        self.referee.check()

    def _direct(self) -> None:
        run = self._run
        run.agenda.after(LOOK_S, self._direct)
        if self._ready_at is None:
            if not self._is_ready():
                return
            self._ready_at = run.agenda.now
            run.seconds += self._ready_at
            run.note('the team is ready: the times of the scenario count from here')
            for move in self._stage.scenario.moves:
                run.agenda.after(move.at, partial(self.move, move.robot, stop_of(move.to)))
            for load in self._stage.scenario.loads:
                at = None if load.to is None else spot_of(load.to, self._stage.world)
                run.agenda.after(load.at, partial(self.put_load, load.name, at))
        now = run.agenda.now - self._ready_at
        for line in self._requests.step(now, run.operators.answers) if self._requests else ():
            run.note(f'request: {line}')
        tasks = run.ledger.open_tasks()
        for confirm in self._director.confirmations(now, tasks, run.operators.answers):
            run.operators.ask(confirm)
        if not self._director.is_due(now):
            return
        for action in self._director.step(self._scene(now)):
            match action:
                case Ask(submit=submit):
                    self.asked_at.setdefault(submit.request_id, run.node_time)
                    run.operators.ask(submit)
                case Restart(robot=robot):
                    run.note(f'{robot} is started again')
                    run.robots[robot].boot()
                case Break():
                    self.injector.inject(action.fault.upon(action.robot, action.companions))
                    self._director.broke(action, now)

    def _is_ready(self) -> bool:
        return bool(self._run.leader) and all(
            one.coordinator is not None and one.coordinator.ledger.is_present(name)
            for name, one in self._run.robots.items()
            if not one.is_away
        )

    def _scene(self, now: float) -> Scene:
        run = self._run
        up = [one for one in run.robots.values() if one.takes_part]
        tasks = list(run.ledger.open_tasks())
        executing = {
            task.id: task.crew
            for one in up
            if one.coordinator is not None and one.coordinator.replica.is_leader
            for task in one.coordinator.ledger.open_tasks()
            if task.state is TaskState.EXECUTING
        }
        doing = {one.name: one.body.doing for one in up}
        return Scene(
            now=now,
            node_time=run.node_time,
            leader=run.leader,
            alive=[one.name for one in up],
            witnesses=[one.name for one in self._stage.team.witnesses],
            busy={robot for crew in executing.values() for robot in crew},
            starting={
                robot: task_id
                for robot, (task_id, progress) in doing.items()
                if robot in executing.get(task_id, ()) and progress < EARLY
            },
            unbegun={task.id for task in tasks} - executing.keys(),
            executing=executing,
            answers=run.operators.answers,
        )


def rehearse_stage(job: tuple[Stage, int], *, slow_heartbeats: bool = False) -> RehearsalResult:
    """Play a scenario with a seed.

    With `slow_heartbeats` it takes less time, and a scenario with faults is a ConfigurationError.
    """
    if slow_heartbeats:
        require_no_faults(job[0], '`slow_heartbeats`')
    return Rehearsal(*job, slows_heartbeats=slow_heartbeats).run()


def _with_spare_parcels(stage: Stage, has_clients: bool) -> tuple[World, tuple[str, ...]]:
    """The world with one more parcel for each delivery of the scenario, and their names."""
    count = sum(kind in (*FETCHING, HAND_OVER) for kind in stage.scenario.kinds())
    names = tuple(
        f'spare parcel {number + 1}' for number in range(count + CLIENT_PARCELS * has_clients)
    )
    spare = (Parcel(name=name, place=next(iter(stage.world.places))) for name in names)
    return stage.world.model_copy(update={'parcels': (*stage.world.parcels, *spare)}), names
