# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Importing this module does the start-up work that all robots have in common.

A fork server imports it once for a team. It starts no DDS participant.
"""

from __future__ import annotations

import importlib.util
import inspect
import sys

import muster.ros.robot
import muster.ros.robot_process
import muster.skills.go_to  # noqa: F401

INTERFACE_KINDS = ('msg', 'srv', 'action')


def _load_type_support() -> None:
    """rclpy loads the libraries of a message type when it is first used."""
    for name, module in list(sys.modules.items()):
        if name.partition('.')[2] in INTERFACE_KINDS:
            for interface in vars(module).values():
                load = getattr(type(interface), '__import_type_support__', None)
                if load is not None:
                    load()


def _index_modules() -> None:
    """rclpy's first log line has `inspect` resolve the path of every imported module."""
    inspect.getmodule(inspect.currentframe(), _filename='<none>')


if importlib.util.find_spec('type_description_interfaces'):  # every node serves it, since Iron
    importlib.import_module('type_description_interfaces.srv')
_load_type_support()
_index_modules()
