# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves the site editor and the versions of the site, and passes changes on to the team."""

from __future__ import annotations

import asyncio
import base64
import uuid
from typing import Any

import msgspec
from aiohttp import web

from muster.api import background
from muster.client.sites import DEFAULT_NAME, SiteEdit, rollback_edit
from muster.client.transport import ANSWER_S, Transport
from muster.dashboard.editor.draft import draft_of
from muster.dashboard.editor.edits import Edit
from muster.dashboard.web.access import reason_not_to_act, reason_not_to_stop
from muster.dashboard.web.answers import RefusalError, answer, understood
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.desk import body_of
from muster.dashboard.web.floor import Floor
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.visitor import VISITOR
from muster.runtime.files.limits import MAX_BYTES

_EDITED = {'places', 'areas', 'restrictions'}


class Editing(msgspec.Struct, frozen=True):
    """A world file to check, after an edit if one is given."""

    text: str
    edit: Edit | None = None
    is_base64: bool = False
    """`text` holds the bytes of a file, in any encoding."""


class Change(msgspec.Struct, frozen=True, omit_defaults=True):
    """The team is to work with a world file, or with its earlier `version`. See `SiteEdit`."""

    text: str = ''
    name: str = DEFAULT_NAME
    version: int = 0
    renames: dict[str, str] = {}
    base: int = 0
    dry_run: bool = False


def add_site(app: web.Application, team: Transport, deeds: Deeds) -> None:
    """Serve the routes under `/site` from the page's application."""
    desk = _SiteDesk(team, deeds)
    app.router.add_get('/site/versions/{version:[0-9]{1,9}}', desk.file)
    app.router.add_post('/site/change', desk.change)
    app.router.add_post('/site/edit', desk.edit)


class _SiteDesk:
    def __init__(self, team: Transport, deeds: Deeds) -> None:
        self._team = team
        self._deeds = deeds
        self._editing = asyncio.Lock()

    async def file(self, request: web.Request) -> web.StreamResponse:
        """Version 0 is the present one."""
        if reason_not_to_stop(request[VISITOR]):
            raise RefusalError('sign in to get the world file')
        return answer(await self._team.site_file(int(request.match_info['version'])))

    async def change(self, request: web.Request) -> web.StreamResponse:
        if refusal := reason_not_to_act(request[VISITOR]):
            self._deeds.note(request, None, refusal)
        wanted = await _file_body(request, Change)
        if not wanted.dry_run:
            self._deeds.note(request, msgspec.structs.replace(wanted, text=''), '')
        edit = SiteEdit(text=wanted.text, name=wanted.name, renames=wanted.renames)
        if wanted.version:
            edit = await rollback_edit(self._team, wanted.version, wanted.dry_run)
        edit = msgspec.structs.replace(edit, base=wanted.base, dry_run=wanted.dry_run)
        request_id = f'{request[VISITOR].name}/{uuid.uuid4().hex}'
        return answer(await self._team.change_site(edit, request_id, ANSWER_S))

    async def edit(self, request: web.Request) -> web.StreamResponse:
        """Change a text that the browser holds. The team is not asked, so nothing is noted."""
        wanted = await _file_body(request, Editing)
        async with self._editing:
            return answer(await asyncio.to_thread(_state_of, wanted))


async def _file_body(request: web.Request, kind: type) -> Any:
    """Only operators may send as much as a world file."""
    if refusal := reason_not_to_act(request[VISITOR]):
        raise RefusalError(refusal)
    body = await body_of(request.clone(client_max_size=MAX_BYTES))
    return await background.run(lambda: understood(body, kind))


def _state_of(wanted: Editing) -> Document:
    try:
        source = base64.b64decode(wanted.text) if wanted.is_base64 else wanted.text
    except ValueError as error:
        raise RefusalError(f'not understood: {error}', 400) from error
    draft = draft_of(source, wanted.edit)
    world = draft.world
    entries = world.model_dump(mode='json', include=_EDITED)
    return {
        'text': draft.text,
        'floor': Floor(None, world).drawn(),
        'entries': {**entries, 'stairs': [one.name for one in world.stairs]},
        'findings': draft.findings,
        'notes': draft.notes,
    }
