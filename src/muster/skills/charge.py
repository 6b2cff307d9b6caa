# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""charge: walk to a dock, stand there until the battery is charged, and clear the dock for others.

Contact is a matter of standing at the right spot; whether there is any shows in the battery alone.
A robot whose pilot can dock walks to the place before the dock, and leaves the rest to the pilot.
"""

from __future__ import annotations

from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.execution import piloted
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import BodyView, SkillStep, Trouble
from muster.execution.values import replace
from muster.runtime.files.world_file import DOCK, World
from muster.skills.approach import Approach
from muster.skills.fitness import failed, unfit_step
from muster.skills.navigation import Getting, Navigator
from muster.skills.parameters import parameter_of
from muster.skills.routing import Router, gap

NEAR_FULL = 0.002
"""[0..1] below the level asked for that counts as reached: a battery is slow to take the last."""
RISE = 0.001
"""[0..1] that shows that the battery is being charged."""
NO_CONTACT_S = 30.0
"""[s] at the dock without any rise after which it is given up."""
AT_DOCK_M = 0.4
"""Further from its middle there is no contact."""
STAGING_M = 1.5
"""[m] from the dock within which a pilot that can dock takes over."""
WALK_SHARE = 0.1
"""Of the progress that is shown."""


class Charge:
    """One attempt. Parameters: `until`, the charge [0..1] at which to leave; 1.0 unless given."""

    PARAMETERS = (Parameter('until', 'Charge to leave at', 'number', default=1.0, limits=(0, 1)),)

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 1 or not spec.stops[0].place:
            raise ConfigurationError('charge needs exactly one stop, a dock by its name')
        self._name = spec.stops[0].place
        self._router = Router(world)
        self._dock = self._router.pose_of(spec.stops[0])
        if world.places[self._name].kind != DOCK:
            docks = ', '.join(world.docks()) or 'none'
            raise ConfigurationError(f'{self._name} is no dock; there are {docks}')
        self._until = _until(spec)
        self._exit = _way_out(world, self._name)
        self._navigator = Navigator(self._router, self._dock)
        self._to_exit = Navigator(self._router, self._exit)
        self._is_staged = False
        self._docking: piloted.Journey | None = None
        self._approach = Approach(WALK_SHARE)
        self._progress = 0.0
        self._level: float | None = None
        """At the last rise; None until it stands at the dock."""
        self._first_level = 0.0
        self._rose_s = 0.0
        self._is_charged = False

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if self._is_charged:
            return self._clear_the_dock(body)
        if self._level is None:
            return self._walk(body)
        return self._charge(body, self._level)

    def _walk(self, body: BodyView) -> SkillStep:
        if body.piloting is not None and (self._docking or body.piloting.pilot.can_dock()):
            return self._dock_by(body.piloting.pilot, body)
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            return self._fail(f'{self._name}: {leg.detail}', leg.trouble)
        if leg.getting is Getting.THERE:
            if gap(body.pose, self._dock) > AT_DOCK_M:
                return self._fail(f'{self._name}: somebody stands there', Trouble.OCCUPIED)
            self._begin_charging(body)
        step = self._approach.step(leg, body, f'walking to {self._name}')
        self._progress = step.progress
        return step

    def _dock_by(self, pilot: piloted.DockingPilot, body: BodyView) -> SkillStep:
        self._is_staged |= gap(body.pose, self._dock) < STAGING_M
        if not self._is_staged or body.wait_at is not None:
            self._docking = None
            leg = self._to_exit.step(body)
            if leg.getting is Getting.NOWHERE:
                return self._fail(f'{self._name}: {leg.detail}', leg.trouble)
            self._is_staged |= leg.getting is Getting.THERE
            leg = replace(leg, path=(*leg.path, self._dock))
            step = self._approach.step(leg, body, f'walking to {self._name}')
            self._progress = step.progress
            return step
        self._docking = self._docking or pilot.dock(self._name, self._dock)
        docking = self._docking.step()
        if docking.trouble:
            is_absent = docking.trouble is Trouble.NO_PILOT
            trouble = docking.trouble if is_absent else Trouble.NO_CONTACT
            return self._fail(f'{self._name}: {docking.detail}', trouble)
        if docking.getting is piloted.Getting.THERE:
            self._begin_charging(body)
        activity = f'docking at {self._name}'
        return SkillStep(
            docking.command, progress=self._progress, activity=activity, path=(self._dock,)
        )

    def _begin_charging(self, body: BodyView) -> None:
        self._level = self._first_level = body.battery
        self._rose_s = body.now_s

    def _charge(self, body: BodyView, level: float) -> SkillStep:
        if body.battery >= self._until - NEAR_FULL:
            self._is_charged = True
            self._navigator = Navigator(self._router, self._exit)
            return self._clear_the_dock(body)
        if body.battery >= level + RISE:
            self._level, self._rose_s = body.battery, body.now_s
        if body.now_s - self._rose_s > NO_CONTACT_S:
            detail = f'{self._name}: the battery does not rise, it may have no contact'
            return self._fail(detail, Trouble.NO_CONTACT)
        missing = max(self._until - self._first_level, 1e-6)
        share = min(1.0, max(0.0, (body.battery - self._first_level) / missing))
        self._progress = max(self._progress, WALK_SHARE + (1.0 - WALK_SHARE) * share)
        activity = f'charging at {self._name}: {body.battery:.0%}'
        return SkillStep(progress=self._progress, activity=activity)

    def _clear_the_dock(self, body: BodyView) -> SkillStep:
        leg = self._navigator.step(body)
        if leg.getting is not Getting.UNDER_WAY:
            detail = f'charged to {body.battery:.0%}'
            return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)
        return SkillStep(
            command=leg.command,
            progress=self._progress,
            activity=f'leaving {self._name}',
            path=leg.path,
        )

    def _fail(self, detail: str, trouble: Trouble) -> SkillStep:
        return failed(detail, trouble, self._progress, Outcome.ROBOT_FAILED)


def _until(spec: TaskSpec) -> float:
    given = parameter_of(spec, 'until', 1.0)
    if not isinstance(given, (int, float)) or not 0.0 < given <= 1.0:
        raise ConfigurationError(f'until is {given!r}, but must be more than 0 and at most 1')
    return float(given)


def _way_out(world: World, dock: str) -> Pose2D:
    """The nearest place from which the dock is entered; the dock itself if there is none."""
    here, forbidden = world.pose_of(dock), set(world.one_way)
    ends = (b if a == dock else a for a, b in world.lanes if dock in (a, b))
    others = [
        world.pose_of(name)
        for name in ends
        if world.places[name].kind != DOCK and (name, dock) not in forbidden
    ]
    return min(others, key=lambda at: gap(at, here), default=here)
