# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster dashboard`: the operators' web page."""

from __future__ import annotations

import os
from pathlib import Path

import click

from muster.cli.terminal.output import json_option
from muster.runtime.files.path_option import UserPath

FILE = UserPath(exists=True, dir_okay=False, path_type=Path)


@click.command()
@click.option(
    '--port',
    type=click.IntRange(0, 65535),
    help='The port to listen on. The default is 6878, or a free port if that is taken.',
)
@click.option(
    '--host',
    default='127.0.0.1',
    show_default=True,
    help='The address to listen on. One that other computers reach, such as 0.0.0.0, needs '
    '--certificate or --public-url.',
)
@click.option(
    '--team',
    'team_file',
    default='',
    metavar='TEAM',
    help='Team file, or the name of one in config/teams. It supplies the map and the '
    "members' addresses if the team was not started on this computer.",
)
@click.option(
    '--certificate', type=FILE, help='Serve over TLS with this certificate, in PEM format.'
)
@click.option(
    '--private-key',
    type=FILE,
    help="The certificate's private key, in PEM format and without a password.",
)
@click.option(
    '--public-url',
    default='',
    metavar='URL',
    help='The address at which a reverse proxy shows the page, such as https://ops.example/robots/.',
)
@json_option
def dashboard(
    port: int | None,
    host: str,
    team_file: str,
    certificate: Path | None,
    private_key: Path | None,
    public_url: str,
    as_json: bool,
) -> None:
    """Serve the web dashboard and the HTTP API of a running team.

    The server can run on any robot or on a laptop, and can start before or after the robots.
    Several servers may run at once. Only this computer can connect, unless you pass --host. Anyone
    who opens the printed link can control the team; others need a token from `muster operators
    add`.
    """
    import asyncio

    from muster.dashboard.server.certificate import Certificate
    from muster.dashboard.server.port import free_port
    from muster.dashboard.server.service import serve

    if (certificate is None) is not (private_key is None):
        raise click.UsageError('--certificate and --private-key go together')
    if team_file:
        os.environ['MUSTER_TEAM'] = team_file
    tls = Certificate(certificate, private_key) if certificate and private_key else None
    at = free_port(host) if port is None else port
    asyncio.run(serve(host, at, team_file, tls, as_json=as_json, public_url=public_url))
