# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks a new version of the site against open tasks, schedules, saved jobs, closed lanes and
where robots stand, and gives requests the present names of places."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from itertools import islice

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.sites import SitePrepared, is_behind
from muster.core.coordinator.planning.site_rules import objections_of_rules
from muster.core.coordinator.requests.intake import objections_to_places
from muster.core.coordinator.requests.site_floor import FloorChange
from muster.core.ledger.commands import SetSite
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.sites import changed_meanwhile
from muster.core.missions import step_spec
from muster.core.site.renames import find_renames, rename_flaws, renamed_spec
from muster.core.types import (
    TEAM,
    Amend,
    ApplySite,
    Check,
    CloseLaneUntil,
    Patch,
    Pose2D,
    Request,
    SaveJob,
    SetLane,
    SetSchedule,
    Submit,
    TaskSpec,
    TaskState,
)

MOST_CONFLICTS = 20
"""The conflicts that one refusal lists. The ledger keeps its text."""
NAMING_PLACES = (Submit, Amend, Patch, Check, SaveJob, SetSchedule, SetLane, CloseLaneUntil)
"""The requests that are judged by the map."""


def with_present_names(request: Request, ledger: Ledger) -> Request:
    """Return a request in which former names of places are replaced by the present ones."""
    if ledger.duty.sites is None or not (names := ledger.duty.sites.former_names):
        return request
    match request:
        case Submit() | Amend() | Patch() | Check() | SaveJob():
            return replace(request, spec=renamed_spec(request.spec, names))
        case SetSchedule(schedule=one):
            return replace(request, schedule=replace(one, spec=renamed_spec(one.spec, names)))
        case SetLane(a=a, b=b) | CloseLaneUntil(a=a, b=b):
            return replace(request, a=names.get(a, a), b=names.get(b, b))
    return request


def review(
    request: ApplySite, site: SitePrepared, old: CoordinatorConfig, ledger: Ledger, at: float
) -> SetSite | str:
    """Return the command for a change, or why it is refused, with one conflict on each line."""
    history, new = ledger.duty.sites, site.config
    number = history.current.number if history is not None else 1
    if new is None:
        return site.flaw
    if request.base not in (0, number):
        return changed_meanwhile(request.base, number)
    before, after = old.roadmap.places, new.roadmap.places
    former = history.former_names if history is not None else {}
    if is_behind(old, ledger):  # the present file may be lost, but the ledger has its names
        before = {former.get(name, name): pose for name, pose in before.items()}
    conflicts = rename_flaws(before, after, request.renames)
    if not is_behind(old, ledger) and (flaws := '\n'.join(islice(conflicts, MOST_CONFLICTS))):
        return flaws
    renames = find_renames(before, after, request.renames, former)
    found = list(_conflicts(old, new, renames, ledger))
    if more := found[MOST_CONFLICTS:]:
        found[MOST_CONFLICTS:] = [f'and {len(more)} more']
    if found:
        return '\n'.join(found)
    in_use = tuple(name for name in former if name in after)
    replaces = old.world_file or request.file
    return SetSite(request.request_id, request.file, at, number, replaces, renames, in_use)


def _conflicts(
    old: CoordinatorConfig, new: CoordinatorConfig, renames: Mapping[str, str], ledger: Ledger
) -> Iterator[str]:
    """Find what works on the old site and would not on the new one."""
    poses = {}
    for robot, hold in sorted(ledger.floor.items()):
        at = hold.strips[-1].line[0]
        poses[robot] = pose = Pose2D(at.real, at.imag, 0.0, hold.strips[-1].level)
        if _has_room(old, pose) and not _has_room(new, pose):
            yield (
                f'{robot} stands at ({pose.x:.1f}, {pose.y:.1f}), which would be in an obstacle '
                'or away from all lanes; send it elsewhere first'
            )
    robots_at = tuple(pose for pose in poses.values() if math.isfinite(pose.x + pose.y))

    def flaw(spec: TaskSpec) -> str:
        found = _flaw(renamed_spec(spec, renames), new, ledger, robots_at)
        return found if found and not _flaw(spec, old, ledger, robots_at) else ''

    for task in ledger.open_tasks():
        if task.spec.requester != TEAM and (found := flaw(task.amended or task.spec)):
            yield f'{task.id}: {found}; wait for its end, amend it or cancel it'
    yield from _unheard_moves(old, new, renames, ledger)
    for name, entry in ledger.schedules.items():
        if found := flaw(entry.schedule.spec):
            yield f'schedule {name}: {found}; change or remove it first'
    for job in ledger.jobs:
        if found := flaw(job.spec):
            yield f'saved job {job.name}: {found}; change or remove it first'
    for name, station in ledger.station_configs().items():
        if name not in new.roadmap.places:
            yield f'{name} is a station; keep that place, or first remove it from the team file'
        if station.group in new.roadmap.places:
            yield f'{station.group} is a group of stations; give the place another name'
    change = FloorChange(old, new, renames)
    yield from change.moved_closures(ledger)
    if not is_behind(old, ledger):  # An older file says nothing of where things are now.
        yield from change.conflicts(ledger, poses)
    former = ledger.duty.sites.former_names if ledger.duty.sites is not None else {}
    for robot, name in old.home_places.items():
        name = former.get(name, name)
        if name in old.roadmap.places and new.home_at(renames.get(name, name)) is None:
            yield f'{name} is the home of {robot}; keep that place, outside all zones'


def _unheard_moves(
    old: CoordinatorConfig, new: CoordinatorConfig, renames: Mapping[str, str], ledger: Ledger
) -> Iterator[str]:
    """Find the places that would move while a robot without radio may be working towards them."""
    before, after = old.roadmap.places, new.roadmap.places
    for robot, crossing in sorted(ledger.duty.crossings.items()):
        for task in (x for holder in (robot, *crossing.groups) for x in ledger.held_by(holder)):
            places = dict.fromkeys(stop.place for stop in task.spec.stops)
            moved = [x for x in places if before.get(x) != after.get(renames.get(x, x))]
            if moved and task.state is TaskState.EXECUTING:
                yield (
                    f'{task.id}: {", ".join(moved)} would move, and {robot} cannot hear of that '
                    f'in {crossing.area}; apply the change when it has come out'
                )


def _has_room(config: CoordinatorConfig, pose: Pose2D) -> bool:
    return config.roadmap.is_reachable(pose) and config.roadmap.is_clear(pose, pose, 0.0)


def _flaw(
    spec: TaskSpec, config: CoordinatorConfig, ledger: Ledger, robots_at: tuple[Pose2D, ...]
) -> str:
    steps = (*spec.steps, *spec.on_cancel, *spec.on_failure)
    parts = (spec, *(step_spec(spec, step, 0) for step in steps))
    of_places = (x for one in parts for x in objections_to_places(one, config, robots_at))
    # An area always applies, and the work that it bars waits.
    of_rules = objections_of_rules(spec, config, ledger, robots_at, heeds_areas=False)
    return next(of_places, '') or next(of_rules, '')
