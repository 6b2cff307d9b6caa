# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The part that all simulated bodies share: their state, and their link to a robot's process.

A body obeys a process, but is not part of it. When the process dies or stalls, the body goes on
until its command time-out, as real ones do.
"""

from __future__ import annotations

import abc
from collections.abc import Callable
from dataclasses import dataclass

from muster.core.coordinator.base.effects import (
    ClearZone,
    GrantFloor,
    Reroute,
    RuleHands,
    StartTask,
    StopTask,
    SwitchSite,
    Warn,
)
from muster.core.coordinator.base.events import Event
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.coordinator.execution.unloading import SET_DOWN
from muster.core.coordinator.execution.way_ahead import WAY_AHEAD
from muster.core.coordinator.execution.way_home import WAY_HOME
from muster.core.missions import CHARGE
from muster.core.types import FALLEN, Pose2D, RobotId, RobotReport, TaskId
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.battery import Battery
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.referee import Referee

COMMAND_TIMEOUT_S = 0.5
SENSE_S = 0.4
"""[s] between two reports of a body that has no news."""


@dataclass(frozen=True)
class ProcessLink:
    """Gives the controller the clock, the lease and the alerts of the process that it runs in."""

    steady: Callable[[], float] = lambda: 0.0
    lease_remaining_s: Callable[[float], float] = lambda now: 0.0
    warn: Callable[[Warn], None] = lambda alert: None


class SimulatedBody(abc.ABC):
    """One robot's body. `tell` brings events to the process that commands it at the moment."""

    def __init__(
        self,
        robot: RobotId,
        pose: Pose2D,
        agenda: Agenda,
        referee: Referee,
        energy: EnergyReferee,
        battery: Battery,
    ) -> None:
        self.robot = robot
        self.pose = pose
        self.battery = battery
        self.has_fallen = False
        self.is_stopped = False
        self.defects: list[str] = []
        """Reasons for which it stands and cannot work."""
        self.lost_capabilities: list[str] = []
        self.tell: Callable[[Event], None] = lambda event: None
        self._agenda = agenda
        self._referee = referee
        self._energy = energy
        self._silent_since: float | None = None

    @property
    def unfit_reason(self) -> str:
        """Why it cannot work; empty when it can."""
        return self._defect()

    def _defect(self) -> str:
        """What truly keeps the body from moving."""
        if self.has_fallen:
            return FALLEN
        return self.defects[0] if self.defects else ''

    @property
    @abc.abstractmethod
    def doing(self) -> tuple[TaskId, float]:
        """The task that it is at, and its progress [0..1]; an empty id for none."""

    @property
    def is_getting_on(self) -> bool:
        """It does not stand idle, and does not wait for a zone."""
        return True

    @property
    def path(self) -> tuple[Pose2D, ...]:
        """The route ahead."""
        return ()

    def sense(self) -> None:
        """Report the state of the body, now and every `SENSE_S`."""
        self._report()
        self._agenda.after(SENSE_S, self.sense)

    @abc.abstractmethod
    def start(self, effect: StartTask) -> None:
        """Begin an attempt, unless a newer one of the task was seen or another is under way."""

    def stop(self, effect: StopTask) -> None:  # noqa: B027
        """End an attempt."""

    def clear(self, effect: ClearZone) -> None:  # noqa: B027
        """Take note of the zone and the aisle slots that the body may use."""

    def grant_floor(self, effect: GrantFloor) -> None:  # noqa: B027
        """Take note of a grant of floor. Only a body that takes up room asks for any."""

    def reroute(self, effect: Reroute) -> None:  # noqa: B027
        """Take note of closed and blocked lanes."""

    def rule_hands(self, effect: RuleHands) -> None:  # noqa: B027
        """Take note of the rules for the hands. Only a body with an executor has any."""

    def switch_site(self, effect: SwitchSite) -> None:  # noqa: B027
        """Work on another version of the site. Only a body with an executor needs to know."""

    def process_started(
        self, tell: Callable[[Event], None], link: ProcessLink = ProcessLink()
    ) -> None:
        """A new process commands the body; it has no memory of attempts."""
        self.tell = tell
        self._silent_since = None
        self._report()

    def process_died(self) -> None:
        """Nobody commands the body any more; no later process will go on with its work."""
        self.tell = lambda event: None
        self.process_stalled()

    def process_stalled(self) -> None:
        """No commands come: the body stops after its time-out, unless they come again."""
        if self._silent_since is None:
            self._silent_since = self._agenda.now
            self._if_still_silent(COMMAND_TIMEOUT_S, self._halt)

    def _if_still_silent(self, after_s: float, act: Callable[[], None]) -> None:
        since = self._silent_since
        self._agenda.after(after_s, lambda: act() if self._silent_since == since else None)

    def _halt(self) -> None:  # noqa: B027
        """The body has missed its commands."""

    def _note_end(self, start: StartTask) -> None:
        """Tell the checkers that the body no longer works on an attempt."""
        if is_charge(start):
            self._energy.charge_ended(self.robot, start.spec.stops[0].place)
        elif not is_errand(start):
            self._referee.execution_ended(self.robot, start)

    def process_resumed(self) -> None:
        """Commands come again, perhaps before the body has noticed that there were none."""
        self._silent_since = None

    def warned_of_battery(self) -> None:
        """Its process has raised `battery_low`."""
        self._energy.warned(self.robot)

    def fall(self) -> None:
        self.has_fallen = True
        self._report()

    def stand_up(self) -> None:
        self.has_fallen = False
        self._report()

    @abc.abstractmethod
    def _report(self) -> None:
        """Tell the process the state of the body."""

    def _state(self) -> RobotReport:
        """The true state, for a body without a controller."""
        reason = self.unfit_reason
        return RobotReport(
            pose=self.pose,
            battery=self.battery.reading,
            is_fit=not reason,
            unfit_reason=reason,
            has_fallen=self.has_fallen,
            lost_capabilities=tuple(sorted(set(self.lost_capabilities))),
        )


def is_charge(start: StartTask) -> bool:
    return start.spec.kind == CHARGE


def is_errand(start: StartTask) -> bool:
    """Whether it is a walk out of a zone, home or ahead, which concerns no other robot."""
    return start.task_id.startswith((way_out_of(''), WAY_HOME, WAY_AHEAD, SET_DOWN))
