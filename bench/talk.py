# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How much the robots of a team say to each other: envelopes and bytes per robot and second.

Measured in the deterministic team simulation, whose robots run the real coordinators: the figures
depend on nothing else that this machine does.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from aims import Aim, Bound
from harness import Report, parser, publish

from muster.core.raft.timing import TIMINGS
from muster.selftest.teams.run import TeamRun

ROBOTS = 5
FROM_S, UNTIL_S = 10.0, 34.0
"""Elections are over by then, and operators still ask for work."""
SEEDS = 4
AIMS = {'envelopes': Aim(Bound.AT_MOST, 20.0), 'kilobytes': Aim(Bound.AT_MOST, 10.0)}
"""For a team on wireless."""


@dataclass(frozen=True)
class Talk:
    """Per robot and second, over all robots."""

    envelopes: float
    kilobytes: float
    """Of serialized envelopes; RTPS, UDP and IP add some 100 bytes to each."""
    kinds: Mapping[str, tuple[float, float]]
    """Messages, and kilobytes of them, by kind."""


def measure(timing: str, is_working: bool, seeds: int) -> Talk:
    """Several runs without faults."""
    counts: dict[str, list[float]] = {}
    for seed in range(seeds):
        run = TeamRun(
            seed,
            ROBOTS,
            60.0,
            (),
            timing=TIMINGS[timing],
            has_operators=is_working,
            has_zones=False,
        )

        def count(sign: int, run: TeamRun = run) -> None:
            for robot in run.robots.values():
                assert robot.coordinator is not None
                _add(counts, '', sign * robot.sent, sign * robot.sent_bytes)
                for one in robot.coordinator.talk_views():
                    _add(counts, one.kind, sign * one.sent, sign * one.sent_bytes)

        run.agenda.at(FROM_S, lambda count=count: count(-1))
        run.agenda.at(UNTIL_S, lambda count=count: count(1))
        result = run.run()
        if result.violation:
            raise SystemExit(f'seed {seed}: {result.violation}')
    robot_seconds = seeds * ROBOTS * (UNTIL_S - FROM_S)
    rates = {
        kind: (sent / robot_seconds, size / robot_seconds / 1000)
        for kind, (sent, size) in counts.items()
        if sent
    }
    return Talk(*rates.pop(''), rates)


def _add(counts: dict[str, list[float]], kind: str, messages: int, size: int) -> None:
    entry = counts.setdefault(kind, [0.0, 0.0])
    entry[0] += messages
    entry[1] += size


def main() -> None:
    options = parser(__doc__.split('\n\n')[0].replace('\n', ' ')).parse_args()
    report = Report(
        'talk',
        f'What {ROBOTS} robots say, each per second',
        ('team', 'envelopes', 'kB', 'aims met', 'most of it'),
    )
    for timing in ('wifi', 'lan'):
        for state in ('idle', 'working'):
            talk = measure(timing, state == 'working', 2 if options.quick else SEEDS)
            is_met = all(aim.is_met_by(getattr(talk, name)) for name, aim in AIMS.items())
            most = sorted(talk.kinds.items(), key=lambda one: -one[1][0])[:4]
            report.row(
                f'{timing}, {state}',
                f'{talk.envelopes:.1f}',
                f'{talk.kilobytes:.2f}',
                ('yes' if is_met else 'NO') if timing == 'wifi' else '',
                ', '.join(f'{kind} {sent:.1f}' for kind, (sent, _) in most),
            )
            report.figures[f'envelopes_{timing}_{state}'] = talk.envelopes
            report.figures[f'kilobytes_{timing}_{state}'] = talk.kilobytes
            report.more[f'{timing}_{state}'] = talk.kinds
    report.notes += [
        f'Aims, for wifi: {AIMS["envelopes"]} envelopes, {AIMS["kilobytes"]} kB.',
        'Messages that leave for one robot at one moment share an envelope.',
    ]
    publish(report, options.json)


if __name__ == '__main__':
    main()
