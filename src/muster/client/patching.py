# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sends requests, and changes a task of a team whose leader or server is of release 0.2.0.

That release refuses a `Patch` without recording it. The task is then read, and replaced as a whole
under the same id, so two changes at the same moment can lose one until the upgrade is complete.
"""

from __future__ import annotations

from collections.abc import Sequence

from muster.client.errors import InvalidRequestError, NotFoundError
from muster.client.transport import OnAnswer, Transport
from muster.core import refusals
from muster.core.patches import patched
from muster.core.types import Amend, Patch, Request, Response

_UNKNOWN_TO_LEADER = 'parameters._muster: Object contains unknown field `patch`'
_UNKNOWN_TO_SERVER = "Invalid value 'patch'"
NO_CONDITIONS = (
    'a change cannot depend on a revision until the leader and the server run release 0.3 or '
    'later: upgrade them'
)


async def send_all(
    team: Transport, requests: Sequence[Request], on_answer: OnAnswer, timeout: float
) -> list[Response | None]:
    """As `Transport.request_all`."""

    def tell(response: Response) -> None:
        if not response.reason.startswith(_UNKNOWN_TO_LEADER):
            on_answer(response)

    try:
        answers = await team.request_all(requests, tell, timeout)
    except InvalidRequestError as error:
        if len(requests) > 1 or _UNKNOWN_TO_SERVER not in str(error):
            raise
        answers = [
            Response(
                requests[0].request_id,
                False,
                reason=_UNKNOWN_TO_LEADER,
                code=refusals.NEEDS_UPGRADE,
            )
        ]
    for index, (request, answer) in enumerate(zip(requests, answers, strict=True)):
        if isinstance(request, Patch) and answer and answer.reason.startswith(_UNKNOWN_TO_LEADER):
            answers[index] = answer = await _replace(team, request, timeout)
            if answer is not None:
                on_answer(answer)
    return answers


async def _replace(team: Transport, patch: Patch, timeout: float) -> Response | None:
    if patch.if_match:
        return Response(patch.request_id, False, reason=NO_CONDITIONS, code=refusals.NEEDS_UPGRADE)
    try:
        task = await team.task(patch.task_id, 0.0)
    except NotFoundError as error:
        return Response(patch.request_id, False, reason=str(error), code=refusals.NOT_FOUND)
    spec = patched(task.amended or task.spec, patch.spec, patch.fields, patch.keeps_labels)
    amend = Amend(patch.request_id, task.id, spec)
    (answer,) = await team.request_all([amend], lambda response: None, timeout)
    # A late refusal of the patch says nothing about its replacement.
    return None if answer and answer.reason.startswith(_UNKNOWN_TO_LEADER) else answer
