# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""charge: walk to a dock, stand there until the battery is charged, and clear the dock for others.

Contact is a matter of standing at the right spot; whether there is any shows in the battery alone.
A robot whose pilot can dock walks to the place before the dock, and leaves the rest to the pilot.

A gauge may be coarse: a G1's reports whole percent. A dock therefore counts as dead only when the
reading has fallen twice and has not risen for 30 s, or has stood still for 10 minutes. A charge
that stops rising above 80 % counts as complete.
"""

from __future__ import annotations

import math

from muster.core.coordinator.execution.energy.swap import CLEAR_S, NEAR_FULL, is_fresh, patience_s
from muster.core.coordinator.execution.energy.swap import FRESH as FRESH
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

RISE = 0.001
"""[0..1] that shows that the battery is being charged."""
NO_CONTACT_S = 30.0
"""[s] without a rise after which a dock is given up, if the reading keeps falling."""
FALLS = 2
"""New lows that show a discharge. A coarse gauge may show one more step of the walk there."""
STEADY_S = 600.0
"""[s] for which a reading may stand still: a whole percent takes minutes near a full charge."""
NEARLY_FULL = 0.8
"""[0..1] from which a charge that has stopped rising counts as ended by the charger."""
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
        # Where batteries are swapped, the coordinator adds a station's seconds, or 'by_hand'.
        swap = parameter_of(spec, 'swap', 0.0, 'until')
        self._swap_s = swap if isinstance(swap, (int, float)) else math.inf
        self._swapped_s = math.inf
        self._lowest, self._falls = 1.0, 0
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
        return self._swap(body) if self._swap_s else self._charge(body, self._level)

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
        self._level = self._first_level = self._lowest = body.battery
        self._rose_s = body.now_s

    def _swap(self, body: BodyView) -> SkillStep:
        if is_fresh(body.battery, self._first_level):
            self._swapped_s = min(self._swapped_s, body.now_s)
        if body.now_s >= self._swapped_s + CLEAR_S:
            return self._leave(body)
        is_late = body.now_s - self._rose_s > patience_s(self._swap_s)
        if is_late and math.isinf(self._swapped_s):
            return self._fail(f'{self._name}: the battery was not swapped', Trouble.NO_CONTACT)
        return SkillStep(progress=self._progress, activity=f'swapping its battery at {self._name}')

    def _leave(self, body: BodyView) -> SkillStep:
        self._is_charged = True
        self._navigator = Navigator(self._router, self._exit)
        return self._clear_the_dock(body)

    def _charge(self, body: BodyView, level: float) -> SkillStep:
        if body.battery >= self._until - NEAR_FULL:
            return self._leave(body)
        if body.battery >= level + RISE:
            self._level, self._rose_s = body.battery, body.now_s
            self._lowest, self._falls = body.battery, 0
        elif body.battery < self._lowest:
            self._lowest, self._falls = body.battery, self._falls + 1
        if body.now_s - self._rose_s > (NO_CONTACT_S if self._falls >= FALLS else STEADY_S):
            if level >= max(NEARLY_FULL, self._first_level + RISE):
                return self._leave(body)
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
    given = parameter_of(spec, 'until', 1.0, 'swap')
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
