# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""RMF's messages, which are there only where somebody has installed them."""

from __future__ import annotations

import importlib
from typing import Any, Protocol, cast

from muster.core.types import ConfigurationError

PACKAGE = 'rmf_task_msgs'


class TaskMessages(Protocol):
    """What muster uses of `rmf_task_msgs.msg`."""

    ApiRequest: Any
    ApiResponse: Any


def task_messages() -> TaskMessages:
    """The messages of RMF's task API.

    Raises
    ------
    ConfigurationError
        they are not installed here.
    """
    try:
        return cast(TaskMessages, importlib.import_module(f'{PACKAGE}.msg'))
    except ImportError as error:
        raise ConfigurationError(
            f'{PACKAGE} is not installed here ({error}): install it where ROS 2 is '
            '(`apt install ros-$ROS_DISTRO-rmf-task-msgs`), or build it from '
            'github.com/open-rmf/rmf_internal_msgs, and source its setup file'
        ) from error


def fleet_messages() -> Any:
    """The module `rmf_fleet_msgs.msg`, or None: without it, /fleet_states is not published."""
    try:
        return importlib.import_module('rmf_fleet_msgs.msg')
    except ImportError:
        return None
