# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster webhook`: the addresses to which this account's server posts the team's events."""

from __future__ import annotations

from typing import TYPE_CHECKING

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json
from muster.runtime.access.webhook_kinds import LEDGER_KINDS, NOTICE_KINDS, never_sent

if TYPE_CHECKING:
    from muster.runtime.access.webhooks import WebhooksFile


@click.group()
def webhook() -> None:
    """Have `muster dashboard` post the team's events, alerts and stops to other programs."""


@webhook.command()
@click.argument('name')
@click.argument('url')
@click.option(
    '--kind',
    'kinds',
    multiple=True,
    metavar='KIND',
    help='Post only events of this kind, such as task_done or alert_raised. May be repeated.',
)
@json_option
def add(name: str, url: str, kinds: tuple[str, ...], as_json: bool) -> None:
    """Add a webhook, and print the secret with which its receiver checks signatures.

    It is written to ~/.config/muster/webhooks.json. Copy that file to every robot that serves the
    API, so that another takes over when one fails. Running servers notice the change.
    """
    added = _file().add(name, url, kinds)
    _warn_of_kinds(name, kinds)
    if as_json:
        print_json(added)
    else:
        echo(added.secret)


@webhook.command()
@click.argument('name')
@json_option
def remove(name: str, as_json: bool) -> None:
    """Remove a webhook from this account's file."""
    _file().remove(name)
    if as_json:
        print_json({'removed': name})
    else:
        echo(f'{name} is removed here; remove it on the other servers too')


@webhook.command('list')
@json_option
def list_(as_json: bool) -> None:
    """List the webhooks in this account's file, without their secrets."""
    found = _file().all()
    for name, one in found.items():
        _warn_of_kinds(name, one.kinds)
    if as_json:
        print_json({name: {'url': one.url, 'kinds': one.kinds} for name, one in found.items()})
        return
    for name, one in found.items():
        echo(f'{name}  {one.url}  {", ".join(one.kinds) or "all events"}')
    if not found:
        echo('no webhooks')


@webhook.command('kinds')
@json_option
def kinds_(as_json: bool) -> None:
    """List the kinds of event that a webhook can get."""
    known = sorted(LEDGER_KINDS | NOTICE_KINDS)
    if as_json:
        print_json(known)
    else:
        echo('\n'.join(known))


@webhook.command()
@url_option
@json_option
def status(as_json: bool) -> None:
    """Ask the team how far each webhook has been served, by whom, and why not further."""

    with connect() as team:
        found = team.deliveries()
    if as_json:
        print_json(found)
        return
    for one in found:
        echo(f'{one.name}  up to event {one.cursor}  by {one.sender}  {one.error}'.rstrip())
    if not found:
        echo('no server has served a webhook; is `muster dashboard` running?')


def _warn_of_kinds(name: str, kinds: tuple[str, ...]) -> None:
    for sentence in never_sent(kinds):
        echo(f'warning: webhook {name}: {sentence}', err=True)


def _file() -> WebhooksFile:
    from muster.dashboard.server.own_folder import WEBHOOKS, own_folder
    from muster.runtime.access.webhooks import WebhooksFile

    return WebhooksFile(own_folder() / WEBHOOKS)
