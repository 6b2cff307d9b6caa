# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster dashboard`: the operators' web page."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.terminal.output import json_option

FILE = click.Path(exists=True, dir_okay=False, path_type=Path)


@click.command()
@click.option(
    '--port',
    type=click.IntRange(0, 65535),
    help='6878, or any that is free when that is taken, if not given.',
)
@click.option(
    '--host',
    default='127.0.0.1',
    show_default=True,
    help='The address to listen on; 0.0.0.0 shows the team to the whole network.',
)
@click.option(
    '--team',
    'team_file',
    default='',
    metavar='TEAM',
    help='Team file, or the name of one in config/teams, for the map of a team that was not '
    'started here.',
)
@click.option('--certificate', type=FILE, help='Serve over TLS with this one; PEM.')
@click.option('--private-key', type=FILE, help='Of the certificate; PEM, without a password.')
@json_option
def dashboard(
    port: int | None,
    host: str,
    team_file: str,
    certificate: Path | None,
    private_key: Path | None,
    as_json: bool,
) -> None:
    """Serve a web page that shows a running team, and steers it; and the HTTP API.

    It may run on any robot or on a laptop, before the team does or after, and any number of times:
    the team knows nothing of it. Only this computer can open the page unless --host says
    otherwise. Whoever opens the address that is printed may steer the team; others need a token
    from `muster operators add`.
    """
    import asyncio

    from muster.dashboard.server.certificate import Certificate
    from muster.dashboard.server.port import free_port
    from muster.dashboard.server.service import serve

    if (certificate is None) is not (private_key is None):
        raise click.UsageError('--certificate and --private-key go together')
    tls = Certificate(certificate, private_key) if certificate and private_key else None
    at = free_port(host) if port is None else port
    asyncio.run(serve(host, at, team_file, tls, as_json=as_json))
