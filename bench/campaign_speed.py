# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed of runs in virtual time, beside another version of muster.

Each version plays the same scenario in a process of its own, which is this file. They take turns,
so that a change of the machine's speed affects both.
"""

from __future__ import annotations

import inspect
import os
import re
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Container, Mapping
from contextlib import ExitStack, suppress
from pathlib import Path

ROOT = Path(__file__).parents[1]
EXPORTS = ROOT / 'build' / 'bench' / 'versions'
COMPILE = """
try:
    from muster.core.warm_up import warm
except ImportError:
    from muster.core.allocation.search import warm
warm()
"""


def source_of(version: str, folder: Path) -> Path:
    """The checkout that `version` names, or that commit, exported into the folder."""
    if Path(version, 'src', 'muster').is_dir():
        return Path(version).resolve()
    export = ['git', '-C', str(ROOT), 'archive', version, 'src', 'sim', 'config', 'package.xml']
    archive = subprocess.run(export, capture_output=True, check=False)
    if archive.returncode:
        raise SystemExit(
            f'{version} is neither a checkout of muster nor a commit of this clone: fetch the '
            'whole history, or name another version with --against'
        )
    folder.mkdir()
    subprocess.run(['tar', '-x', '-C', str(folder)], input=archive.stdout, check=True)
    return folder


def prepared_source(version: str) -> Path:
    """The source of a version, with its kernels compiled. That takes a minute, so an exported
    commit is kept for the next run."""
    folder = EXPORTS / version.replace('/', '_')
    is_commit = re.fullmatch('[0-9a-f]{7,40}', version)
    if is_commit and (folder / 'src').is_dir():
        source = folder
    else:
        shutil.rmtree(folder, ignore_errors=True)
        EXPORTS.mkdir(parents=True, exist_ok=True)
        source = source_of(version, folder)
    subprocess.run([sys.executable, '-c', COMPILE], env=environment_for(source), check=True)
    return source


def environment_for(source: Path) -> dict[str, str]:
    """The variables with which a process imports muster from a checkout."""
    paths = (str(source / 'src'), str(source / 'sim'), os.environ.get('PYTHONPATH'))
    python_path = os.pathsep.join(filter(None, paths))
    return {**os.environ, 'PYTHONPATH': python_path, 'OPENBLAS_NUM_THREADS': '1'}


def time_in_turns(
    players: Mapping[str, tuple[Path, Path]],
    seconds: float,
    rounds: int,
    warmup_s: float = 0.0,
    slowed: Container[str] = (),
) -> dict[str, list[float]]:
    """Virtual seconds per processor second in each round, by player: a source and a scenario.

    Parameters
    ----------
    warmup_s : is played before the seconds that are timed.
    slowed : the players that slow their heartbeats, if their version can.
    """
    speeds: dict[str, list[float]] = {name: [] for name in players}
    with ExitStack() as stack:
        processes = {
            name: stack.enter_context(_start(*one, [seconds, warmup_s, int(name in slowed)]))
            for name, one in players.items()
        }
        for _ in range(rounds + 1):  # the first loads or compiles the kernels
            for name, process in processes.items():
                assert process.stdin is not None and process.stdout is not None
                with suppress(BrokenPipeError):
                    os.write(process.stdin.fileno(), b'\n')
                if not (line := process.stdout.readline()):
                    raise SystemExit(f'{name} could not play the scenario')
                speeds[name].append(seconds / float(line))
    return {name: found[1:] for name, found in speeds.items()}


def median_ratio(speeds: list[float], others: list[float]) -> float:
    return statistics.median(one / other for one, other in zip(speeds, others, strict=True))


def _start(source: Path, scenario: Path, arguments: list[float]) -> subprocess.Popen[str]:
    return subprocess.Popen(
        [sys.executable, __file__, str(scenario), *map(str, arguments)],
        env=environment_for(source),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )


class _TimeIsUp(BaseException):
    """Ends a run at the same virtual time in every version."""


def _stop() -> None:
    raise _TimeIsUp


def _play(scenario: Path, seconds: float, warmup_s: float, is_slowed: float) -> None:
    """Once for each line of the input; prints the processor time."""
    try:
        from muster.scenarios.play.rehearsal import Rehearsal
    except ImportError:  # The release that is compared has it elsewhere.
        from muster.cli.play.rehearsal import Rehearsal
    try:
        from muster.runtime.files.scenario_file import read_scenario
    except ImportError:  # release 0.1.0
        from muster.runtime.scenario_file import read_scenario

    stage = read_scenario(scenario)
    can_slow = 'slows_heartbeats' in inspect.signature(Rehearsal).parameters
    options = {'slows_heartbeats': True} if is_slowed and can_slow else {}
    began: list[float] = []
    for _ in sys.stdin:
        rehearsal = Rehearsal(stage, 0, **options)
        agenda, end_s = rehearsal._run.agenda, warmup_s + seconds
        agenda.at(warmup_s, lambda: began.append(time.process_time()))
        agenda.at(end_s, _stop)
        with suppress(_TimeIsUp):
            rehearsal.run()
        if agenda.now != end_s:
            raise SystemExit(f'the run ended after {agenda.now} of {end_s} s')
        print(time.process_time() - began.pop(), flush=True)


if __name__ == '__main__':
    _play(Path(sys.argv[1]), *map(float, sys.argv[2:]))
