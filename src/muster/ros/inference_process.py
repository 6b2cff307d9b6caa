# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster_inference`: the models of one robot, as one process (and one more for each model).

It ends with 0 after SIGINT or SIGTERM, and with `EX_CONFIG` (78) when a file or an argument is
wrong.
"""

from __future__ import annotations

import argparse
import os
import signal
import sys
import threading
from collections.abc import Sequence

from muster.models.selection.sharing.balance import BALANCES
from muster.models.selection.sharing.caller import Terms
from muster.runtime.paths import user_path


def main(arguments: Sequence[str] | None = None) -> int:
    """Answer questions until told to stop; returns the exit status."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    import rclpy

    from muster.core.types import ConfigurationError
    from muster.ros.base.names import require_own_namespace
    from muster.ros.base.spinning import autostart, executor_for
    from muster.ros.base.startup import check_settings, own_arguments, start_ros
    from muster.ros.inference.inference_node import InferenceNode
    from muster.runtime.files.share import find_config
    from muster.runtime.processes.dds_profile import (
        address_watch,
        client_environment,
        robot_environment,
        stays_local,
    )
    from muster.runtime.processes.dds_sockets import SocketRenewal
    from muster.runtime.processes.stop_signals import set_on_stop_signals

    command_line = list(sys.argv if arguments is None else ['muster_inference', *arguments])
    try:
        options = _parser().parse_args(own_arguments(command_line))
        ladders = [find_config(name, 'ladders') for name in options.ladder]
    except ConfigurationError as error:
        print(error, file=sys.stderr)
        return os.EX_CONFIG
    stopping = threading.Event()
    set_on_stop_signals(stopping)
    address, change = address_watch(os.environ), ''
    renewal = SocketRenewal(is_local=stays_local(os.environ))
    # Camera images are too large for UDP's default buffers.
    os.environ.update(client_environment(os.environ, shares_memory=True))
    os.environ.update(robot_environment(os.environ, shares_memory=True))
    terms = Terms(options.balance)
    try:
        start_ros(command_line)
        node = InferenceNode(options.robot, ladders, options.share_with, terms, options.data)
        require_own_namespace(node, options.robot)
    except ConfigurationError as error:
        print(error, file=sys.stderr)
        return os.EX_CONFIG
    check_settings(node, options.share_with)  # The robot's own process enforces them.
    with executor_for(node, has_coroutines=True) as executor:
        renewal.start()
        autostart(node)
        while not (stopping.is_set() or node.refusal or change):
            executor.spin_once(timeout_sec=0.1)
            change = address.change()
        renewal.stop()
        node.trigger_shutdown()
    rclpy.shutdown()
    if change:
        print(change, file=sys.stderr)
        return os.EX_TEMPFAIL
    return os.EX_CONFIG if node.refusal else os.EX_OK


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog='muster_inference', description='Serve the model ladders of one robot.'
    )
    parser.add_argument('--robot', required=True, help='name of the robot; its namespace')
    parser.add_argument(
        '--ladder',
        action='append',
        required=True,
        metavar='FILE',
        help='a ladder file, or the name of one in config/ladders; may be repeated',
    )
    parser.add_argument(
        '--data',
        type=user_path,
        metavar='FOLDER',
        help='the data folder that muster_robot is given',
    )
    parser.add_argument(
        '--share-with',
        action='append',
        default=[],
        metavar='ROBOT',
        help='another robot with the same ladders: each request goes to a robot with the best '
        'rung; may be repeated',
    )
    parser.add_argument(
        '--balance',
        choices=BALANCES,
        default=Terms.balance,
        help='how to choose among equal rungs: in turn (round_robin), by fewest open requests '
        '(least_loaded), by equal load (weighted), or by the earliest predicted answer '
        '(predicted, the default)',
    )
    return parser


if __name__ == '__main__':
    sys.exit(main())
