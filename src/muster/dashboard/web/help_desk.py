# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves the camera pictures of robots that ask for help."""

from __future__ import annotations

import time

from aiohttp import web

from muster.api.pace import Pace
from muster.client.errors import NotFoundError
from muster.client.transport import Transport
from muster.dashboard.web.access import reason_not_to_stop
from muster.dashboard.web.answers import RefusalError, TooOftenError, answer
from muster.dashboard.web.visitor import VISITOR


def add_help(app: web.Application, team: Transport) -> None:
    """Serve the routes under `/help` from the page's application."""
    desk = _HelpDesk(team)
    app.router.add_get('/help/{robot}/picture', desk.picture)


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
