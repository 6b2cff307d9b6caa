# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays one run of a campaign, in virtual time or in PyBullet, and measures it."""

from __future__ import annotations

import itertools
import json
import math
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from muster.core.types import ConfigurationError, TaskState
from muster.dashboard.fallbacks import Fallback, defects
from muster.runtime.files.scenario_file import Stage
from muster.scenarios.campaigns.activity import ActivitySampler
from muster.scenarios.campaigns.campaign_file import HOPELESS_BACKLOG, Configuration, Plan
from muster.scenarios.campaigns.learned import embody
from muster.scenarios.campaigns.measuring import Details, Record, Times, Usage, measure
from muster.scenarios.campaigns.staging import scratch_folder, stage_run
from muster.scenarios.play.rehearsal import RUN, Rehearsal
from muster.scenarios.virtual.stand_ins import unused_models
from muster.simulation.workers.process import CrashError, report_progress

OK, BROKEN, CRASHED, HUNG, INVALID = 'ok', 'broken', 'crashed', 'hung', 'invalid'
PLUGIN_FAILED = 'plugin_failed'
"""Such a run has no metrics, because they would be those of the plug-in's replacement."""
SAMPLE_S = 1.0
"""[s] between two readings of the batteries and the ledger, which forgets ended tasks."""
_DEMO = (
    'import os, signal, sys, threading; from muster.cli.main import main\n'
    'def watch(): os.read(0, 1); os.kill(os.getpid(), signal.SIGTERM)\n'
    'threading.Thread(target=watch, daemon=True).start(); main()'
)
"""`muster`, stopping its team when the process that started it is gone."""


@dataclass(frozen=True)
class Job:
    """One run."""

    plan: Plan
    configuration: Configuration
    seed: int

    @property
    def effort(self) -> float:
        """Roughly in proportion to the time that it takes, among the runs of its campaign."""
        robots = self.plan.robots(self.configuration)
        return robots * (1 + robots / 20) if self.plan.campaign.engine == 'virtual' else 1.0


@dataclass(frozen=True)
class Outcome:
    """What a run came to."""

    status: str
    detail: str = ''
    metrics: Mapping[str, float] = field(default_factory=dict)
    """Without those that are undefined, such as energy per task where none was done."""
    details: Details | None = None
    fallbacks: tuple[Fallback, ...] = ()
    unchecked: tuple[str, ...] = ()


def run_job(job: Job) -> Outcome:
    """Make a run in a temporary folder."""
    with scratch_folder() as folder:
        return play(job, folder)[0]


def play(job: Job, folder: Path) -> tuple[Outcome, Sequence[str]]:
    """Make a run with its files in a folder. Also returns its trace."""
    try:
        stage = stage_run(job.plan, job.configuration, job.seed, folder)
    except ConfigurationError as error:
        return Outcome(INVALID, str(error)), ()
    if job.plan.campaign.engine == 'pybullet':
        return _in_pybullet(job, stage, folder), ()
    return _in_virtual_time(job, stage)


def _in_virtual_time(job: Job, stage: Stage) -> tuple[Outcome, Sequence[str]]:
    is_slow = job.plan.slows_heartbeats
    rehearsal = Rehearsal(stage, job.seed, supplies_parcels=True, slows_heartbeats=is_slow)
    run, asked_at = rehearsal.team_run, rehearsal.asked_at
    embody(run, stage.team, job.plan.learned)
    batteries = [one.body.battery for one in run.robots.values()]
    levels = [one.level for one in batteries]
    seen: dict[str, Times] = {}
    ended: set[str] = set()
    spent_j = 0.0
    activity, plan = ActivitySampler(run, stage.world), job.plan
    measured_until = math.inf if plan.orders else plan.campaign.duration_s
    whole, warm = Usage(), Usage()
    may_end_early, is_hopeless = plan.may_end_early(job.configuration), False

    def just_now(team_time: float) -> float:
        """A moment since the last sample, on the simulation's clock: team time may jump when a
        restarted robot leads. 0 stays 0."""
        age_s = min(max(run.node_time - team_time, 0.0), SAMPLE_S)
        return team_time and max(run.agenda.now - age_s, 1e-9)

    def sample() -> None:
        nonlocal spent_j, is_hopeless
        if len(ended) == len(stage.scenario.tasks):
            return  # the run may go on for failures that are still due
        now, tasks = rehearsal.elapsed_s, stage.scenario.tasks
        if 0 < now <= measured_until:
            activity.sample(SAMPLE_S, (whole, warm) if now > plan.warmup_s else (whole,))
            if may_end_early and _is_hopeless(len(seen), len(seen) - len(ended) - len(batteries)):
                is_hopeless, run.seconds = True, run.agenda.now
        report_progress(job.effort * max(len(ended) / len(tasks), now / run.seconds))
        for index, battery in enumerate(batteries):
            spent_j += max(levels[index] - battery.level, 0.0) * battery.capacity_j
            levels[index] = battery.level
        for request in itertools.islice(asked_at, len(seen), None):
            seen[request] = Times(just_now(asked_at[request]))
        for task in run.ledger.tasks.values():
            request = task.request_id
            if request in seen and request not in ended:
                if task.state.is_final:
                    ended.add(request)
                is_done, known = task.state is TaskState.DONE, seen[request]
                started = known.started or just_now(task.started_at or task.awarded_at * is_done)
                done = just_now(task.ended_at * is_done)
                seen[request] = Times(known.arrived, started or None, done or None)
        run.agenda.after(SAMPLE_S, sample)

    run.agenda.after(SAMPLE_S, sample)
    result = rehearsal.play()
    sample()
    times = {request.removeprefix(f'{RUN}/'): one for request, one in seen.items()}
    end = run.agenda.now, spent_j, result.violation
    outcome = _measured(job, stage, times, *end, whole if is_hopeless else warm, is_hopeless)
    fallbacks = (*rehearsal.judged_fallbacks, *unused_models(stage.team))
    return replace(_with_fallbacks(outcome, fallbacks), unchecked=result.unchecked), result.trace


