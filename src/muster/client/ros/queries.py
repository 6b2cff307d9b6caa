# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The jobs that use ROS topics and services of their own."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence

from muster.client.errors import (
    NoTeamError,
    NotFoundError,
)
from muster.client.ros.brakes import Pull
from muster.client.ros.inquiry import Inquiry
from muster.client.ros.team_link import FIND_S, LATCHED_S, Job, TeamLink, until
from muster.client.transport import ANSWER_S, StopReport
from muster.core.coordinator.status.explanation import Explanation
from muster.core.types import RobotId, TaskId
from muster.extensions.rollout.rules.status import Models
from muster.ros.base.conversions import explanation_from_msg
from muster.ros.base.same_names import text_to_msg

BRAKE_S = 2.0
"""[s] after which a robot that has not answered a stop is reported as silent."""
STAND_S = 8.0
"""[s] that a stop waits in all if every robot has answered, and some still brake. They do so by
their own clock, which is slow in an overloaded simulator. A client over HTTP waits 12 s."""


def models(link: TeamLink) -> Job[Models]:
    """Empty for a team without ladders."""
    observer = link.observer
    since = observer.follow_models()
    yield from link.found()
    yield from until(lambda: link.has_heard_all, link.statuses_due_s)
    alive = {name for name, one in observer.current_members.items() if one.is_alive}
    # A robot's publisher of models may be discovered after its others. All have one if they learn.
    since = time.monotonic() if observer.models.learning else since
    left_s = since + 2 * LATCHED_S - time.monotonic()
    yield from until(lambda: observer.told_models.keys() >= alive, left_s)
    yield from until(lambda: observer.has_all_models, 2 * LATCHED_S)
    return observer.models


def explain(link: TeamLink, task_id: TaskId) -> Job[Explanation]:
    """The best explanation that any robot gives; nobody need lead."""
    inquiry = Inquiry(link.session.node, text_to_msg(task_id))
    try:
        yield from until(inquiry.is_over, ANSWER_S)
    finally:
        inquiry.close()
    answer = inquiry.answer
    if answer is None:
        raise NoTeamError(f'no robot has explained {task_id} within {ANSWER_S:g} s')
    if not answer.found:
        raise NotFoundError(f'{answer.answered_by} knows no task {task_id!r}')
    return explanation_from_msg(answer.explanation)


def estop(link: TeamLink, robots: Sequence[RobotId], is_stopped: bool, by: str) -> Job[StopReport]:
    """Stop or release robots; nobody need lead."""
    brakes = link.brakes
    pull = Pull(brakes, is_pulled=is_stopped, by=by, is_for_all=not robots)
    named = [text_to_msg(robot) for robot in robots]
    began = time.monotonic()
    discovery_s = max(link.opened_at + FIND_S - began, 0.0)
    heard, gone = link.observer.robots, link.observer.departed(BRAKE_S)

    def bodies(found: Iterable[RobotId]) -> list[RobotId]:
        present = (one for one in found if one not in gone)
        return [one for one in present if one not in heard or not heard[one].is_witness]

    pull.ask(named or bodies(heard))

    def is_over() -> bool:
        brakes.look()
        pull.ask(named or bodies(brakes.robots | heard.keys()))
        return pull.is_begun and not pull.silent and not pull.awaits_commit

    link.stops_under_way += 1
    try:
        yield from until(is_over, BRAKE_S + discovery_s)
        if pull.braking and not pull.unheard:
            yield from until(is_over, began + STAND_S - time.monotonic())
    finally:
        link.stops_under_way -= 1
    if not pull.is_begun:
        raise NoTeamError('no robot was found; robots that are there may still move')
    return StopReport(
        done=tuple(sorted(pull.done.keys() - pull.still_stopped)),
        refused=dict(pull.refused),
        silent=tuple(sorted(pull.silent)),
        troubles=pull.troubles,
        without_radio=pull.without_radio,
        is_committed=pull.is_committed,
        still_stopped=pull.still_stopped,
        braking=pull.braking,
    )
