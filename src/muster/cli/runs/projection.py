# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster replay` does: a recording is played where a team would be looked for."""

from __future__ import annotations

import contextlib
import os
import sys
import tempfile
from dataclasses import dataclass
from itertools import chain
from pathlib import Path

from muster.cli.terminal.output import echo, print_json
from muster.client.exits import FailedError
from muster.client.ros.live_runs import LiveRuns, given_domain, run_folder
from muster.client.ros.ros_session import RosSession
from muster.client.ros.team_link import FIND_S
from muster.core.types import ConfigurationError
from muster.dashboard.recording.floor_plan import kept_plan
from muster.dashboard.recording.folder import said_in
from muster.dashboard.recording.player import Player
from muster.dashboard.server.address import plain_address, shown_address
from muster.dashboard.server.port import free_port
from muster.ros.base.names import TEAM_STATUS
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import dashboard_spec
from muster.runtime.processes.stop_signals import StopSignals
from muster.runtime.processes.supervisor import GivenUp, Supervisor

TURN_S = 0.02
"""[s] by which a message may be late."""
PAGE_S = 20.0
"""[s] that the page is given to start before the recording begins without it."""


@dataclass(frozen=True)
class Projection:
    """What shall be played."""

    recording: Path
    speed: float
    skipped_s: float
    has_dashboard: bool
    as_json: bool
    """Where it is to be found is printed for a program."""


def project(order: Projection) -> None:
    """Play a recording to its end, or until a signal comes; the page stays until then.

    Raises
    ------
    ConfigurationError
        if there is no recording, or a team at work in the domain that was chosen.
    FailedError
        if the page ends.
    """
    said = said_in(order.recording)
    first = next(said, None)
    if first is None:
        raise ConfigurationError(f'{order.recording}: nothing was recorded')
    plan = kept_plan(order.recording)
    name = read_team(plan)[0].team if plan is not None else order.recording.stem
    is_chosen = given_domain(os.environ) is not None
    with contextlib.ExitStack() as stack:
        stop = stack.enter_context(StopSignals())
        live = stack.enter_context(
            LiveRuns(run_folder()).claim(
                name, order.recording.resolve(), 'LOCALHOST', os.environ, plan
            )
        )
        session = stack.enter_context(RosSession('muster_replay', live.environment))
        if is_chosen:
            _refuse_company(session, live.domain_id)
        player = Player(
            session.node, chain([first], said), speed=order.speed, skipped_s=order.skipped_s
        )
        player.play()
        where = f'ROS_DOMAIN_ID={live.domain_id}'
        page: Supervisor | None = None
        address = ''
        if order.has_dashboard:
            port = free_port()
            address = plain_address(port)
            where = f'{shown_address(port, sys.stderr)}   {where}'
            logs = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            page = stack.enter_context(
                Supervisor([dashboard_spec(plan, port, live.environment)], logs)
            )
            page.start()
        if page is not None:
            session.spin_until(lambda: stop.is_set or player.listeners > 0, PAGE_S)
            player.restart_clock()
        if order.as_json:
            print_json({'domain_id': live.domain_id, 'dashboard': address})
        echo(f'Playing {order.recording}: {where}   Ctrl-C ends it', err=True)
        _play(session, player, page, stop)


def _play(session: RosSession, player: Player, page: Supervisor | None, stop: StopSignals) -> None:
    while not stop.is_set and not player.is_over:
        player.play()
        session.spin(TURN_S)
        _check(page)
    echo(f'{player.published} messages were published', err=True)
    if page is not None and not stop.is_set:
        echo('The recording has ended; the page stays until Ctrl-C', err=True)
        while not stop.is_set:
            session.spin(0.2)
            _check(page)


def _check(page: Supervisor | None) -> None:
    for change in page.poll() if page is not None else ():
        if isinstance(change, GivenUp):
            raise FailedError(f'the page has ended: {change.reason}\n{change.log_tail}')


def _refuse_company(session: RosSession, domain: int) -> None:
    """Nobody shall take a recording for the team that is at work."""
    if session.spin_until(lambda: session.node.count_publishers(TEAM_STATUS) > 0, FIND_S):
        raise ConfigurationError(
            f'ROS_DOMAIN_ID is {domain}, where a team is at work: unset it to have a free one'
        )
