# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Corrects the letter case of the skills, places, capabilities and robot that a request names."""

from __future__ import annotations

from collections.abc import Collection
from typing import TypeVar

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.types import (
    CONFIRM,
    HAND_OVER,
    MISSION,
    Amend,
    Check,
    Patch,
    Request,
    SaveJob,
    SetSchedule,
    Step,
    Stop,
    Submit,
    TaskSpec,
)

_Work = TypeVar('_Work', TaskSpec, Step)


class Spelling:
    """A name that the team's files lack stands for the only one that differs from it in case."""

    def __init__(self, config: CoordinatorConfig) -> None:
        self._kinds = Names({*config.skills, MISSION, CONFIRM, HAND_OVER})
        self._groups = {
            x.group: name for name, x in reversed([*config.stations.items()]) if x.group
        }
        self._places = Names({*config.roadmap.places, *self._groups})
        robots = config.founders.values()
        capabilities = {name for robot in robots for name in robot.capabilities}
        capabilities.update(*((VEHICLE, *one.capabilities) for one in config.vehicles.values()))
        self._capabilities = Names(capabilities)

    def corrected(self, request: Request) -> Request:
        """The request in the team's own spelling."""
        if isinstance(request, Submit | Amend | Patch | Check | SaveJob):
            return replace(request, spec=self._spec(request.spec))
        if isinstance(request, SetSchedule):
            schedule = request.schedule
            return replace(
                request,
                schedule=replace(
                    schedule,
                    spec=self._spec(schedule.spec),
                    whenever=self._places.of(schedule.whenever),
                ),
            )
        return request

    def _spec(self, spec: TaskSpec) -> TaskSpec:
        return replace(
            self._work(spec),
            robot=spec.robot.lower(),
            capabilities=tuple(map(self._capabilities.of, spec.capabilities)),
            steps=tuple(map(self._step, spec.steps)),
            on_cancel=tuple(map(self._step, spec.on_cancel)),
            on_failure=tuple(map(self._step, spec.on_failure)),
        )

    def _step(self, step: Step) -> Step:
        station, task = self._places.of(step.station), step.task and self._spec(step.task)
        return replace(self._work(step), status='', station=station, task=task)

    def _work(self, work: _Work) -> _Work:
        stops = tuple(map(self._stop, work.stops))
        return replace(work, kind=self._kinds.of(work.kind), stops=stops)

    def _stop(self, stop: Stop) -> Stop:
        """A group's first station stands in for it until the task has claimed one."""
        name = self._places.of(stop.group or stop.place)
        group = name if name in self._groups else ''
        return replace(stop, place=self._groups.get(name, name), group=group)


class Names:
    """Finds a name whatever its letter case."""

    def __init__(self, names: Collection[str]) -> None:
        self._names = names
        self._folded: dict[str, list[str]] = {}

    def of(self, name: str) -> str:
        if name in self._names:
            return name
        if not self._folded:
            for one in self._names:
                self._folded.setdefault(one.casefold(), []).append(one)
        alike = self._folded.get(name.casefold(), ())
        return alike[0] if len(alike) == 1 else name
