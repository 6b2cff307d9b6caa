# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's control loop, as a process for `inference.py`: it asks for joint targets 50 times a
second, and counts the periods that had none in time.

    python bench/control_loop.py LADDER_FILE SECONDS {ladder,plain}

It prints a line when it is ready, begins when it is sent one, and then prints its count. `plain`
calls the best model in the same process, and has no other. Both have the priority that the ladder
file says.
"""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import cycle
from pathlib import Path

from questions import questions

from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.network import open_network
from muster.models.serving.priority import take_priority
from muster.models.serving.respondent import Respondent

Asks = Callable[[tuple[Values, ...]], bool]
"""Whether a question was answered anew."""


@contextmanager
def by_ladder(path: Path) -> Iterator[Asks]:
    with Respondent(path) as models:
        yield lambda question: not models.ask(*question).is_old


@contextmanager
def plainly(path: Path) -> Iterator[Asks]:
    file, paths = read_ladder(path)
    network, _ = open_network(paths[0])
    take_priority(file.priority)
    yield lambda question: bool(network(question))


def main() -> None:
    path, seconds = Path(sys.argv[1]), float(sys.argv[2])
    file, _ = read_ladder(path)
    asked = cycle(questions(path))
    with {'ladder': by_ladder, 'plain': plainly}[sys.argv[3]](path) as ask:
        print('ready', flush=True)
        sys.stdin.readline()
        missed, due_at = 0, time.monotonic()
        for _ in range(round(seconds / file.period_s)):
            due_at += file.period_s
            time.sleep(max(0.0, due_at - time.monotonic()))
            is_answered = ask(next(asked))
            missed += not is_answered or time.monotonic() > due_at + file.deadline_s
        print(missed, flush=True)


if __name__ == '__main__':
    main()
