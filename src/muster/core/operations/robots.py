# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operations on single robots, and on their membership of the team and its squads."""

from __future__ import annotations

from functools import partial
from typing import Protocol

from muster.core import types
from muster.core.ledger.features import Feature
from muster.core.ledger.task import LONGEST_SEQUENCE
from muster.core.operations.row import Cli, Http, Operation, Role, Team
from muster.core.text import no_such_robot


class _OfRobot(Protocol):
    @property
    def robot(self) -> types.RobotId: ...


def _is_member(request: _OfRobot, team: Team) -> str:
    return '' if request.robot in team.robots else no_such_robot(request.robot)


def _can_pause(request: types.PauseRobot, team: Team) -> str:
    return '' if team.ledger.commands_vehicle(request.robot) else _is_member(request, team)


def _can_charge(request: types.ChargeNow, team: Team) -> str:
    if not team.docks:
        return (
            'robots cannot charge here: that takes a place of `kind: dock`, the skill `charge`, '
            'and `motion.charge_w`'
        )
    return _is_member(request, team)


def _can_order(request: types.OrderTasks, team: Team) -> str:
    robot, named, ledger = request.robot, request.tasks, team.ledger
    if reason := _is_member(request, team):
        return reason
    if len(named) > LONGEST_SEQUENCE:
        return f'tasks: {len(named)} are too many; name the first {LONGEST_SEQUENCE} at most'
    if twice := next((one for one in named if named.count(one) > 1), ''):
        return f'tasks: {twice!r} is named twice; name each task once'
    for task in filter(None, map(ledger.tasks.get, named if ledger.is_of_units else ())):
        squad = team.squads.get(task.robot, (robot,))
        holder = team.holder_of(task.id) or (robot if robot in squad else task.robot)
        if task.is_held and holder != robot:
            return f'{task.id} is with {holder}; leave it out'
    return ''


def _can_leave(request: types.Leave, team: Team) -> str:
    robot, ledger = request.robot, team.ledger
    if set(team.robots) == {robot}:
        return f'{robot} is the last robot of the team: stop it instead'
    # A robot whose squad was dissolved while it was away is known only by its floor.
    is_known = (
        robot in ledger.duty.leaving or robot in ledger.floor.keys() - ledger.vehicles.keys()
    )
    return '' if is_known else _is_member(request, team)


def _has_squads(request: types.Pin, team: Team) -> str:
    is_single = len(team.squads) == 1 and not team.ledger.is_of_units
    return 'the team has one squad, and all its robots stay in that' if is_single else ''


def _can_pin(pin: types.Pin, team: Team) -> str:
    squads = team.squads
    if reason := _has_squads(pin, team):
        return reason
    if pin.name not in squads and pin.name not in team.robots:
        return f'there is no robot or squad {pin.name!r} in the team; `muster squads` lists them'
    if pin.squad and pin.name in squads:
        return f'{pin.name} is a squad: only robots can be told to which squad they belong'
    if pin.squad and pin.squad not in squads:
        return f'there is no squad {pin.squad!r}; the team has {", ".join(sorted(squads))}'
    task = pin.squad and team.task_that_keeps(pin.name, pin.squad)
    return f'{task} takes robots that no squad would have without {pin.name}' if task else ''


_home = partial(
    Operation,
    request=types.SetHome,
    role=Role.OPERATOR,
    command='SetHome',
    http=Http(
        'PUT',
        '/robots/{robot}/home',
        'Send a robot home, or call it back.',
        'set_home',
        'HomeModel',
    ),
)
_pause = partial(
    Operation,
    request=types.PauseRobot,
    role=Role.OPERATOR,
    command='PauseRobot',
    http=Http(
        'PUT',
        '/robots/{robot}/pause',
        'Pause one robot without taking its tasks, or let it go on.',
        body='RobotPauseModel',
    ),
)
_order = partial(Operation, role=Role.OPERATOR, check=_is_member)
_pin = partial(
    Operation,
    request=types.Pin,
    role=Role.ADMIN,
    command='PinMembership',
    http=Http(
        'PUT', '/pins/{name}', 'Pin a robot or a squad, or unpin it.', 'set_pin', 'PinModel'
    ),
)