def _with_fallbacks(outcome: Outcome, fallbacks: tuple[Fallback, ...]) -> Outcome:
    if broken := defects(fallbacks):
        outcome = Outcome(PLUGIN_FAILED, '; '.join(filter(None, (*broken, outcome.detail))))
    return replace(outcome, fallbacks=fallbacks)


def _is_hopeless(arrived: int, waiting: int) -> bool:
    """Even at full load, chance makes a backlog of only about the square root of the arrivals."""
    return waiting > max(HOPELESS_BACKLOG, 6 * math.sqrt(arrived))


def _in_pybullet(job: Job, stage: Stage, folder: Path) -> Outcome:
    from muster.invariants.record import ledger_of, read_history

    options = ['--seed', str(job.seed), '--runs', str(folder / 'runs'), '--no-view', '--json']
    with (
        (folder / 'demo.json').open('w') as out,
        (folder / 'demo.log').open('w') as log,
        subprocess.Popen(
            [sys.executable, '-c', _DEMO, 'demo', str(stage.scenario_file), *options],
            stdin=subprocess.PIPE,
            stdout=out,
            stderr=log,
        ) as demo,
    ):
        demo.wait()
    try:
        summary = json.loads((folder / 'demo.json').read_text())
    except ValueError:
        raise CrashError((folder / 'demo.log').read_text()[-1000:].strip()) from None
    history = read_history(Path(summary['folder']) / 'events.jsonl')
    if not (ledger := ledger_of(history)):
        raise CrashError('; '.join(summary['shortcomings']))
    from muster.dashboard.report.figures import robot_figures
    from muster.scenarios.play.summary import summarise

    times = {}
    for task in ledger.values():
        done = task.ended_at_s if task.state == TaskState.DONE.name else None
        started = task.started_at_s or (task.awarded_at_s if done else None)
        times[task.request_id.rpartition('/')[2]] = Times(task.submitted_at_s, started, done)
    team = stage.team
    spent_j = sum(
        one.spent * team.motion_of(team.robot(one.robot)).battery_j
        for one in robot_figures(history, [robot.name for robot in team.robots])
    )
    judged = summarise(history)
    broken = [one for one in judged.verdicts if not one.holds]
    violation = '; '.join(f'{one.invariant}: {one.offences[0].text}' for one in broken)
    outcome = _measured(job, stage, times, history[-1].at, spent_j, violation)
    return replace(_with_fallbacks(outcome, judged.fallbacks), unchecked=judged.unchecked)


def _measured(
    job: Job,
    stage: Stage,
    times: Mapping[str, Times],
    end: float,
    spent_j: float,
    violation: str,
    usage: Usage | None = None,
    ended_early: bool = False,
) -> Outcome:
    """`times` and `end` are on the engine's clock, which is ahead of the scenario's."""
    tasks = stage.scenario.tasks
    seen = [(task, times[task.name]) for task in tasks if task.name in times]
    tasks = tuple(task for task, _ in seen) if ended_early else tasks
    ahead_s = min((one.arrived - task.at for task, one in seen), default=0.0)
    arrived = []
    for task, one in seen:
        at = one.arrived - ahead_s if task.after else task.at
        started, done = (
            at + max(x - one.arrived, 1e-9) if x else None for x in (one.started, one.done)
        )
        arrived.append(Times(at, started, done, task.deadline_s))
    record = Record(
        tasks=arrived,
        unsent_deadlines=sum(bool(one.deadline_s) for one in tasks if one.name not in times),
        undone=1 - sum(one.done is not None for one in arrived) / len(tasks),
        end=end - ahead_s,
        robots=len(stage.team.robots),
        spent_j=spent_j,
        is_broken=bool(violation),
        ended_early=ended_early,
        usage=usage,
    )
    return Outcome(BROKEN if violation else OK, violation, *measure(job.plan, record))
