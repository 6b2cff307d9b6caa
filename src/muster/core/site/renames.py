# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the places that a new version of a site has renamed, and gives tasks the new names."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TypeVar

from msgspec.structs import replace

from muster.core.site.rules import Lane, lane
from muster.core.types import Blocker, Cargo, Pose2D, Step, Stop, TaskSpec, separation

SAME_PLACE_M = 0.01
_Work = TypeVar('_Work', TaskSpec, Step)


def find_renames(
    old: Mapping[str, Pose2D],
    new: Mapping[str, Pose2D],
    stated: Mapping[str, str],
    former_names: Mapping[str, str],
) -> dict[str, str]:
    """Return the new name of each renamed place, by its old one.

    Beyond those that are stated, a place that has gone is paired with a new one that has one of
    its former names, or else with the only new one at the same position.
    """
    renames = dict(stated)
    added = [name for name in new if name not in old and name not in renames.values()]
    for name in [one for one in added if one in former_names]:
        was = former_names[name]
        if was in old and was not in new and was not in renames:
            renames[was] = name
            added.remove(name)
    for name in [one for one in old if one not in new and one not in renames]:
        there = [one for one in added if separation(old[name], new[one]) < SAME_PLACE_M]
        if len(there) == 1:
            renames[name] = there[0]
            added.remove(there[0])
    return renames


def rename_flaws(
    old: Mapping[str, Pose2D], new: Mapping[str, Pose2D], stated: Mapping[str, str]
) -> Iterator[str]:
    """Say why renames do not fit the two versions. A name may not stand for two places in one
    change, because requests that are on their way would reach the wrong one."""
    for was, name in stated.items():
        if was not in old:
            yield f'rename: the present site has no place {was!r}'
        elif name not in new:
            yield f'rename: the new file has no place {name!r}'
        elif was in new or name in old:
            both = was if was in new else name
            yield (
                f'rename: {both!r} is a place in both versions; to give a name to another place, '
                'free it in one change and use it in the next'
            )
    if len(set(stated.values())) < len(stated):
        yield 'rename: two places cannot get the same name'


def renamed_lane(ends: Lane, names: Mapping[str, str]) -> Lane:
    """Return a lane with other names for its places."""
    return lane(names.get(ends[0], ends[0]), names.get(ends[1], ends[1]))


def renamed_blocker(blocker: Blocker, names: Mapping[str, str]) -> Blocker:
    """Return a blocker with other names for the places of its lanes."""
    return replace(blocker, lanes=tuple(renamed_lane(ends, names) for ends in blocker.lanes))


def renamed_stop(stop: Stop, names: Mapping[str, str]) -> Stop:
    """Return a stop with the present name of its place."""
    return replace(stop, place=names[stop.place]) if stop.place in names else stop


def renamed_cargo(report: Cargo, names: Mapping[str, str]) -> Cargo:
    """Return a report of a load with the present names of its places."""
    place = names.get(report.place, report.place)
    return replace(report, source=renamed_stop(report.source, names), place=place)


def renamed_step(step: Step, names: Mapping[str, str]) -> Step:
    """Return a step with the present names of its places."""
    return _renamed(step, names)


def renamed_spec(spec: TaskSpec, names: Mapping[str, str]) -> TaskSpec:
    """Return a task with the present names of its places; the same object if it has them."""
    steps = (*spec.steps, *spec.on_cancel, *spec.on_failure)
    works: tuple[TaskSpec | Step, ...] = (spec, *steps)
    is_named = any(stop.place in names for work in works for stop in work.stops)
    if not (is_named or any(step.task for step in steps)):
        return spec
    return replace(
        _renamed(spec, names),
        steps=tuple(_renamed(step, names) for step in spec.steps),
        on_cancel=tuple(_renamed(step, names) for step in spec.on_cancel),
        on_failure=tuple(_renamed(step, names) for step in spec.on_failure),
    )


def _renamed(work: _Work, names: Mapping[str, str]) -> _Work:
    if isinstance(work, Step) and work.task is not None:
        return replace(work, task=renamed_spec(work.task, names))
    return replace(work, stops=tuple(renamed_stop(stop, names) for stop in work.stops))
