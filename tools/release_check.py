# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Run every check of a release on one commit. A second call skips the stages that have passed.

Each attempt's output and result are kept in build/release-check/COMMIT, so a stage that passes
only when it is repeated is reported as such. The exit status is 0 once all stages have passed.

The stages that fill every core come first. Those that wait for a clock follow, one at a time,
while the slow tests in virtual time and the table of interruptions run beside them at idle
priority. The stages of slow tests go on after the tests that have passed.
"""

from __future__ import annotations

import argparse
import fcntl
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO

ROOT = Path(__file__).resolve().parents[1]
SHIFTS, SHIFTS_PER_STAGE = 100, 20
FIRST_FRESH_SEED = 1_000_000
"""Above the seeds that tests use."""
IDLE = """
{ echo 19 >/proc/self/autogroup; } 2>/dev/null || true
chrt --idle --pid 0 $$
"""
"""Stages whose scripts begin so run one after the other, beside the stages that follow them."""
GUARD = """
exec 3<&0 </dev/null
(set +x; read -r _ <&3 || kill -s {signal} 0) &
exec 3<&-
"""
"""Ends a stage when its standard input closes, which also happens if this program is killed."""
SLOW_TESTS = """
export OMP_NUM_THREADS=1 OPENBLAS_NUM_THREADS=1
.venv/bin/python -m pytest -m 'slow and not soak' --no-rotation --resume="$KEPT/passed.txt" \\
    --junitxml="$KEPT/junit-$ATTEMPT.xml" {arguments}
