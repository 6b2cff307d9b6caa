# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The recovery table: what the team does about each root cause of a standstill, and when.

The times are seconds by which a wait is overdue. A working lift is expected to take its longest
journey, from `wait_s` and `travel_s` in the world file, both to come and for the ride. A door
is expected to take its `opening_s`, and work twice its estimate, with an overrun of 20 to 120 s.
Other waits count from their start.

A team file that changes the table is refused unless each time is at least 10 s, and the steps keep
their order. `reroute_s` must be at least 4 s shorter than `give_back_s`. Both `give_back_s` and
`alert_s` must be at least 4 s shorter than `fail_s`. Each robot reroutes and fails by its own
table, also without a leader. The other steps follow the leader's.
"""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Mapping
from dataclasses import dataclass

from muster.core.site.rules import SiteRules
from muster.core.types import ConfigurationError
from muster.core.waits import Wait, WaitKind

STALL_S = 10.0
"""[s] without progress that count as a stall. No step of a recovery comes sooner."""
REPORT_S = 4.0
"""[s] between two steps at least, so that the first has taken effect before the second."""
ORDER = (('reroute_s', 'give_back_s'), ('give_back_s', 'fail_s'), ('alert_s', 'fail_s'))


@dataclass(frozen=True)
class Recovery:
    """One row: [s] by which a wait is overdue at each step; infinite for a step that it lacks."""

    reroute_s: float = math.inf
    give_back_s: float = math.inf
    again_s: float = math.inf
    """Replaces `give_back_s` at a barrier that is already known."""
    alert_s: float = math.inf
    fail_s: float = math.inf

    @property
    def steps(self) -> dict[str, float]:
        """The times of the steps that it has."""
        return {step: at for step, at in vars(self).items() if at != math.inf}


@dataclass(frozen=True)
class RecoveryTable:
    """Each field is a root cause, and is named as in the team file."""

    obstacle: Recovery = Recovery(give_back_s=45, again_s=10, alert_s=30, fail_s=75)
    """Something is sensed ahead, is reported, or resists a walk."""
    door: Recovery = Recovery(reroute_s=20, give_back_s=60, again_s=30, alert_s=30)
    """An automatic door stays shut."""
    lift: Recovery = Recovery(reroute_s=20, again_s=100, alert_s=110, fail_s=120)
    """A lift does not come, or its ride does not end. A robot keeps its call while the lift is
    healthy, unless the team file gives a `give_back_s`."""
    building_fault: Recovery = Recovery(reroute_s=20, give_back_s=30, again_s=10, alert_s=30)
    """A door or a lift is out of service, or its state is not known."""
    teammate: Recovery = Recovery(reroute_s=10, give_back_s=20, alert_s=30)
    """A robot is silent, fallen, stopped, unfit or paused, or cannot make room."""
    vehicle: Recovery = Recovery(give_back_s=60, alert_s=30)
    """A vehicle gets no further on the route that was released to it."""
    idle_vehicle: Recovery = Recovery(give_back_s=45)
    """A vehicle without a task does not make room."""
    parked_vehicle: Recovery = Recovery(give_back_s=90)
    """A vehicle that the team cannot send away stands still."""
    partner: Recovery = Recovery(alert_s=30)
    """A robot waits for a partner that cannot come while it stands there."""
    traffic: Recovery = Recovery(give_back_s=25, alert_s=90)
    """A queue does not move. Tasks go back only if it stands at an obstruction."""
    dock: Recovery = Recovery(reroute_s=30)
    """A robot gets no nearer to its dock, so it tries another."""
    work: Recovery = Recovery(alert_s=30)
    """A skill reports no progress, or a confirmation is missing, far beyond the estimate."""
    other: Recovery = Recovery(alert_s=30)
    """A robot waits for an input, an area, a closed lane, help, or something unknown."""
    station: Recovery = Recovery(give_back_s=30, alert_s=30)
    """A station is not ready, or runs a command."""
    person: Recovery = Recovery(alert_s=60)
    """A person stands on a robot's stop or in its way."""

    def __post_init__(self) -> None:
        for cause, row in vars(self).items():
            steps = row.steps
            for first, second in (x for x in ORDER if steps.keys() >= {*x}):
                _check(f'{cause}.{second}', steps[second], steps[first] + REPORT_S, first)
            _check(f'{cause}.give_back_s', row.give_back_s, steps.get('again_s', 0), 'again_s')
        for cause in ('door', 'building_fault'):  # After rerouting, a skill meets an obstacle.
            row = getattr(self, cause)
            least_s = row.give_back_s - row.reroute_s + REPORT_S
            _check('obstacle.fail_s', self.obstacle.fail_s, least_s, f'{cause}.give_back_s')
        _check('vehicle.give_back_s', self.vehicle.give_back_s, self.vehicle.alert_s, 'alert_s')
        least_s = self.building_fault.give_back_s + REPORT_S
        _check('lift.fail_s', self.lift.fail_s, least_s, 'building_fault.give_back_s')

    def changed(self, changes: Mapping[str, Mapping[str, float]]) -> RecoveryTable:
        """The table with a team file's times; ConfigurationError if they do not fit."""
        rows = dict(vars(self))
        for cause, times in changes.items():
            if cause not in rows:
                raise ConfigurationError(f'{cause!r} is no cause; use one of {", ".join(rows)}')
            for step, seconds in times.items():
                steps = [*rows[cause].steps, *['give_back_s'] * (cause == 'lift')]
                if step not in steps:
                    raise ConfigurationError(f'{cause} has no {step!r}; use {", ".join(steps)}')
                if not STALL_S <= seconds < math.inf:
                    remedy = f'give a finite time of at least {STALL_S:g} s'
                    raise ConfigurationError(f'{cause}.{step} is {seconds:g}; {remedy}')
            rows[cause] = dataclasses.replace(rows[cause], **times)
        return RecoveryTable(**rows)

    def row(self, wait: Wait, is_over_estimate: bool = False) -> Recovery:
        """The row of a wait that is its own root. Any other wait has no steps."""
        match wait.kind:
            case WaitKind.OBSTACLE:
                return self.obstacle
            case WaitKind.PERSON:
                return self.person
            case WaitKind.DOOR:
                return self.building_fault if wait.detail else self.door
            case WaitKind.LIFT:
                return self.building_fault if wait.detail else self.lift
            case WaitKind.SKILL | WaitKind.CONFIRMATION if is_over_estimate:
                return self.work
            case WaitKind.INPUT | WaitKind.AREA | WaitKind.HELP | WaitKind.RADIO | WaitKind.OTHER:
                return self.other
        return self.other if wait.kind is WaitKind.ROUTE and wait.blocked_by else Recovery()


def expected_s(wait: Wait | None, rules: SiteRules) -> float:
    """[s] after which a wait is overdue: a working door's opening time, a working lift's longest
    journey, and else 0."""
    if wait is None or wait.detail:
        return 0.0
    if wait.kind is WaitKind.DOOR:
        return rules.opening_s.get(wait.blocked_by, 0.0)
    lift = rules.lifts.get(wait.blocked_by) if wait.kind is WaitKind.LIFT else None
    return max(lift.ride_s(a, b) for a in lift.stops for b in lift.stops) if lift else 0.0


def _check(name: str, seconds: float, least_s: float, earlier: str) -> None:
    if seconds < least_s:
        remedy = f'raise it to {least_s:g} or more, or lower {earlier}'
        raise ConfigurationError(f'{name} is {seconds:g}, but must follow {earlier}; {remedy}')


DEFAULT_TABLE = RecoveryTable()
