# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries out the remedy of an alert, for the client and the HTTP API alike."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

import msgspec

from muster.client.errors import FailedError, InvalidRequestError
from muster.client.transport import Transport
from muster.core.operations.table import OPERATIONS
from muster.core.remedies import Remedy
from muster.core.types import Request, RequestId, Response

OF_BODY = ('get_up', 'locate', 'confirm_pose', 'lift_limits', 'release_estop')
"""The operations that go straight to a robot, and need no leader."""


async def apply_remedy(
    team: Transport,
    remedy: Remedy,
    request_id: RequestId,
    by: str,
    ask: Callable[[Request], Awaitable[Response]],
) -> Response:
    """Do what a remedy names. `ask` sends a request of the table of operations to the leader."""
    if remedy.operation in OF_BODY:
        return Response(request_id, True, reason=await _operate_body(team, remedy, by))
    if remedy.operation not in OPERATIONS:
        known = ', '.join((*OPERATIONS, *OF_BODY))
        raise InvalidRequestError(f'operation: {remedy.operation[:64]!r} is none of {known}')
    operation, arguments = OPERATIONS[remedy.operation], dict[str, object](remedy.arguments)
    try:
        for field in msgspec.structs.fields(operation.request):
            if field.type is int and isinstance(text := arguments.get(field.name), str):
                arguments[field.name] = int(text)  # A remedy carries numbers as text.
        request = operation.build(request_id, **arguments)
    except ValueError as error:
        raise InvalidRequestError(str(error)) from None
    return await ask(request)


async def _operate_body(team: Transport, remedy: Remedy, by: str) -> str:
    name, given = remedy.operation, remedy.arguments
    needed = ('robot', 'where') if name == 'locate' else ('robot',)
    if given.keys() != {*needed} or not all(x and isinstance(x, str) for x in given.values()):
        raise InvalidRequestError(f'arguments: {name} takes {" and ".join(needed)}, as text')
    robot = str(given['robot'])
    if name == 'get_up':
        return await team.get_up(robot, by)
    if name == 'lift_limits':
        return await team.lift_limits(robot, by)
    if name == 'confirm_pose':
        return await team.locate(robot, None, None, by)
    if name == 'locate':
        from muster.client.models import LocationModel, parse

        location = parse(LocationModel, {'where': given['where']})
        return await team.locate(robot, location.stop, location.yaw, by)
    report = await team.estop([robot], False, by)
    if report.silent or report.refused:
        raise FailedError('; '.join(report.troubles))
    return f'{robot} is released'
