# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A 10 Hz loop whose best rung is a policy server that freezes, or is killed and started again."""

from __future__ import annotations

import signal
import sys
import time
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

sys.path.extend(str(Path(__file__).parents[3] / folder) for folder in ('.', 'tests'))

from policy_server import running
from runtime.inference.test_remote import write_remote

from muster.models.serving.respondent import Respondent

PERIOD_S = 0.1
OUTAGE_S = 1.0
STEADY_S = 5.0
"""[s] between two outages, in which the ladder comes to trust its server again."""
PATIENCE_S = 300.0


def remote(folder: Path, quick: bool) -> dict[str, float]:
    counts: Counter[str] = Counter()
    with ExitStack() as ends:
        server, port = ends.enter_context(running())
        ladder = ends.enter_context(Respondent(write_remote(folder, port, False, PERIOD_S)))

        def loop(seconds: float, is_over: Callable[[], bool] = lambda: True) -> None:
            began_at = time.monotonic()
            while time.monotonic() < began_at + seconds or not is_over():
                if time.monotonic() > began_at + PATIENCE_S:
                    raise TimeoutError(f'{ladder.governor.name} has stayed in charge')
                counts['calls'] += 1
                asked_at, value = time.monotonic(), float(counts['calls'])
                answer = ladder.ask([value, 1.0])
                counts['missed'] += answer.is_safe or time.monotonic() - asked_at > PERIOD_S
                wanted = 2 * value if answer.rung == 'server' else value
                counts['wrong'] += not answer.is_safe and answer.values[0].item(0) != wanted
                time.sleep(max(0.0, asked_at + PERIOD_S - time.monotonic()))

        for outage in range(2 if quick else 10):
            loop(STEADY_S, lambda: ladder.governor.name == 'server')
            server.send_signal(signal.SIGKILL if outage % 2 else signal.SIGSTOP)
            loop(OUTAGE_S, lambda: ladder.governor.name == 'local')
            if outage % 2:
                server, _ = ends.enter_context(running(port))
            else:
                server.send_signal(signal.SIGCONT)
            loop(0.0, lambda: ladder.governor.name == 'server')
    return {
        'remote_calls': counts['calls'],
        'missed_deadlines_remote': counts['missed'],
        'wrong_replies_remote': counts['wrong'],
    }