ROWS = (
    _home(
        'send_home',
        fixed={'is_home': True},
        check=_is_member,
        cli=Cli(
            'home',
            '{robot}: it finishes its task, goes home, and stays there',
            'Send ROBOT home, and keep it there until you call it back.\n\n'
            'The robot finishes its current task, returns the others and takes no new ones. It '
            'still charges when it needs to. It goes to its `home` in the team file, or else to '
            'its starting position.',
            'robot home',
        ),
    ),
    _home(
        'call_back',
        fixed={'is_home': False},
        cli=Cli(
            'home --release',
            '{robot} works again',
            'Call the robot back to work.',
            'robot call-back',
        ),
    ),
    _pause(
        'pause_robot',
        fixed={'is_paused': True},
        check=_can_pause,
        is_stop=True,
        cli=Cli(
            'robot pause',
            'the robot is paused; `muster resume --robot` ends that',
            'Have ROBOT stop walking. It keeps its tasks, and gets no more.',
        ),
    ),
    _pause(
        'resume_robot',
        fixed={'is_paused': False},
        cli=Cli('robot resume', 'the robot goes on', 'Let a paused ROBOT go on.'),
    ),
    _order(
        'charge_now',
        types.ChargeNow,
        fixed={'is_wanted': True},
        check=_can_charge,
        http=Http('POST', '/robots/{robot}/charge', 'Have a robot charge after its task.'),
        cli=Cli(
            'robot charge',
            '{robot}: it finishes its task, charges, and then works again',
            'Have ROBOT charge as soon as it has finished its current task.\n\n'
            'It charges up to `charge_to`, and meanwhile begins only tasks that are urgent, have '
            'a deadline or have partners. The order ends if the robot is within 1 % of that, '
            'restarts, or has failed at every dock.',
        ),
    ),
    _order(
        'end_charge_now',
        types.ChargeNow,
        fixed={'is_wanted': False},
        http=Http('DELETE', '/robots/{robot}/charge', 'Withdraw the order to charge.'),
        cli=Cli('robot charge --cancel', '{robot} charges as usual', 'Withdraw that order.'),
    ),
    _order(
        'work_in_order',
        types.SetInOrder,
        fixed={'is_in_order': True},
        http=Http('POST', '/robots/{robot}/in-order', "Run a robot's tasks as they arrived."),
        cli=Cli(
            'robot in-order',
            '{robot} does its tasks in the order of their arrival',
            'Have ROBOT do its tasks in the order of their arrival, whatever their priority.\n\n'
            'A task that cannot begin yet, such as one with a later start, holds up no other.',
        ),
    ),
    _order(
        'work_as_planned',
        types.SetInOrder,
        fixed={'is_in_order': False},
        http=Http('DELETE', '/robots/{robot}/in-order', "Let the team order a robot's tasks."),
        cli=Cli('robot in-order --off', '{robot} works as planned', 'Let the team order them.'),
    ),
    _order(
        'order_tasks',
        types.OrderTasks,
        feature=Feature.SEQUENCES,
        check=_can_order,
        http=Http('PUT', '/robots/{robot}/order', "Put a robot's waiting tasks into an order."),
        cli=Cli(
            'robot order',
            '{robot} has its new order',
            'Have ROBOT do the waiting TASKS first, and in this order.\n\n'
            'This replaces its previous order. Without TASKS, the team plans them again.',
        ),
    ),
    _order(
        'take_control',
        types.TakeControl,
        http=Http('POST', '/robots/{robot}/control', 'Take control of a robot, to drive it.'),
        cli=Cli(
            'robot take-control',
            '{robot} stops for you; `muster assist retry {robot}` lets it resume',
            'Stop ROBOT, so that only you move it, until `muster assist retry` gives it back.\n\n'
            'This opens a request for help that you have taken. The robot keeps its task, and may '
            "set its load down where that is in nobody's way. It stays yours when the task ends, "
            'and after a restart or a gap in the radio. A `once` step, a command or work with '
            'partners goes on where the robot stands, until you drive it.',
        ),
    ),
    Operation(
        'leave',
        types.Leave,
        Role.ADMIN,
        check=_can_leave,
        command='DismissRobot',
        http=Http(
            'POST', '/robots/{robot}/leave', 'Have a robot leave the team.', 'dismiss_robot'
        ),
        cli=Cli(
            'leave',
            '{robot} leaves the team: `muster status` shows it until it has left. '
            'Its floor stays held until `muster floor clear {robot}`',
            'Remove ROBOT from the team.\n\n'
            'The robot finishes its current task, returns the others and takes no new ones. It is '
            'then removed from the roster: you can switch it off, and another robot can join '
            'under its name. A robot that is permanently lost is removed as soon as its tasks '
            'have been released.\n\n'
            'Its floor stays held until you have taken it away and run `muster floor clear`.',
            'robot leave',
        ),
    ),
    _pin(
        'pin',
        fixed={'is_pinned': True},
        check=_can_pin,
        cli=Cli('squads pin'),
    ),
    _pin(
        'unpin',
        fixed={'is_pinned': False, 'squad': ''},
        check=_has_squads,
        cli=Cli(
            'squads unpin',
            '{name} is unpinned',
            'Unpin a robot or squad, so that the team may reorganise it again.',
        ),
    ),
)
