# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Foresees how long some questions take when a model is split over robots.

There are three ways: each robot has the whole model and answers some of the questions; each has a
few of its layers, and questions pass from one to the next; each has some columns of a large layer,
and they work on one question together. None is better as such. The first needs several questions
at once, the second is for models that no robot has room for, the third for answers that take much
longer than the way to another robot. Often the best is not to split.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations, pairwise, permutations

MOST_STAGES = 3
"""Of a pipeline: with more, there are too many ways to cut a model to look at all."""


@dataclass(frozen=True)
class Part:
    """What lies between two places where a model can be cut."""

    takes_s: float
    """[s] for one question, on the robot that asks."""
    sent_bytes: int
    """Of its answer."""
    weights_bytes: int = 0
    has_columns: bool = False
    """Whether several robots can have some of its columns each."""


@dataclass(frozen=True)
class Host:
    """A robot that can help."""

    name: str
    speed: float = 1.0
    """Of its computer, by that of the robot that asks."""
    way_s: float = 0.0
    """[s] that the shortest message takes to it."""
    bytes_per_s: float = math.inf
    room_bytes: float = math.inf
    """For weights."""


@dataclass(frozen=True)
class Plan:
    """One way to answer."""

    kind: str
    takes_s: float
    """[s] until all questions are answered."""
    robots: tuple[str, ...]
    ends: tuple[int, ...] = ()
    """Of the parts that each robot of a pipeline has, the number after the last; for columns, the
    part that is split, and the next."""


def plans(
    model: Sequence[Part], question_bytes: int, hosts: Sequence[Host], count: int = 1
) -> list[Plan]:
    """All ways that there is room for, the quickest first; of equals, the one that needs fewest
    robots.

    Parameters
    ----------
    hosts : the robot that asks comes first.
    count : of questions that come at once.
    """
    found = [
        *_whole(model, hosts[0], count),
        *_questions(model, question_bytes, hosts, count),
        *_pipelines(model, hosts, count),
        *_columns(model, question_bytes, hosts, count),
    ]
    return sorted(found, key=lambda plan: (plan.takes_s, len(plan.robots)))


def _whole(model: Sequence[Part], host: Host, count: int) -> Iterator[Plan]:
    if _fits(model, host):
        yield Plan('whole', count * _work_s(model, host), (host.name,))


def _questions(
    model: Sequence[Part], question_bytes: int, hosts: Sequence[Host], count: int
) -> Iterator[Plan]:
    """Each question goes to who would be first to answer it."""
    able = [host for host in hosts if _fits(model, host)]
    given = dict.fromkeys(able, 0)

    def ends_s(host: Host) -> float:
        sent = 0 if host is hosts[0] else question_bytes + model[-1].sent_bytes
        steps = _work_s(model, host), sent / host.bytes_per_s
        return _flow_s(steps, given[host] + 1) + 2 * _way_s(host, hosts)

    takes_s = 0.0
    for _ in range(count if able else 0):
        first = min(able, key=ends_s)
        takes_s = max(takes_s, ends_s(first))
        given[first] += 1
    robots = tuple(host.name for host in able if given[host])
    if len(robots) > 1:
        yield Plan('questions', takes_s, robots)


def _pipelines(model: Sequence[Part], hosts: Sequence[Host], count: int) -> Iterator[Plan]:
    """The robot that asks has the first layers, and all answers go through it. Of each choice of
    robots, the best cuts."""
    home, *others = hosts
    for stages in range(2, min(MOST_STAGES, len(hosts), len(model)) + 1):
        for chosen in ((home, *rest) for rest in permutations(others, stages - 1)):
            best = min(
                (
                    (_pipeline_s(model, ends, chosen, count), ends)
                    for inner in combinations(range(1, len(model)), stages - 1)
                    for ends in [(*inner, len(model))]
                ),
            )
            if best[0] < math.inf:
                yield Plan('pipeline', best[0], tuple(host.name for host in chosen), best[1])


def _pipeline_s(
    model: Sequence[Part], ends: Sequence[int], hosts: Sequence[Host], count: int
) -> float:
    steps, ways_s = [], 0.0
    stages = [model[begin:end] for begin, end in pairwise((0, *ends))]
    for stage, host, after in zip(stages, hosts, (*hosts[1:], hosts[0]), strict=True):
        if not _fits(stage, host):
            return math.inf
        steps.append(_work_s(stage, host))
        sent = stage[-1].sent_bytes
        steps.append(sent / host.bytes_per_s + sent / after.bytes_per_s)
        ways_s += _way_s(host, hosts) + _way_s(after, hosts)
    return _flow_s(steps, count) + ways_s


def _columns(
    model: Sequence[Part], question_bytes: int, hosts: Sequence[Host], count: int
) -> Iterator[Plan]:
    """Of the part for which that saves most, each robot has as many columns; one question after
    the other."""
    home = hosts[0]
    for robots in range(2, len(hosts) + 1):
        chosen = hosts[:robots]
        best = (math.inf, 0)
        for number, part in enumerate(model):
            rest = [*model[:number], *model[number + 1 :]]
            share = Part(part.takes_s / robots, 0, part.weights_bytes // robots)
            if not (
                part.has_columns
                and _fits([*rest, share], home)
                and all(_fits([share], host) for host in chosen)
            ):
                continue
            asked = model[number - 1].sent_bytes if number else question_bytes
            sent = asked + part.sent_bytes / robots
            together_s = max(
                share.takes_s / host.speed
                + (0.0 if host is home else sent / host.bytes_per_s + 2 * host.way_s)
                for host in chosen
            )
            best = min(best, (_work_s(rest, home) + together_s, number))
        if best[0] < math.inf:
            names = tuple(host.name for host in chosen)
            yield Plan('columns', count * best[0], names, (best[1], best[1] + 1))


def _flow_s(steps: Sequence[float], count: int) -> float:
    """[s] until as many have gone through all steps, each of which takes one at a time."""
    return sum(steps) + (count - 1) * max(steps)


def _work_s(parts: Sequence[Part], host: Host) -> float:
    return sum(part.takes_s for part in parts) / host.speed


def _way_s(host: Host, hosts: Sequence[Host]) -> float:
    return 0.0 if host is hosts[0] else host.way_s


def _fits(parts: Sequence[Part], host: Host) -> bool:
    return sum(part.weights_bytes for part in parts) <= host.room_bytes
