# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the stages that are not done yet, and tells what it does."""

from __future__ import annotations

import sys
import time
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from pathlib import Path

from bootstrap import (
    environment,
    exports,
    interfaces,
    kernels,
    outcome,
    packages,
    prerequisites,
    sources,
)
from bootstrap.clone import Clone
from bootstrap.command import POLL_S, CommandFailedError, Runner
from bootstrap.interrupt import Interrupted, Interruption
from bootstrap.machine import Machine
from bootstrap.progress import Progress
from bootstrap.stage import Stage, digests, remove_stamps, stale, write_stamp
from bootstrap.surroundings import variables
from bootstrap.turn import taken

STAGES = (
    environment.STAGE,
    packages.STAGE,
    sources.STAGE,
    exports.STAGE,
    interfaces.STAGE,
    outcome.STAGE,
    kernels.STAGE,
)
TAIL_LINES = 15


def set_up(root: str, stages: Sequence[Stage] = STAGES) -> int:
    """Bring a clone to where everything in it runs; the exit status."""
    return bring_up(Clone(Path(root)), stages)


def bring_up(clone: Clone, stages: Sequence[Stage]) -> int:
    """Run the stages that are stale; the exit status."""
    interruption = Interruption()
    try:
        if not stale(stages, clone, digests(stages, clone)):
            return 0
        with interruption, taken(clone.root, interruption) as turn:
            return run_stale(clone, stages, interruption, turn)
    except Interrupted as interrupted:
        print('\nInterrupted. The same command goes on from here.', file=sys.stderr)
        return 128 + interrupted.number


def run_stale(clone: Clone, stages: Sequence[Stage], interruption: Interruption, turn: int) -> int:
    wanted = digests(stages, clone)
    todo = stale(stages, clone, wanted)
    began = time.monotonic()
    machine = Machine()
    checks = {name for stage in todo for name in stage.checks}
    problems = prerequisites.find(machine, str(clone.root), checks)
    interruption.check()
    if problems:
        print(prerequisites.report(problems, machine), file=sys.stderr)
        return 1
    remove_stamps(clone, todo)
    runners = {
        stage.name: Runner(clone.state / f'{stage.name}.log', variables(clone), interruption, turn)
        for stage in todo
    }
    with ThreadPoolExecutor() as pool:
        try:
            if not run_in_order(clone, todo, wanted, runners, pool):
                return 1
        finally:
            interruption.cancel()  # A stage in the background must not outlast a failure.
    print(f'Set up in {time.monotonic() - began:.0f} s.')
    return 0


def run_in_order(
    clone: Clone,
    todo: Sequence[Stage],
    wanted: dict[str, str],
    runners: dict[str, Runner],
    pool: ThreadPoolExecutor,
) -> bool:
    """Report on each stage in turn, while later ones may run; whether all succeeded."""

    def run(stage: Stage) -> float:
        began = time.monotonic()
        stage.act(clone, runners[stage.name])
        write_stamp(clone, stage, wanted[stage.name])
        return time.monotonic() - began

    progress = Progress(len(todo), sys.stdout)
    started: dict[str, Future[float]] = {}
    for index, stage in enumerate(todo):
        unfinished = {one.name for one in todo[index:]}
        for one in todo[index:]:
            is_due = one is stage or (one.in_background and unfinished.isdisjoint(one.after))
            if is_due and one.name not in started:
                started[one.name] = pool.submit(run, one)
        progress.begin(stage.doing)
        while wait([started[stage.name]], POLL_S).not_done:
            progress.tick(runners[stage.name].last_line())
        try:
            progress.end(f'{started[stage.name].result():.1f} s')
        except (CommandFailedError, OSError) as error:
            progress.end('failed')
            print(failure(error, runners[stage.name], clone), file=sys.stderr)
            return False
    return True


def failure(error: Exception, runner: Runner, clone: Clone) -> str:
    lines = [f'    {line}' for line in runner.tail(TAIL_LINES)]
    where = (
        runner.log.relative_to(clone.root) if runner.log.is_relative_to(clone.root) else runner.log
    )
    end = 'Once that is mended, the same command goes on from here.'
    return '\n'.join([f'{error}. The end of {where}:', '', *lines, '', end])
