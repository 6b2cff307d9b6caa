# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster inject`: break something in the simulator on purpose."""

from __future__ import annotations

import time
from dataclasses import fields

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.arguments.quantities import Angle, Duration
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.exits import FailedError, OutcomeUnknownError, RefusedError
from muster.core.types import ConfigurationError
from muster.runtime.faults.failures import (
    FAILURES,
    KINDS,
    SENSORS,
    Failure,
    FailureKind,
    Lasts,
    offences,
)

OPTIONS = {
    'duration_s': '--duration',
    'joints': '--joint',
    'companions': '--with',
    'period_s': '--period',
}
"""Fields of a failure whose option has another name."""


def failure_list() -> str:
    """What can be broken, a line each."""
    width = max(map(len, FAILURES))
    return '\n'.join(f'{kind.name:{width}}  {_described(kind)}' for kind in KINDS)


def _described(kind: FailureKind) -> str:
    parts = [kind.what]
    if kind.severity is not None:
        severity = kind.severity
        usual = f'{severity.usual:g} {severity.unit}'.rstrip()
        parts.append(f'--severity: {severity.what}, default {usual}')
    if kind.lasts is Lasts.AS_TOLD:
        parts.append('needs --duration')
    own = [option_of(field.name) for field in fields(Failure) if field.name in kind.takes]
    if own:
        parts.append(f'takes {", ".join(own)}')
    return '; '.join(parts)


def option_of(field: str) -> str:
    """The option for a field of a failure."""
    return OPTIONS.get(field, f'--{field}')


def _show_list(context: click.Context, parameter: click.Parameter, is_wanted: bool) -> None:
    if is_wanted and not context.resilient_parsing:
        echo(failure_list())
        context.exit()


def _read_center(
    context: click.Context, parameter: click.Parameter, text: str
) -> str | tuple[float, ...]:
    try:
        return tuple(map(float, text.split(','))) if ',' in text else text
    except ValueError:
        raise click.BadParameter(f'is {text!r}, but must be a place, or X,Y in metres') from None


@click.command()
@click.argument('robot')
@click.argument('failure', type=click.Choice(tuple(FAILURES)), metavar='FAILURE')
@click.option(
    '--list',
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_show_list,
    help='List the failures and their severities, and inject nothing.',
)
@click.option(
    '--severity',
    type=float,
    default=0.0,
    help='Strength of the failure; --list gives its unit and default.',
)
@click.option(
    '--direction',
    type=Angle(),
    default=0.0,
    help='Direction in the map frame, in radians or with a unit, such as 90deg.',
)
@click.option(
    '--duration',
    type=Duration(),
    default=0.0,
    metavar='SECONDS',
    help='How long the failure lasts. By default it lasts until you inject `mend`.',
)
@click.option(
    '--with',
    'companions',
    multiple=True,
    metavar='ROBOT',
    help='Another robot on the same side of the partition; repeatable.',
)
@click.option(
    '--joint',
    'joints',
    multiple=True,
    help='A joint that the failure affects; repeatable. The default depends on the failure.',
)
@click.option(
    '--sensor', type=click.Choice(SENSORS), help=f'The sensor that fails; {SENSORS[0]} by default.'
)
@click.option(
    '--lane',
    nargs=2,
    metavar='A B',
    help='The lane that is affected, given by the places at its ends.',
)
@click.option(
    '--center',
    default='',
    callback=_read_center,
    metavar='PLACE|X,Y',
    help="The center of a dead spot. Coordinates are on the robot's level.",
)
@click.option(
    '--period',
    type=Duration(),
    default=0.0,
    metavar='SECONDS',
    help='The time from one roaming gap to the next.',
)
@timeout_option('How long to wait for the failure to take effect.')
@json_option
def inject(
    robot: str,
    failure: str,
    severity: float,
    direction: float,
    duration: float,
    companions: tuple[str, ...],
    joints: tuple[str, ...],
    sensor: str | None,
    lane: tuple[str, str] | None,
    center: str | tuple[float, ...],
    period: float,
    timeout: float,
    as_json: bool,
) -> None:
    """Inject a failure into a simulated robot.

    `muster inject --list` lists the failures. The exit status is 1 if the failure did not take
    effect.

    \b
    Examples:
      muster inject g1_2 push --severity 30 --direction 1.57
      muster inject g1_3 torque_loss --severity 0.7 --duration 10
      muster inject g1_2 sensor_dropout --sensor odometry --duration 5
      muster inject g1_1 process_kill
      muster inject g1_1 partition --with g1_2 --duration 20
      muster inject g1_1 dead_spot --center 2,0 --severity 1.5
      muster inject g1_2 roaming --severity 3 --period 60
    """
    wanted = Failure(
        robot,
        failure,
        severity,
        direction,
        duration,
        joints,
        companions,
        sensor or '',
        lane or (),
        center=center,
        period_s=period,
    )
    wrong = [f'{option_of(field)} {why}' for field, why in offences(wanted)]
    if wrong:
        raise ConfigurationError('\n'.join(wrong))
    _inject(wanted, timeout, as_json)


def _inject(wanted: Failure, timeout: float, as_json: bool) -> None:
    from muster.client.ros.injector import Bite
    from muster.client.ros.team_link import TeamLink, team_environment

    answers: list[Bite] = []
    with TeamLink(team_environment()) as link:
        link.find_simulator().inject(wanted, answers.append)
        started = time.monotonic()
        if not link.session.spin_until(lambda: bool(answers), timeout):
            raise OutcomeUnknownError(
                f'the simulator did not answer within {time.monotonic() - started:.0f} s: '
                f'{wanted.failure} may have been done to {wanted.robot}; see `muster status`'
            )
    bite = answers[0]
    if as_json:
        print_json(bite)
    elif bite.accepted and bite.has_bitten:
        echo(f'{wanted.failure} took effect on {wanted.robot}: {bite.detail}')
    if not bite.accepted:
        raise RefusedError(f'refused: {bite.detail}')
    if not bite.has_bitten:
        raise FailedError(f'{wanted.failure} had no effect on {wanted.robot}: {bite.detail}')
