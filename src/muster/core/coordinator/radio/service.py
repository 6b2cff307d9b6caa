# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects the traffic controller with the ledger's crossings and dead spots, on the leader.

A robot's silence may mean a dead spot, or that its own radio has failed. If it carried a load, one
teammate may therefore go to fetch that after `load_wait_s`. If this teammate falls silent too, no
other follows. No teammate goes into a marked area, or to a spot from which a robot has retreated.
`muster check` prints a note if the loss of that second robot would leave the team without a
majority.

A silent robot loses its zones and docks after the ordinary wait, unless it is crossing. No other
robot enters its zone until the longer of `load_wait_s` and `work_wait_s` has passed.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from muster.core.alerts import Cause, Condition, Facts, Subject, cause_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.radio import dead_spots
from muster.core.coordinator.radio.crossings import CrossingRecords
from muster.core.floor.config import LAPSE_S
from muster.core.floor.controller import TrafficController
from muster.core.floor.coverage import marked_area_of
from muster.core.floor.messages import FloorGrant, FloorReport
from muster.core.ledger.commands import SetRadio
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task_index import LOADED
from muster.core.loads import IN_HANDS
from muster.core.progress.alerts import DEAD_SPOT, KEEPS_RESTARTING
from muster.core.remedies import Remedy
from muster.core.types import LEVEL_MARK, Instant, Pose2D, RobotId, TaskId

PROPOSAL = 'radio'
REPORTED_RESTARTS = 3
_MEND = 'improve the coverage there, or mark it as an area of `kind: no_radio`'


