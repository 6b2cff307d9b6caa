# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who belongs to the group, and what each robot has: the one place to ask.

The ledger knows. A group begins with the robots of its configuration; its first leader writes them
into the ledger, and from then on the ledger alone decides, whatever the configurations say.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.features import UNHEARD_S, common
from muster.core.ledger.ledger import Ledger
from muster.core.services.vehicles.types.profile import described
from muster.core.types import RobotId, RobotProfile


class Roster(Mapping[RobotId, RobotProfile]):
    """What each robot of the group has when nothing is wrong with it, in the order of joining.

    Always as the ledger is now, also for those who keep it.
    """

    def __init__(self, config: CoordinatorConfig, ledger: Ledger) -> None:
        self._config = config
        self._founders = config.founders
        self._ledger = ledger

    def __getitem__(self, robot: RobotId) -> RobotProfile:
        return (self._ledger.members or self._founders)[robot]

    def __iter__(self) -> Iterator[RobotId]:
        return iter(self._ledger.members or self._founders)

    def __len__(self) -> int:
        return len(self._present())

    def __contains__(self, robot: object) -> bool:
        return robot in (self._ledger.members or self._founders)

    def staying(self) -> dict[RobotId, RobotProfile]:
        """Those that do not leave."""
        leaving = self._ledger.leaving
        return {robot: has for robot, has in self._present().items() if robot not in leaving}

    def workers(self) -> dict[RobotId, RobotProfile]:
        """Those that do not leave and have a body, and the vehicles that the team commands."""
        robots = {robot: has for robot, has in self.staying().items() if not has.is_witness}
        return robots | vehicle_profiles(self._config, self._ledger)

    def common_features(self, led_s: float = 0.0) -> int:
        """The ledger features of all members that have ever been heard, present or not.

        Parameters
        ----------
        led_s : [s] since the election of the leader that asks.
        """
        ledger, counted = self._ledger, self._counted(led_s)
        return ledger.enabled | common(ledger.features.get(robot, 0) for robot in counted)

    def _counted(self, led_s: float) -> Collection[RobotId]:
        """Return the members, but after a short wait only those that have ever been heard."""
        ledger, members = self._ledger, self._present()
        heard = [robot for robot in members if robot in ledger.roster]
        has_waited = led_s >= UNHEARD_S * self._config.poll_scale and 2 * len(heard) > len(members)
        return heard if has_waited else members

    def _present(self) -> Mapping[RobotId, RobotProfile]:
        return self._ledger.members or self._founders


class Workforce(Mapping[RobotId, RobotProfile]):
    """All who can be given tasks: the roster, then the vehicles that the team commands."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger) -> None:
        self._config, self._ledger, self._roster = config, ledger, Roster(config, ledger)

    def __getitem__(self, name: RobotId) -> RobotProfile:
        if name in self._config.vehicles:
            return vehicle_profiles(self._config, self._ledger)[name]
        return self._roster[name]

    def __iter__(self) -> Iterator[RobotId]:
        return iter((*self._roster, *vehicle_profiles(self._config, self._ledger)))

    def __len__(self) -> int:
        return len(self._roster) + len(vehicle_profiles(self._config, self._ledger))


def workforce(config: CoordinatorConfig, ledger: Ledger) -> Mapping[RobotId, RobotProfile]:
    """A `Workforce`, or the quicker roster of a team without vehicles."""
    return (Workforce if config.vehicles else Roster)(config, ledger)


def vehicle_needs(config: CoordinatorConfig) -> dict[str, tuple[str, ...]]:
    """The capabilities that each of the team's skills requires."""
    return {kind: tuple(skill.requires) for kind, skill in config.skills.items()}


def vehicle_profiles(config: CoordinatorConfig, ledger: Ledger) -> dict[RobotId, RobotProfile]:
    """Of the commanded vehicles: as the ledger has them, or else as the team file does."""
    profiles = {}
    for name, vehicle in config.vehicles.items():
        record = ledger.vehicles.get(name) or described(None, vehicle, None, vehicle_needs(config))
        if record.profile is not None:
            profiles[name] = record.profile
    return profiles
