# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster_robot`: one robot of a team, as one process.

It holds the lifecycle nodes `coordinator` and `skills`, each spun by a thread of its own, so that
a coordinator that hangs cannot keep the body from being held still. It ends with

- 0 after SIGINT or SIGTERM,
- `EX_CONFIG` (78) when a file or an argument is wrong: starting it again would not help,
- `EX_TEMPFAIL` (75) while its computer lacks its address, or when that changes: start it again,
- `EX_IOERR` (74) when its log cannot be used,
- `EX_SOFTWARE` (70) after an error that nobody foresaw: it is safe to start it again at once.
"""

from __future__ import annotations

import argparse
import gc
import os
import signal
import sys
from collections.abc import Sequence

from muster.runtime.paths import user_path


def main(arguments: Sequence[str] | None = None) -> int:
    """Run one robot until it is told to stop; returns the exit status."""
    # Importing takes a second: an interrupt meanwhile shall end it without a traceback.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    from muster.core.types import ConfigurationError, StorageError
    from muster.runtime.preparation import prepare_at_first_use

    try:
        prepare_at_first_use()
    except ConfigurationError as error:
        print(error, file=sys.stderr)
        return os.EX_CONFIG
    # Imports leave no garbage, and looking for it would take a seventh of their time.
    gc.disable()
    from muster.ros.base.startup import own_arguments
    from muster.runtime.processes.addresses import NoAddressError

    command_line = list(sys.argv if arguments is None else ['muster_robot', *arguments])
    try:
        options = _parser().parse_args(own_arguments(command_line))
        if options.supervise:
            gc.enable()
            return _supervise(options, command_line)
        from muster.ros.robot import Robot

        gc.freeze()
        gc.enable()
        robot = Robot(
            options.team,
            options.robot,
            options.data,
            command_line,
            options.join,
            has_nav2=options.nav2,
            without_skills=options.without_skill,
        )
    except (ConfigurationError, StorageError) as error:
        gc.enable()
        print(error, file=sys.stderr)
        if isinstance(error, NoAddressError):
            return os.EX_TEMPFAIL
        return os.EX_CONFIG if isinstance(error, ConfigurationError) else os.EX_IOERR
    return robot.run()


def _supervise(options: argparse.Namespace, command_line: Sequence[str]) -> int:
    from muster.ros.base.settings import ros_arguments
    from muster.runtime.processes.member_service import member_specs, supervise

    specs = member_specs(
        options.team,
        options.robot,
        options.data,
        ros_arguments(command_line),
        contacts=options.join,
        has_nav2=options.nav2,
        without_skills=options.without_skill,
        runs_models=not options.no_inference,
    )
    return supervise(specs)


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog='muster_robot', description='Run one robot of a team.')
    parser.add_argument('--team', required=True, help='file, or name of one in config/teams')
    parser.add_argument('--robot', required=True, help='name of a robot or witness in that file')
    parser.add_argument(
        '--data',
        required=True,
        type=user_path,
        help='folder for the consensus logs, with one subfolder per robot',
    )
    parser.add_argument(
        '--join',
        action='append',
        default=[],
        metavar='ROBOT',
        help='join a running team through this member, unless already a member; may be repeated',
    )
    parser.add_argument(
        '--nav2',
        action='store_true',
        help='every skill walks by Nav2',
    )
    parser.add_argument(
        '--without-skill',
        action='append',
        default=[],
        metavar='KIND',
        help='leave out this skill of the team file; may be repeated',
    )
    parser.add_argument(
        '--supervise',
        action='store_true',
        help="also run the member's inference node and equipment link, and restart each process",
    )
    parser.add_argument(
        '--no-inference', action='store_true', help='with --supervise, start no inference node'
    )
    return parser
