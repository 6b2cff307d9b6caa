# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves the camera pictures of robots that ask for help, and passes on a driver's commands.

The server adds no ticket and repeats no command, so a robot stops when the browser falls silent.
Commands are too many to be noted here; the team's archive records who drove, and how far.
"""

from __future__ import annotations

import time

from aiohttp import web

from muster.api.pace import Pace
from muster.client.errors import NotFoundError, RefusedError
from muster.client.transport import DriveCommand, Transport
from muster.dashboard.web.access import reason_not_to_act, reason_not_to_stop
from muster.dashboard.web.answers import RefusalError, TooOftenError, answer, understood
from muster.dashboard.web.desk import body_of
from muster.dashboard.web.visitor import VISITOR


def add_help(app: web.Application, team: Transport) -> None:
    """Serve the routes under `/help` from the page's application."""
    desk = _HelpDesk(team)
    app.router.add_get('/help/{robot}/picture', desk.picture)
    app.router.add_post('/help/{robot}/drive', desk.drive)


class _HelpDesk:
    def __init__(self, team: Transport) -> None:
        self._team = team
        self._pictures = Pace(interval_s=0.05, burst=40, clock=time.monotonic)

    async def picture(self, request: web.Request) -> web.StreamResponse:
        """People may be in the picture, so strangers do not see it."""
        visitor = request[VISITOR]
        if reason_not_to_stop(visitor):
            raise RefusalError("sign in to see the robot's camera")
        if wait_s := self._pictures.wait_s((visitor.name, request.remote)):
            raise TooOftenError(wait_s)
        try:
            return answer(await self._team.help_picture(request.match_info['robot']))
        except NotFoundError as error:
            return answer({'missing': str(error)})

    async def drive(self, request: web.Request) -> web.StreamResponse:
        visitor = request[VISITOR]
        if refusal := reason_not_to_act(visitor):
            raise RefusalError(refusal)
        command = understood(await body_of(request), DriveCommand)
        try:
            state = await self._team.drive(request.match_info['robot'], command, visitor.name)
        except RefusedError as error:
            return answer({'refusal': str(error)})
        return answer(state)
