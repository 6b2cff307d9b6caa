# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team that somebody has configured, instead of one drawn from a seed. What it is asked for, and
what befalls it, is for the caller to say."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.ledger.ledger import Ledger
from muster.core.raft.timing import Timing
from muster.core.types import Pose2D, RobotId, RobotProfile
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.body import Body
from muster.simulation.bodies.terrain import Doorway, Terrain
from muster.simulation.clock import draw_clock
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.run import TeamRun


@dataclass(frozen=True)
class GivenTeam:
    """Whom it is made of, and where they begin."""

    configs: Mapping[RobotId, CoordinatorConfig]
    groups: tuple[UpperGroup, ...]
    """Above the squads."""
    starts: Mapping[RobotId, Pose2D]
    batteries: Mapping[RobotId, float] = field(default_factory=dict)
    """[0..1] charge at the start; full unless given."""
    doors: tuple[Doorway, ...] = ()
    takes_up_room: bool = False
    """Whether bodies do so even on a site without aisles."""


class GivenTeamRun(TeamRun):
    """Its run; the seed draws clocks, latencies, and the spread of durations.

    It ends at `seconds`, which the caller may move, or as soon as `is_over` says so.
    """

    def __init__(self, team: GivenTeam, seed: int, seconds: float) -> None:
        self._team = team
        self.terrain = Terrain(team.doors)
        self.is_over: Callable[[], bool] = lambda: False
        first = next(iter(team.configs.values()))
        super().__init__(
            seed,
            len(team.configs),
            seconds,
            faults=(),
            squads=len({one.squad for one in first.founders.values()}),
            has_operators=False,
            has_zones=bool(first.zones),
        )

    @property
    def node_time(self) -> float:
        """[s] the team's time."""
        return self.operators.team_now

    @property
    def leader(self) -> RobotId:
        """Of the whole team; empty when nobody leads."""
        up = (one for one in self.robots.values() if one.takes_part)
        return next((one.name for one in up if one.host is not None and one.host.leads_team), '')

    @property
    def ledger(self) -> Ledger:
        """The newest of the whole team."""
        return self._newest()

    def note(self, text: str) -> None:
        """Add a line to the trace."""
        self._tell(text)

    def _play(self) -> None:
        while self.agenda.now < self.seconds and not self.is_over():
            self.agenda.run(min(self.agenda.now + 1.0, self.seconds))
        if self.leader:  # without one, the robots that are up may all be behind
            self.referee.check_at_end(self._newest(), may_be_open=True)

    def _choose_founders(self, robots: int) -> Mapping[RobotId, RobotProfile]:
        return next(iter(self._team.configs.values())).founders

    def _build(self, names: tuple[RobotId, ...], timing: Timing) -> None:
        rng = self._stream('team')
        self.groups = self._team.groups
        first = self._team.configs[names[0]]
        self._watch_traffic(first.skills)
        if first.spots is not None and (first.aisles or self._team.takes_up_room):
            self._watch_crowd(first.aisles, first.spots)
        energy = EnergyReferee(self.agenda, first.roadmap, first.motion, first.skills, first.docks)
        for name in names:
            config = replace(self._team.configs[name], archive_s=0.0)  # there is no archive here
            motion = energy.own[name] = config.own_motion
            body = Body(
                name,
                self._team.starts[name],
                config.roadmap,
                self.agenda,
                self._stream(f'body {name}'),
                self.referee,
                energy,
                Battery(
                    self.agenda,
                    motion.battery_j,
                    self._team.batteries.get(name, 1.0),
                    motion.idle_w,
                ),
                is_lifelike=True,
            )
            body.heed(config.zones, self.traffic, self.terrain)
            # Wall clocks are set, as on one computer: a jump of the team's time after a restart
            # would count as missed deadlines.
            clock = replace(draw_clock(rng, config.membership.clock_drift), skew_s=0.0)
            self._add(config, clock, body)
