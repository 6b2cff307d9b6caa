# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operations with which people answer robots: alerts and requests for help.

To drive over HTTP after `take`, post `{"vx": 0.3, "vy": 0, "wz": 0, "ticket": "..."}` to
`/robots/{robot}/drive`, again 50 ms after each answer. Every answer has the `ticket` for the next
command. A command without it stops the robot, so begin and end with one. Never repeat a command.
The status is 409 while the robot may not be driven, also for a moment after `take`.
"""

from __future__ import annotations

from muster.core import types
from muster.core.operations.row import Cli, Http, Operation, Role, Team

_ROUTE = Http(
    'POST',
    '/robots/{robot}/help',
    "Take or release a robot's request for help, or say how its task goes on.",
    'answer_help',
    'HelpModel',
)
_OPTIONS = {'help_id': ('--id', 'ID', 'Refuse if the open request has another id.')}
_HELPING = 'you are helping {robot}'


def _may_resume(request: types.AnswerHelp, team: Team) -> str:
    """A robot that is given back under a stop would walk off at the release, unattended."""
    robot, duty = request.robot, team.ledger.duty
    stops = [one for one in duty.stops.open.values() if one.holds(robot)] if duty.stops else []
    if not stops or duty.control_of(robot) is None:
        return ''
    whom = robot if any(one.is_by_name for one in stops) else '--all'
    return (
        f'{robot} is under an emergency stop, so it cannot resume; release that first with '
        f'`muster estop {whom} --release`'
    )


def _answer(action: types.HelpAction, said: str, text: str, words: str = '') -> Operation:
    return Operation(
        f'help_{action}',
        types.AnswerHelp,
        Role.OPERATOR,
        fixed={'action': action},
        check=_may_resume if action in ('retry', 'skip') else None,
        command='AnswerHelp',
        http=_ROUTE,
        cli=Cli(f'assist {words or action}', said, text, options=_OPTIONS),
    )


ROWS = (
    Operation(
        'acknowledge',
        types.AcknowledgeAlert,
        Role.OPERATOR,
        command='AcknowledgeAlert',
        http=Http(
            'POST',
            '/robots/{robot}/alerts/{code}/acknowledge',
            'Tell the other operators that an alert has been seen.',
            'acknowledge_alert',
        ),
        cli=Cli('alerts acknowledge', 'acknowledged'),
    ),
    _answer(
        'take',
        _HELPING,
        'Take the request of ROBOT, so that only you can answer it or drive the robot.\n\n'
        'The robot stays taken until a person answers, even if its task ends.',
    ),
    _answer('take_over', _HELPING, 'Take it even if another person has it.', 'take --over'),
    _answer('release', 'anybody may help again', 'Leave ROBOT and its request to other people.'),
    _answer('retry', '{robot} goes on', 'Have ROBOT try its task or step again, or give it back.'),
    _answer('skip', '{task} goes on', 'Have ROBOT go on with the next step of its mission.'),
    _answer('done', '{task} is done', 'Mark the whole task of ROBOT as done.'),
    _answer('give_up', '{task} has failed', 'End the task of ROBOT as failed.', 'give-up'),
)
