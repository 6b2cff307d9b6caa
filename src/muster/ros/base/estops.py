# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the emergency stops of robots and of vehicles have in common."""

from __future__ import annotations

from collections.abc import Callable

from muster_msgs.msg import EstopRequest

from muster.core.ledger.history import Archive
from muster.core.stops.keeper import STALE_SIGNATURE
from muster.core.types import RequestId, RobotId
from muster.ros.base.event_log import EventLog
from muster.runtime.access.signers import Role, Verifier
from muster.runtime.access.signing_key import release_content
from muster.runtime.brake import stop_records

REMEMBERED = 256
"""Requests whose repetitions are recognised."""
ID_LENGTH = 256
"""Characters of a request id that are remembered and recorded."""
BRAKING_S = 1.6
"""[s] that a body has to come to rest. Clients wait 2 s for an answer."""


def release_refusal(
    verifier: Verifier | None, robot: RobotId, challenge: str, request: EstopRequest
) -> str:
    """Why a signed release does not count, or nothing."""
    if verifier is None:
        return ''
    if request.challenge != challenge:
        return STALE_SIGNATURE
    content = release_content(robot, challenge, request.request_id)
    return verifier.refusal(request.request_id, Role.OPERATOR, content, bytes(request.signature))


def record_estop(
    event_log: EventLog,
    archive: Callable[[Archive], None],
    robot: RobotId,
    request_id: RequestId,
    is_release: bool,
    is_verified: bool,
) -> None:
    """Archive a stop or a release, and tell its event."""
    records, report = stop_records(
        robot, request_id, event_log.team_now(), is_release, is_verified
    )
    archive(records)
    event_log.tell(report)