class RadioService:
    """Call `prepare` before each round of the controller, and `record` after it."""

    def __init__(self) -> None:
        self.records = CrossingRecords()
        self._reports: Mapping[RobotId, FloorReport] = {}
        self._last_grants: dict[RobotId, int] = {}
        """The number of the last grant that each ended process has had."""

    def watch(self, config: CoordinatorConfig, ledger: Ledger, now: float) -> None:
        """Follow the team's ledger, also as a follower, which may be the next leader."""
        self.records.watch(ledger.duty.crossings, now)
        for robot in config.ended_processes:
            if (hold := ledger.floor.get(robot)) is not None:
                self._last_grants[robot] = hold.number

    def prepare(
        self,
        config: CoordinatorConfig,
        ledger: Ledger,
        controller: TrafficController,
        reports: Mapping[RobotId, FloorReport],
        now: Instant,
    ) -> None:
        """Tell the controller what the ledger records."""
        coverage, duty, self._reports = controller.coverage, ledger.duty, reports
        coverage.radius_m = config.radio.dead_spot_m
        coverage.ended = ledger.former_members().union(config.ended_processes)
        coverage.last_grants = self._last_grants
        coverage.wait_s = max(config.radio.work_wait_s, config.radio.load_wait_s)
        coverage.is_evacuating = duty.is_evacuating
        coverage.unloaded = [
            name
            for name in coverage.suspected
            if (walker := controller.walkers.get(name)) is not None
            and now.work - walker.heard_at > config.radio.load_wait_s
            and _has_left_a_load(name, ledger)
            and not marked_area_of(walker, config.roadmap.rules.local)
        ]
        coverage.take_crossings(duty.crossings, now.work)
        coverage.ready = self.records.ready(duty.crossings, reports)
        coverage.found = {
            spot_name(one.at): (one.at, dead_spots.is_closed(one, now.node))
            for one in duty.dead_spots
        }

    def record(
        self, config: CoordinatorConfig, top: Replica, controller: TrafficController, now: Instant
    ) -> None:
        """Propose the changes that follow from the round."""
        duty, reports = top.ledger.duty, self._reports
        if top.is_under_way(PROPOSAL):
            return
        walkers = controller.walkers.values()
        heard = [x for x in walkers if x.name in reports and now.work - x.heard_at < LAPSE_S]
        crossings = self.records.open(duty.crossings, reports, config.membership, now.steady)
        if config.roadmap.rules.local.without_radio:
            voters = (one for one in top.raft.membership.voters if one != config.me)
            absent = {x for x in voters if now.steady - top.raft.answered_at(x) > LAPSE_S}
            crossings = self.records.renewed(
                crossings, reports, heard, absent - crossings.keys(), controller.coverage, now.node
            )
        spots = dead_spots.updated(duty.dead_spots, heard, now.node)
        spots = tuple(one for one in spots if not controller.coverage.is_marked(one.at))
        if (crossings, spots) != (duty.crossings, duty.dead_spots):
            top.propose(PROPOSAL, SetRadio(crossings, spots))

    def complete(self, robot: RobotId, grant: FloorGrant, top: Replica, now: float) -> FloorGrant:
        """Add whether a robot is to end its crossing, and whether it may retreat. It may once
        every later leader would know that from the ledger."""
        ledger, is_new = top.ledger, now - top.raft.elected_at < LAPSE_S
        ending, hold = self.records.ending.get(robot), ledger.floor.get(robot)
        if ending is not None and ending.life == grant.life:
            grant = replace(grant, ends_crossing=ending.since)
        if hold is not None and hold.retreat_m:
            grant = replace(grant, may_retreat=True, is_new_leader=is_new)
        return grant

    def alerts(
        self, config: CoordinatorConfig, ledger: Ledger, controller: TrafficController, now: float
    ) -> Iterator[Cause]:
        """Yield the lines about dead spots and about tasks that keep starting over."""
        for spot in ledger.duty.dead_spots:
            what = f'{spot.robot} has retreated from there'
            yield _about_spot(config, spot.at, Facts(robot=spot.robot), what, _MEND)
        for robot, at in controller.coverage.suspected.items():
            walker = controller.walkers[robot]
            is_due = now - walker.heard_at >= config.recovery.teammate.alert_s
            if is_due and not marked_area_of(walker, config.roadmap.rules.local):
                what = f'{robot} fell silent with floor to walk there, so others keep away'
                facts = Facts(Condition.SILENT, robot=robot)
                yield _about_spot(config, at, facts, what, f'if {robot} still runs, {_MEND}')
        restarts = Counter[TaskId]()
        for report in self._reports.values():
            restarts.update(report.radio.restarts if report.radio else ())
        for task_id, count in sorted(restarts.items()):
            task = ledger.tasks.get(task_id)
            if count >= REPORTED_RESTARTS and task is not None and not task.state.is_final:
                yield cause_of(
                    Subject('task', task_id),
                    f'{task_id} keeps starting over, because its robots lose their leader',
                    'improve the network, or raise `lease_s` above the longest gap',
                    Remedy(f'Cancel {task_id}', 'cancel', {'task_id': task_id}),
                    code=KEEPS_RESTARTING,
                )


def _has_left_a_load(robot: RobotId, ledger: Ledger) -> bool:
    """Return whether a robot last reported the load of an open task to be in its hands."""
    tasks = ledger.index.marked(LOADED)
    reports = (x for task in tasks for x in task.loads or () if x.robot == robot)
    return any(one.event in IN_HANDS for one in {x.name: x for x in reports}.values())


def _about_spot(
    config: CoordinatorConfig, at: Pose2D, facts: Facts, what: str, advice: str
) -> Cause:
    where = f'{_position(at)}, near {config.roadmap.name_near(at)}'
    what = f'there seems to be no radio at {where}: {what}'
    subject, robots = Subject('area', _position(at)), (facts.robot,) * bool(facts.condition)
    return cause_of(subject, what, advice, code=DEAD_SPOT, where=at, facts=facts, involved=robots)


def spot_name(at: Pose2D) -> str:
    """Return the name by which waits and obstructions refer to a dead spot."""
    return f'the dead spot at {_position(at)}'


def _position(at: Pose2D) -> str:
    return f'{round(at.x)},{round(at.y)}' + (at.level and f'{LEVEL_MARK}{at.level}')