"""
PIP_INSTALLATION = """
.venv/bin/python -m venv "$SCRATCH/env"
cd "$SCRATCH"
. env/bin/activate
export XDG_CACHE_HOME="$SCRATCH/cache"
pip install --upgrade pip
pip install "muster-ros[sim] @ $SOURCE_URL"
muster demo --no-view
"""


class RefusedError(Exception):
    """The results would not describe one commit."""


def stages_of(root: Path, commit: str) -> dict[str, str]:
    """Shell scripts by name. The commit chooses the shifts, so a resumed check plays the same."""
    first = FIRST_FRESH_SEED + int(commit, 16) % 100_000 * SHIFTS
    scenarios = sorted(file.stem for file in root.glob('config/scenarios/*.yaml'))
    muster, soak = '.venv/bin/muster', '.venv/bin/python -m pytest --soak'
    workers = f'-n {min(len(os.sched_getaffinity(0)), 8)} --dist worksteal'
    return {
        'lint': 'make lint docs',
        'quick': 'tools/run_tests quick --no-rotation',
        'coverage': 'tools/run_tests lengthy; make coverage-floors',
        **{
            f'shifts-{n}': f'{muster} simulate --group shifts --seeds {n}:{n + SHIFTS_PER_STAGE}'
            for n in range(first, first + SHIFTS, SHIFTS_PER_STAGE)
        },
        'mutants': 'cd tools; ../.venv/bin/python -m mutants',
        'slow-background': IDLE + slow_tests(f'{workers} --part background'),
        **{
            f'interruptions-{moment}': f'{IDLE}.venv/bin/python bench/interruptions.py -m {moment}'
            for moment in ('early', 'late')
        },
        'slow-timed': slow_tests(f'{workers} --part timed'),
        'slow-team': slow_tests('--part team'),
        **{
            f'scenario-{name}': f'{muster} demo config/scenarios/{name}.yaml --no-view'
            for name in scenarios
        },
        'endurance': '.venv/bin/python tools/endurance.py --runs "$KEPT"',
        'install-pip': PIP_INSTALLATION,
        'install-colcon': f'{soak} tests/installation/test_colcon.py',
    }


def slow_tests(arguments: str) -> str:
    return SLOW_TESTS.format(arguments=arguments)


def clean_commit(root: Path) -> str:
    def git(*words: str) -> str:
        done = subprocess.run(
            ['git', *words], cwd=root, capture_output=True, text=True, check=False
        )
        if done.returncode:
            raise RefusedError(f'{done.stderr.strip()}; run this in a clone of muster')
        return done.stdout.rstrip()

    changes = git('status', '--porcelain', '--untracked-files=normal')
    if changes:
        raise RefusedError(
            f'these files differ from the commit; commit or remove them:\n{changes}'
        )
    return git('rev-parse', 'HEAD')


class ReleaseCheck:
    """The attempts on the present commit. The name of an attempt's log is its only record."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.commit = clean_commit(root)
        self.folder = root / 'build' / 'release-check' / self.commit
        self._inputs: set[IO[bytes]] = set()
        """Of the stages that run; see `GUARD`."""
        self._is_ending = False

    def logs(self, stage: str, result: str) -> list[Path]:
        return sorted(self.folder.glob(f'{stage}.*.{result}.log'))

    def run(self, stages: Mapping[str, str]) -> None:
        """Try each stage that has not passed, also after another has failed."""
        self.folder.mkdir(parents=True, exist_ok=True)
        with (self.folder.parent / 'lock').open('w') as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise RefusedError('another check runs in this clone; wait for it') from None
            with ThreadPoolExecutor(1) as background:
                try:
                    self._run_open(stages, background)
                except BaseException:
                    self._end_background(background)
                    raise

    def report(self, stages: Collection[str]) -> bool:
        """Print the result of each stage, and return whether all have passed."""
        print(f'Release check of {self.commit}')
        for stage in stages:
            failures = self.logs(stage, 'failed')
            result = 'FAILED' if failures else 'not finished'
            if self.logs(stage, 'passed'):
                result = 'passed, but FAILED at first' if failures else 'passed'
            print(f'  {stage:28} {result}', *(log.relative_to(self.root) for log in failures))
        return all(self.logs(stage, 'passed') for stage in stages)

    def _run_open(self, stages: Mapping[str, str], background: ThreadPoolExecutor) -> None:
        begun = []
        for stage, script in stages.items():
            if self.logs(stage, 'passed'):
                continue
            if script.startswith(IDLE):
                begun.append(background.submit(self._attempt, stage, script))
            else:
                self._attempt(stage, script)
        for one in begun:
            one.result()

    def _end_background(self, background: ThreadPoolExecutor) -> None:
        self._is_ending = True
        background.shutdown(wait=False, cancel_futures=True)
        for one in tuple(self._inputs):
            one.close()

    def _attempt(self, stage: str, script: str) -> None:
        number = len(self.logs(stage, '*')) + 1
        log, began = self.folder / f'{stage}.{number}.unfinished.log', time.monotonic()
        print(f'{stage}: {log.relative_to(self.root)}', flush=True)
        kept = self.folder / stage
        kept.mkdir(exist_ok=True)
        with log.open('wb') as output, tempfile.TemporaryDirectory() as scratch:
            variables = {
                **os.environ,
                'PATH': f'{os.environ["PATH"]}:{self.root}/build/test-tools/bin',
                'MUSTER_REQUIRE_TOOLS': '1',
                'PYTEST_ADDOPTS': '',  # It could leave tests out.
                'PYTHONDONTWRITEBYTECODE': '',
                'ATTEMPT': str(number),
                'KEPT': str(kept),
                'SCRATCH': scratch,
                'SOURCE_URL': f'git+{self.root.as_uri()}@{self.commit}',
            }
            status = self._call(script, variables, output)
        if self._is_ending:
            return
        if clean_commit(self.root) != self.commit:
            raise RefusedError(f'the commit changed during {stage}; run the check again')
        result = 'failed' if status else 'passed'
        log.rename(self.folder / f'{stage}.{number}.{result}.log')
        print(f'{stage}: {result} after {time.monotonic() - began:.0f} s', flush=True)

    def _call(self, script: str, variables: Mapping[str, str], output: IO[bytes]) -> int:
        # SIGINT lets a real team be shut down. Work in virtual time has nothing to shut down.
        guard = GUARD.format(signal='TERM' if script.startswith(IDLE) else 'INT')
        with subprocess.Popen(
            ['sh', '-exc', guard + script],
            cwd=self.root,
            env=variables,
            stdin=subprocess.PIPE,
            stdout=output,
            stderr=output,
            start_new_session=True,
        ) as process:
            assert process.stdin is not None
            self._inputs.add(process.stdin)
            if self._is_ending:
                process.stdin.close()
            status = process.wait()
            self._inputs.remove(process.stdin)
        return status


def main() -> int:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument('--only', nargs='+', default=[''], help='stages whose names begin so')
    options.add_argument('--status', action='store_true', help='list the results, and run nothing')
    given = options.parse_args()
    # A script's background jobs ignore SIGINT, and the stages would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        check = ReleaseCheck(ROOT)
        stages = stages_of(ROOT, check.commit)
        for start in given.only:
            if not any(name.startswith(start) for name in stages):
                options.error(f'no stage begins with {start!r}; --status lists them')
        if not given.status:
            check.run(
                {x: script for x, script in stages.items() if x.startswith(tuple(given.only))}
            )
    except RefusedError as error:
        print(f'release-check: {error}', file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print('release-check: interrupted; the same command goes on from here', file=sys.stderr)
        return 130
    return 0 if check.report(stages) else 1


if __name__ == '__main__':
    sys.exit(main())
