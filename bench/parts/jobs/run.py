# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One run of `jobs.py` in virtual time, with a link to the equipment and an operator."""

from __future__ import annotations

import contextlib
import random
import tempfile
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from parts.jobs.plant import CAPACITY, HandWork, Plant, schedules_of, write_team

from muster.client import NoTeamError, OutcomeUnknownError, RefusedError
from muster.client.transport import Alert
from muster.core.ledger.task import Task
from muster.core.stations import StationStatus
from muster.core.types import TaskState
from muster.simulation.radios import IN_GAP
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

GAP_S, PERIOD_S, POWER_CUT_S, FALL_S = 3.0, 60.0, 60.0, 90.0
RESPONSE_S = 30.0
"""An alert that lasts so long costs a visit."""
AFTERMATH_S = 150.0
"""An alert that begins within so long after the fall or the power cut counts as theirs. So does
an alert about a load that a robot truly held when the power was cut."""
STALL_S, LOST_S = 300.0, 600.0
LOOK_S = 1.0


@dataclass
class Result:
    job: str
    seed: int
    has_faults: bool
    done: int = 0
    """Loads that have reached the rack, or gauges that were visited."""
    per_hour: float = 0.0
    """Counted from the first of them, so that runs of different lengths can be compared."""
    failed: int = 0
    visits: int = 0
    excused_visits: int = 0
    wrongly_done: int = 0
    loads_lost: int = 0
    once_repeated: int = 0
    stations_overfilled: int = 0
    silent_stalls: int = 0
    error: str = ''


def run_job(job: str, seed: int, seconds: float, has_faults: bool, traces: Path | None) -> Result:
    result, plant = Result(job, seed, has_faults), Plant(job, seed)
    handling = {'sight_m': 4, 'grasp_s': 2, 'release_s': 2, 'failed_grasps': 0.1 * has_faults}
    with tempfile.TemporaryDirectory() as folder:
        team = VirtualTeam(
            write_team(Path(folder)),
            seed=seed,
            start=1.8e9,
            skills=dict.fromkeys(('read', 'stamp'), partial(HandWork, plant)),
            handling=handling,
            loads={},
        )
        shift = Shift(team, plant, result)
        try:
            with team:
                shift.run(seconds)
        except InvariantViolationError as error:
            result.error = str(error)
            result.wrongly_done += error.invariant == 'I17'
            result.once_repeated += error.invariant == 'I18'
        shift.judge()
    if traces is not None:
        traces.mkdir(parents=True, exist_ok=True)
        (traces / f'{job}_{seed}_{has_faults:d}.txt').write_text('\n'.join(team.trace))
    return result


