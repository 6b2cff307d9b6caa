# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster backup`: save a running team in one file."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.terminal.output import json_option, print_json
from muster.client.errors import RefusedError
from muster.runtime.files.path_option import UserPath


@click.command()
@click.argument('file', type=UserPath(dir_okay=False, path_type=Path))
@timeout_option('How long to wait for the leader.')
@json_option
def backup(file: Path, timeout: float, as_json: bool) -> None:
    """Save the ledger, archive, sites and results of a running team.

    The team goes on working. An earlier backup at FILE is replaced only when the new one is
    complete. Team files, keys and models are not included.
    """
    from muster.cli.backup.saving import save
    from muster.cli.backup.summary import show, summary_of
    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.runtime.backup.file import may_replace, writing

    if not may_replace(file):
        raise RefusedError(f'{file} exists and is no backup: remove it, or choose another name')
    with writing(file) as saved, TeamLink(team_environment()) as link:
        link.find_team(timeout)
        ledger = link.finish(save(link, saved, timeout))
    (print_json if as_json else show)(summary_of(saved, ledger))
