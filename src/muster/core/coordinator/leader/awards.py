# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the plan of an auction into awards and schedules for the ledger."""

from __future__ import annotations

from collections.abc import Sequence

from muster.core.allocation.account import Account, encode_account, offers_of, sentence
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.search import Plan
from muster.core.coordinator.leader.delegation import Closing
from muster.core.ledger.commands import Award
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId


def awards_of(closing: Closing, plan: Plan, ledger: Ledger, term: int) -> tuple[Award, ...]:
    """Leaves out the tasks that have changed while the plan was made."""
    auction, stated, robots = closing.auction, closing.stated, closing.robots
    crews = stated.crews(plan)
    outlooks = {model.robot: model.outlook for model in robots}
    awards = []
    for offered in closing.tasks:
        task_id, task = offered.id, ledger.tasks.get(offered.id)
        crew = crews.get(task_id, ())
        if (
            task is None
            or task is not offered
            or len(set(crew)) != max(1, task.spec.robots_needed)
        ):
            continue
        offers = offers_of(auction.bids_on(task_id), crew)
        others = [one.robot for one in offers if one.robot not in crew]
        robot = crew[0]
        held = ledger.count_held(robot)
        mine = next((one.cost for one in offers if one.robot == robot), 0.0)
        account = Account(
            'auction',
            auction.number,
            term,
            offers,
            auction.objections(task_id),
            auction.silent,
        )
        awards.append(
            Award(
                task_id,
                task.attempt + 1,
                robot,
                round(mine, 2),
                sentence(robot, offers, outlooks[robot].free_in_s, held),
                encode_account(account),
                crew if len(crew) > 1 else (),
                others[0] if _has_backup(task) and others else '',
            )
        )
    return tuple(awards)


def _has_backup(task: Task) -> bool:
    """Several robots that also set out with those of other tasks are found by auction alone."""
    return task.spec.is_critical and (task.spec.robots_needed <= 1 or not task.group)


def paths_of(
    stated: Formulation, plan: Plan, awards: Sequence[Award]
) -> dict[RobotId, tuple[TaskId, ...]]:
    """The new order of each robot's tasks, where it changes.

    To place a task, a plan may have moved others that robots have already. An auction does not:
    what changes hands is for trades. Such a task keeps its robot, and comes last there.
    """
    won = {(robot, one.task_id) for one in awards for robot in one.crew or (one.robot,)}
    paths = {}
    for robot, route, before in zip(stated.robots, plan.routes, stated.routes, strict=True):
        if route == before:
            continue
        held = set(before)
        path = [slot for slot in route if slot in held or (robot, stated.slots[slot][0]) in won]
        path += sorted(held.difference(path), key=before.index)
        if tuple(path) != before:
            paths[robot] = stated.names(path)
    return paths
