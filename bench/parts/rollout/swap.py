# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A 50 Hz control loop while the shipped walking ladder is rolled out to it, and rolled back."""

from __future__ import annotations

import itertools
import multiprocessing
import time
from multiprocessing.connection import Connection
from pathlib import Path

import numpy as np
import yaml
from questions import questions
from tests.runtime.rollout.fleet import Fleet

from muster.core.model_versions import Gates
from muster.models.rollout.managed_ladder import ManagedLadder
from muster.runtime.files.share import find_config

PERIOD_S, DEADLINE_S = 0.02, 0.01


def _write(folder: Path, rungs: tuple[str, ...]) -> Path:
    content = yaml.safe_load(find_config('g1_walk', 'ladders').read_text(encoding='utf-8'))
    content['rungs'] = [
        {field: value for field, value in rung.items() if field != 'trained_on'}
        for rung in content['rungs']
        if rung['name'] in rungs
    ]
    file = folder / f'{rungs[0]}.yaml'
    file.write_text(yaml.safe_dump(content), encoding='utf-8')
    return file


def _control(file: Path, data: Path, parent: Connection) -> None:
    """The robot's program. Whenever it is asked, it tells its calls, misses and swaps so far."""
    observations = itertools.cycle(questions(find_config('g1_walk', 'ladders')))
    calls, missed, swaps, version = 0, 0, 0, ''
    with ManagedLadder(file, data, 'a') as ladder:
        due = time.monotonic()
        while True:
            due += PERIOD_S
            time.sleep(max(due - time.monotonic(), 0.0))
            answer = ladder.ask(*next(observations))
            calls += 1
            missed += answer.is_old or answer.is_safe or time.monotonic() > due + DEADLINE_S
            swaps, version = swaps + (ladder.version != version), ladder.version
            if parent.poll():
                if not parent.recv():
                    return
                parent.send(np.array([calls, missed, swaps]))


def swap(folder: Path, quick: bool) -> dict[str, float]:
    own, new = _write(folder, ('fast_sac', 'distilled')), _write(folder, ('int8', 'distilled'))
    context = multiprocessing.get_context('spawn')
    ours, theirs = context.Pipe()
    with Fleet(folder, own, {'a': 'x'}) as fleet:
        robot = fleet.robots['a']
        robot.ladder.close()  # the loop has a process of its own
        robot.ladder.close = lambda: None  # type: ignore[method-assign]
        loop = context.Process(target=_control, args=(own, fleet.data, theirs), daemon=True)
        loop.start()

        def counts() -> np.ndarray:
            ours.send(True)
            return np.asarray(ours.recv())

        def run_until_acting(version: str) -> None:
            def is_over() -> bool:
                assert not version or not fleet.rollout.reason, fleet.rollout.reason
                return fleet.rollout.stage.is_final and robot.statuses[0].version == version

            fleet.run_until(is_over, lambda _: time.sleep(PERIOD_S))

        before, began = counts(), time.monotonic()
        for _ in range(1 if quick else 5):
            run_until_acting(fleet.start(fleet.package(new), Gates(stage_s=1.0, min_calls=30)))
            fleet.steer('rollback')
            run_until_acting('')
        after = counts()
        time.sleep(time.monotonic() - began)
        (calls, missed, swaps), quiet = after - before, counts() - after
        ours.send(False)
        loop.join()
    return {
        'swaps': int(swaps),
        'calls_in_swap': int(calls),
        'missed_deadlines_in_swap': int(missed),
        'missed_deadlines_without_swap': int(quiet[1]),
    }