class Shift:
    """Plays the link, the operator and the faults, and compares the tasks with the truth."""

    def __init__(self, team: VirtualTeam, plant: Plant, result: Result) -> None:
        self._team, self._plant, self._result = team, plant, result
        self._faults_at: list[float] = []
        self._held_at_cut: set[str] = set()
        self._alerts: dict[str, float] = {}
        self._visited: set[tuple[str, float]] = set()
        self._ended: dict[str, Task] = {}
        self._steps: dict[str, tuple[object, float]] = {}
        self._stalled: set[object] = set()
        self._lost: set[str] = set()
        self._work = 0, 0.0
        """The work that was truly done, and since when that number stands without an alert."""
        self._took_effect = dict.fromkeys(('fall', 'power cut'), False)
        self._claim: tuple[str, int, str] | None = None

    def run(self, seconds: float) -> None:
        team = self._team
        for schedule in schedules_of(self._result.job):
            team.client.set_schedule(**schedule)
        if self._result.has_faults:
            self._plan_faults(seconds, random.Random(f'{self._result.seed}/faults'))
        self._work, end = (0, team.now), team.now + seconds
        self._look()
        while team.now < end:
            team.run(LOOK_S)
            with contextlib.suppress(NoTeamError, OutcomeUnknownError, RefusedError):
                self._send_command()
                status = team.client.status()
                for station in status.stations:
                    self._link(station)
                self._operate(status.alerts)

    def judge(self) -> None:
        plant, result, team = self._plant, self._result, self._team
        result.done = len(plant.arrived) + len(plant.readings)
        first = min((*plant.arrived.values(), *plant.readings.values()), default=0.0)
        result.per_hour = round(3600 * (result.done - 1) / max(team.now - first, 1.0), 1)
        result.once_repeated += sum(
            n - 1 for n in (*plant.pressed.values(), *plant.stamped.values())
        )
        result.stations_overfilled = len(plant.overfilled)
        result.loads_lost, result.silent_stalls = len(self._lost), len(self._stalled)
        done = [task for task in self._ended.values() if task.state is TaskState.DONE]
        result.failed = len(self._ended) - len(done)
        good = {x for x in plant.arrived if result.job != 'machine' or plant.pressed[x]}
        for task in done:
            points = {(task.id, n) for n, x in enumerate(task.spec.steps, 1) if x.kind == 'read'}
            loads = {one.name for one in task.loads or ()}
            is_right = points <= plant.readings.keys() if points else bool(loads) and loads <= good
            result.wrongly_done += not is_right
            good -= loads  # No load counts for two tasks.
        effects = self._took_effect | {'gap': team.simulation.bites[IN_GAP]}
        effects['failed grasp'] = result.job == 'round' or sum(team.mishaps.values())
        if result.has_faults and (missing := [name for name, one in effects.items() if not one]):
            result.error = result.error or f'there was no {" or ".join(missing)}: raise --seconds'

    def _plan_faults(self, seconds: float, rng: random.Random) -> None:
        team, after = self._team, self._team.simulation.agenda.after
        fall_s, cut_s = seconds * rng.uniform(0.2, 0.3), seconds * rng.uniform(0.55, 0.65)
        self._faults_at = [team.now + fall_s, team.now + cut_s]
        after(fall_s, self._fall)
        after(cut_s, self._note_held_loads)
        for name in team.simulation.robots:
            roam = partial(team.inject, 'roaming', name, severity=GAP_S, period_s=PERIOD_S)
            after(rng.uniform(0, PERIOD_S), roam)
            after(cut_s, partial(team.switch_off, name))
            after(cut_s + POWER_CUT_S, partial(team.switch_on, name))

    def _fall(self) -> None:
        carriers = (one.carrier for one in self._team.true_loads().values() if one.carrier)
        self._team.inject('slippery_floor', next(carriers, 'r1'), duration_s=FALL_S)

    def _note_held_loads(self) -> None:
        self._held_at_cut = {name for name, one in self._team.true_loads().items() if one.carrier}

    def _look(self) -> None:
        """Runs in the simulation, so that it goes on while the client waits for a leader."""
        team, plant, now = self._team, self._plant, self._team.now
        plant.tick(team)
        robots = team.simulation.robots.values()
        self._took_effect['fall'] |= any(one.body.has_fallen for one in robots)
        self._took_effect['power cut'] |= all(one.host is None for one in robots)
        self._lost.update(k for k, since in plant.on_floor_since.items() if now - since > LOST_S)
        if (done := len(plant.arrived) + len(plant.readings)) > self._work[0] or self._alerts:
            self._work = done, now
        elif now - self._work[1] > STALL_S:
            self._stalled.add(self._work)
        for task in team.simulation.ledger.tasks.values():
            step = task.progress and task.progress.step
            if task.state.is_final:
                self._ended[task.id] = task
            elif task.id in self._ended:
                continue  # A restarted robot shows its last snapshot until it has caught up.
            elif self._alerts or self._steps.setdefault(task.id, (step, now))[0] != step:
                self._steps[task.id] = step, now
            elif now - self._steps[task.id][1] > STALL_S * (1 if task.progress else 3):
                self._stalled.add(task.id)
        team.simulation.agenda.after(LOOK_S, self._look)

    def _link(self, seen: StationStatus) -> None:
        client, name, command = self._team.client, seen.name, seen.command
        if (count := len(self._plant.contents[name])) != seen.count:
            state = 'empty' if not count else 'ready' if count < CAPACITY[name] else 'full'
            client.report_station(name, state, count=count)
        if command is None or not command.is_open:
            return
        if command.number not in self._plant.cycle_ends:
            self._claim = name, command.number, f'send-{command.number}-{self._team.now}'
            self._send_command()
        elif self._team.now >= self._plant.cycle_ends[command.number]:
            client.report_command(name, command.number, 'done')

    def _send_command(self) -> None:
        """A claim without an answer is repeated under the same id."""
        if self._claim is not None:
            name, number, key = self._claim
            with contextlib.suppress(RefusedError):
                self._team.client.report_command(name, number, 'sent', request_id=key)
                self._plant.start_cycle(name, number, self._team)
            self._claim = None

    def _operate(self, alerts: tuple[Alert, ...]) -> None:
        team, now = self._team, self._team.now
        self._alerts = {one.id: self._alerts.get(one.id, now) for one in alerts}
        for alert in alerts:
            since = self._alerts[alert.id]
            if now - since < RESPONSE_S:
                continue
            if (alert.id, since) not in self._visited:
                self._visited.add((alert.id, since))
                is_excused = any(0 <= since - at < AFTERMATH_S for at in self._faults_at)
                is_excused |= alert.code == 'stray_load' and alert.subject in self._held_at_cut
                self._result.excused_visits += is_excused
                self._result.visits += not is_excused
                team.trace.append(f'operator visits {alert.id}: {alert.text}')
            for remedy in alert.remedies:
                is_gone = (
                    remedy.operation == 'remove_load' and alert.subject in self._plant.arrived
                )
                if is_gone or self._is_true_outcome(remedy.arguments):
                    team.client.apply_remedy(remedy)

    def _is_true_outcome(self, answer: dict[str, str | bool]) -> bool:
        if 'outcome' not in answer:
            return False
        was_done = (answer['task_id'], int(answer['step'])) in self._plant.stamped
        return answer['outcome'] == ('done' if was_done else 'repeat')
