# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster estop`: stop robots where they are, and let them go on.

`muster estop --all` does not wait for a witness that is switched off.
"""

from __future__ import annotations

import os
import time
from typing import TYPE_CHECKING

import click

from muster.cli.arguments.options import account, timeout_option
from muster.cli.client.connection import given_transport, url_option, uses_ros
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.exits import NoTeamError, OutcomeUnknownError, RefusedError
from muster.client.unconfirmed import commit_text, still_stopped_advice

if TYPE_CHECKING:
    from muster.client.ros.brakes import Pull
    from muster.client.transport import StopReport

QUIET_S = 1.5
"""[s] without a new robot after which all are taken to be found, unless the roster is known."""


@click.command()
@click.argument('robots', nargs=-1, metavar='[ROBOT...]')
@click.option(
    '--all',
    'is_for_all',
    is_flag=True,
    help='All robots of the roster, and any other that is found.',
)
@click.option('--release', is_flag=True, help='Release the robots, so that they work again.')
@timeout_option('How long to look for robots, and to wait for their answers.')
@url_option
@json_option
def estop(
    robots: tuple[str, ...], is_for_all: bool, release: bool, timeout: float, as_json: bool
) -> None:
    """Stop robots where they are, at once.

    Each robot stands still, keeps hold of its load, returns its tasks and takes no new ones until
    you release it with --release. A restart does not release it. The command needs no leader.
    Stopping never needs a key, but releasing does in a team with `operators`. This is a network
    message, and does not replace the robot's wired emergency stop.

    --all --release ends only a stop of all, and lists the robots that are still stopped by name.
    A release by name frees a robot from both.

    The exit status is 4 if a robot did not answer, or was still braking. That robot may still be
    moving. Its teammates pass the stop on to it. If the command says that the stop is committed,
    the robot learns of it before it may work again. A longer --timeout keeps asking it.

    \b
    Examples:
      muster estop g1_2
      muster estop --all
      muster estop --all --release
    """
    if bool(robots) == is_for_all:
        raise click.UsageError('name the robots, or give --all')
    if not uses_ros():
        _through_transport(robots, release, timeout, as_json)
        return
    # ROS messages import numpy, whose idle worker threads would compete with the stop.
    os.environ.setdefault('OPENBLAS_NUM_THREADS', '1')
    from muster.client.ros.brakes import Brakes, Pull
    from muster.client.ros.live_runs import team_environment
    from muster.client.ros.ros_session import RosSession

    environment = team_environment()
    with RosSession('muster_estop', environment, is_urgent=True) as session:
        brakes = Brakes(session.node, environment)
        pull = Pull(brakes, is_pulled=not release, by=account(), is_for_all=is_for_all)
        found_at = time.monotonic()

        def is_over() -> bool:
            nonlocal found_at
            known = brakes.robots
            brakes.look()
            if brakes.robots != known:
                found_at = time.monotonic()
            pull.ask(robots or brakes.robots)
            if pull.silent or not pull.is_begun or pull.awaits_commit:
                return False
            return bool(robots) or pull.knows_roster or time.monotonic() - found_at > QUIET_S

        if not session.spin_until(is_over, min(QUIET_S, timeout)) and timeout > QUIET_S:
            _tell_delay(pull, timeout - QUIET_S)
            session.spin_until(is_over, timeout - QUIET_S)
        if not pull.is_begun:
            raise NoTeamError(
                f'no robot was found within {timeout:g} s; is the team running, and in this '
                f'domain? Robots that are there may still move{session.reach_hint()}'
            )
        _tell_outcome(pull, release, as_json)
        if pull.unheard and (hint := session.reach_hint()):
            echo(hint.strip(), err=True)
        _raise_troubles(pull)


def _through_transport(
    robots: tuple[str, ...], release: bool, timeout: float, as_json: bool
) -> None:
    import asyncio

    from muster.client import AsyncClient

    async def ask() -> StopReport:
        async with AsyncClient(transport=(transport := given_transport(timeout))):
            return await transport.estop(robots, not release, account())

    report = asyncio.run(ask())
    _tell_outcome(report, release, as_json)
    _raise_troubles(report)


def _raise_troubles(outcome: Pull | StopReport) -> None:
    if outcome.troubles:
        failure = OutcomeUnknownError if outcome.silent or not outcome.refused else RefusedError
        raise failure('\n'.join(outcome.troubles))


def _tell_delay(pull: Pull, left_s: float) -> None:
    """Say what is awaited: whoever wants robots to stop may have to go to their switches."""
    if not pull.is_begun:
        echo(f'No robot found yet: looking for {left_s:.0f} s more', err=True)
    if pull.braking:
        echo(f'{", ".join(pull.braking)}: acknowledged, still braking', err=True)
    if pull.unheard:
        echo(f'No answer yet from {", ".join(pull.unheard)}: still asking', err=True)
        for robot, bound in pull.without_radio.items():
            echo(
                f'{robot} may walk {bound.metres:g} m without radio: use its own emergency stop',
                err=True,
            )


def _tell_outcome(pull: Pull | StopReport, release: bool, as_json: bool) -> None:
    done = sorted({*pull.done} - {*pull.still_stopped})
    if as_json:
        print_json(
            {
                'is_released': release,
                'done': done,
                'refused': pull.refused,
                'silent': sorted(pull.silent),
                **({'is_committed': pull.is_committed} if pull.silent and not release else {}),
                **({'braking': pull.braking} if pull.braking else {}),
                **({'still_stopped': pull.still_stopped} if pull.still_stopped else {}),
                **({'without_radio': pull.without_radio} if pull.without_radio else {}),
            }
        )
    elif done:
        echo(f'{", ".join(done)}: {"released" if release else "stopped"}')
    if pull.still_stopped and not as_json:
        echo(still_stopped_advice(pull.still_stopped))
    if pull.is_committed is not None and {*pull.silent} <= {*pull.braking}:
        echo(commit_text(pull.is_committed), err=True)
