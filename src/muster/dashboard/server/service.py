# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The web server with its port, beside whoever follows the team."""

from __future__ import annotations

import asyncio
import contextlib
import gc
import os
import signal
import sys
from pathlib import Path

from aiohttp import web

from muster.api.server import add_api
from muster.api.tokens import Tokens
from muster.api.webhooks import serve_webhooks
from muster.client.identity import account
from muster.client.ros.live_runs import LiveRuns, run_folder
from muster.core.types import ConfigurationError
from muster.dashboard.output import echo, print_json
from muster.dashboard.server.address import is_loopback, shown_address
from muster.dashboard.server.certificate import Certificate
from muster.dashboard.server.follower import Follower
from muster.dashboard.server.own_folder import (
    DEEDS,
    OPERATORS,
    REFUSALS,
    SIGNED_OUT,
    WEBHOOKS,
    own_folder,
)
from muster.dashboard.web.access import Access
from muster.dashboard.web.audience import Audience
from muster.dashboard.web.blame import LOGGER
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.floor import Floor, shipped_floor
from muster.dashboard.web.help_desk import add_help
from muster.dashboard.web.history import add_history
from muster.dashboard.web.patience import IDLE_S, Patience, make_room
from muster.dashboard.web.results import add_results
from muster.dashboard.web.server import application
from muster.dashboard.web.site_desk import add_site
from muster.runtime.access.house_key import house_key
from muster.runtime.access.operators import OperatorsFile
from muster.runtime.access.webhooks import WebhooksFile
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.addresses import CHECK_S, AddressWatch
from muster.runtime.processes.dds_profile import address_watch

SWITCH_S = 0.0005
"""[s] for which a busy thread keeps the others waiting. A stop waits so long at each of its many
system calls, and Python's default is ten times as much."""


async def serve(
    host: str,
    port: int,
    team_file: str,
    certificate: Certificate | None,
    *,
    as_json: bool,
    public_url: str = '',
) -> None:
    """Serve the page until SIGTERM or Ctrl-C. Exits with 75 if its address in the team changes.

    Raises
    ------
    ConfigurationError
        if the port cannot be had or would serve other computers without TLS, or the team file,
        the certificate or the file of operators is wrong.
    """
    if not (is_loopback(host) or certificate or public_url):
        raise ConfigurationError(
            f'--host {host} lets other computers connect, and their tokens would cross the '
            'network in clear text: give --certificate and --private-key, or --public-url if a '
            'proxy provides TLS'
        )
    given = Floor(*read_team(find_config(team_file, 'teams'))) if team_file else None
    context = certificate.context() if certificate else None
    task = asyncio.current_task()
    assert task is not None
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, task.cancel)
    address = address_watch(os.environ)
    sys.setswitchinterval(SWITCH_S)
    audience = Audience()
    folder = own_folder()
    follower = Follower(
        audience, lambda team: given or _floor_here(team) or shipped_floor(team), folder=folder
    )
    operators = OperatorsFile(folder / OPERATORS)
    operators.all()
    webhooks = WebhooksFile(folder / WEBHOOKS)
    webhooks.all()
    key = house_key(folder)
    access = Access(
        operators, key, account(), host, public_url=public_url, ended=folder / SIGNED_OUT
    )
    deeds = _deeds(folder)
    tokens = Tokens(operators, key, account())
    app = application(audience, follower, access, deeds, tokens)
    add_api(app, follower.transport, tokens)
    add_history(app, follower.transport)
    add_site(app, follower.transport, deeds)
    add_help(app, follower.transport)
    add_results(app, follower.transport)
    patience = Patience()
    patience.attend(app)
    make_room()
    runner = web.AppRunner(
        app, shutdown_timeout=1.0, access_log=None, keepalive_timeout=IDLE_S, logger=LOGGER
    )
    await runner.setup()
    gc.freeze()  # A full collection holds up every thread, and large requests bring many about.
    try:
        site = web.TCPSite(runner, host, port, ssl_context=context)
        try:
            await site.start()
        except OSError as error:
            raise ConfigurationError(
                f'{host}:{port} cannot be listened on ({error.strerror}); choose another --port, '
                'or --host'
            ) from error
        bound = runner.addresses[0][1]
        where = shown_address(bound, sys.stdout, host, is_secure=context is not None)
        if as_json:
            print_json({'address': where})
        else:
            echo(f'The team is on {where}   Ctrl-C ends the page, not the team')
        assert runner.server is not None
        watching = asyncio.create_task(patience.watch(runner.server))
        posting = asyncio.create_task(serve_webhooks(follower.transport, webhooks))
        moved = asyncio.create_task(_end_on_change(address, task))
        with contextlib.suppress(asyncio.CancelledError):
            await follower.follow()
        has_moved = not moved.cancel() and moved.result()
        watching.cancel()
        posting.cancel()
        await asyncio.gather(posting, return_exceptions=True)
    finally:
        await runner.cleanup()
    if has_moved:
        raise SystemExit(os.EX_TEMPFAIL)


async def _end_on_change(address: AddressWatch, task: asyncio.Task[object]) -> bool:
    while address.is_named:
        await asyncio.sleep(CHECK_S)
        if change := address.change():
            echo(change, err=True)
            return task.cancel()
    return False


def _deeds(folder: Path) -> Deeds:
    if os.access(folder, os.W_OK):
        return Deeds(folder / DEEDS, folder / REFUSALS)
    echo(f'What is done from the page is not noted: {folder} cannot be written', err=True)
    return Deeds(None, None)


def _floor_here(team: str) -> Floor | None:
    """The floor of a team that was started on this machine."""
    for run in LiveRuns(run_folder()).all():
        if run.team == team and run.team_file:
            return Floor(*read_team(Path(run.team_file)))
    return None
