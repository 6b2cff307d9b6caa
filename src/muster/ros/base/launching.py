# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""For launch files: reads their arguments, and decides what happens when a process ends.

`ros2 launch` ignores arguments that nobody declares, restarts with `respawn` a process whose files
are wrong, exits with 0 after such a failure, and leaves its processes running after SIGTERM.
"""

from __future__ import annotations

import re
import runpy
import shutil
import sys
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Any
from weakref import WeakKeyDictionary

from launch import LaunchContext
from launch.actions import DeclareLaunchArgument, Shutdown, TimerAction
from launch.events.process import ProcessExited

from muster.core.types import ConfigurationError, MusterError
from muster.ros.base.near_miss import near_miss
from muster.runtime.files.share import share_folder
from muster.runtime.processes.supervisor import WRONG_CONFIGURATION

TRUTHS = {
    **dict.fromkeys(('true', 'True', 'TRUE', '1'), 'true'),
    **dict.fromkeys(('false', 'False', 'FALSE', '0'), 'false'),
}
BOOLEAN = list(TRUTHS)
"""The `choices` of a switch: the spellings that launch's own conditions accept."""
OF_LAUNCH = re.compile(r'launch-prefix.*|ros_.*|global_params|sig\w+_timeout|emulate_tty')
"""Configurations that launch and launch_ros set or read themselves."""
HABITS = {
    'ns': 'namespace',
    'name': 'robot',
    'params': 'parameters',
    'params_file': 'parameters',
    'param_file': 'parameters',
    'parameter_file': 'parameters',
    'config': 'team',
    'config_file': 'team',
    'sim_time': 'use_sim_time',
    'use_sim': 'use_sim_time',
}
"""What other packages call muster's arguments."""


class _Launch:
    """The state that muster's launch files share within one `ros2 launch`."""

    def __init__(self) -> None:
        self.known: set[str] = set()
        """Names of arguments that are declared, or have been reported."""
        self.members: set[str] = set()
        """The robots and witnesses that can still run."""
        self.failure = ''
        """The configuration error that the exit status has yet to report."""


_launches: WeakKeyDictionary[LaunchContext, _Launch] = WeakKeyDictionary()


def given_arguments(
    context: LaunchContext, declared: Sequence[DeclareLaunchArgument], includes: Iterable[str] = ()
) -> dict[str, str]:
    """Return the values of a file's arguments, with `true` or `false` for each switch. Arguments
    that no file declares are named on standard error.

    Parameters
    ----------
    includes : muster's launch files that this one includes, whose arguments apply too.

    Raises
    ------
    ConfigurationError
        this file was given an undeclared argument that resembles one left at its default. All
        files of a launch share their arguments, so any other may be another package's.
    """
    values = context.launch_configurations
    arguments = {one.name: one for name in includes for one in _arguments_of(name)}
    arguments |= {one.name: one for one in declared}
    known = _launches.setdefault(context, _Launch()).known
    known.update(arguments, _declared_by_others(context))
    strangers = sorted(values.keys() - known)
    passed = _passed_to(context, declared[0]) if strangers else ()
    for name in strangers:
        if OF_LAUNCH.fullmatch(name) and name != 'ros_domain_id':
            continue
        meant = HABITS.get(name.lower()) or near_miss(name, arguments, by_word=True)
        is_missed = meant in arguments and _is_left_out(context, arguments[meant])
        if is_missed and name in passed:
            raise ConfigurationError(
                f'there is no launch argument {name}; write {meant}:={values[name]}, or leave it '
                'out. `ros2 launch --show-args` lists the arguments'
            )
        known.add(name)
        if is_missed or name in passed:
            advice = f'; its own argument is {meant}' * is_missed
            print(f'[WARNING] [muster]: muster does not use {name}{advice}', file=sys.stderr)
    return {
        one.name: TRUTHS[values[one.name]] if one.choices == BOOLEAN else values[one.name]
        for one in declared
    }


def _arguments_of(name: str) -> Sequence[DeclareLaunchArgument]:
    file = share_folder() / 'launch' / f'{name}.launch.py'
    arguments: Sequence[DeclareLaunchArgument] = runpy.run_path(str(file))['ARGUMENTS']
    return arguments


def _declared_by_others(context: LaunchContext) -> Collection[str]:
    """An included file sees the arguments of the files around it, too."""
    try:
        whole = context.locals.event.launch_description
    except AttributeError:
        # A timer or an event handler of another file has included this one, so who declares what
        # is not known. Without any event, this file is all that there is.
        is_included = hasattr(getattr(context, 'locals', None), 'event')
        return context.launch_configurations.keys() if is_included else ()
    return [one.name for one in whole.get_launch_arguments()]


def _passed_to(context: LaunchContext, own: DeclareLaunchArgument) -> Collection[str]:
    """Return the names that the command line or an include has given to the file that declares
    `own`. What an `OpaqueFunction` includes cannot be seen, so that gives none."""
    event = getattr(getattr(context, 'locals', None), 'event', None)
    whole = getattr(event, 'launch_description', None)
    if whole is None or own in whole.entities:
        return context.launch_configurations.keys()
    ahead = list(whole.entities)
    while ahead:
        parts = (entity := ahead.pop()).describe_sub_entities()
        if any(own in getattr(one, 'entities', ()) for one in parts):
            return [name for name, _ in getattr(entity, 'launch_arguments', ())]
        ahead += parts
    return ()


def _is_left_out(context: LaunchContext, argument: DeclareLaunchArgument) -> bool:
    parts = argument.default_value or ()
    default = ''.join(one if isinstance(one, str) else one.perform(context) for one in parts)
    return bool(context.launch_configurations.get(argument.name, default) == default)


def ending_with_launch(
    context: LaunchContext, program: str, *, is_node: bool = True
) -> dict[str, str]:
    """Return options for a Node or an ExecuteProcess, by which the kernel sends it SIGTERM when
    the launch dies. Their prefix replaces the user's `--launch-prefix`, so it includes that."""
    values = context.launch_configurations
    is_chosen = re.match(values.get('launch-prefix-filter', ''), program)
    own = values.get('launch-prefix', '') if is_chosen else ''
    if shutil.which('setpriv') is None:
        print(
            f'[WARNING] [muster]: {program} would outlive a killed launch: install util-linux',
            file=sys.stderr,
        )
        return {}
    # Without a name, the log would call the process by its prefix.
    return {
        'prefix': f'setpriv --pdeathsig TERM {own}',
        'exec_name' if is_node else 'name': program,
    }


def starting_again(
    context: LaunchContext, name: str, make: Callable[[], Any], delay_s: float, member: str = ''
) -> Callable[..., list[TimerAction]]:
    """For `on_exit` of a process: what `make` returns is done after a while.

    A process whose configuration is wrong stays down, and the launch will exit with 1. That is at
    once if no member is left, and otherwise when the launch is ended.

    Parameters
    ----------
    member : the robot or witness that cannot work without this process, if there is one.
    """
    launch = _launches.setdefault(context, _Launch())
    launch.members.update([member] if member else ())

    def on_exit(event: ProcessExited, context: LaunchContext) -> list[TimerAction]:
        if not context.is_shutdown:
            if event.returncode not in WRONG_CONFIGURATION:
                return [TimerAction(period=delay_s, actions=[make()])]
            launch.failure = f'{name} cannot start, because its configuration is wrong; see above'
            launch.members.discard(member)
            if launch.members:
                print(f'[ERROR] [muster]: {launch.failure}', file=sys.stderr)
                return []
        failure, launch.failure = launch.failure, ''
        if failure:  # `ros2 launch` has the exit status 1 only after an exception.
            raise ConfigurationError(failure)
        return []

    return on_exit


def ending_all(name: str) -> Callable[..., list[Shutdown]]:
    """For `on_exit` of a process without which the others must not go on.

    `ros2 launch` has the exit status 1 only after an exception, so a failure raises one.
    """

    def on_exit(event: ProcessExited, context: LaunchContext) -> list[Shutdown]:
        if event.returncode and not context.is_shutdown:
            raise MusterError(f'{name} has failed with status {event.returncode}; see above')
        return [Shutdown(reason=f'{name} has ended')]

    return on_exit
