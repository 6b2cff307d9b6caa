# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""muster: coordination for teams of humanoid robots, with no server and no single point of
failure.

Imports point one way: cli | testing > scenarios | doctor | rmf_adapter | equipment > dashboard >
api > client > ros | simulation > skills | sites > vda5050 > execution | models > runtime >
invariants | open_rmf > core. Nothing here imports `muster_sim`.
"""

import os
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from muster.client import AsyncClient as AsyncClient
    from muster.client import Client as Client

__version__ = '0.8.0'

# This must precede every import of rclpy, whichever program or module is the first to need it.
if os.environ.get('RMW_IMPLEMENTATION') or os.environ.get('ROS_DISTRO'):
    from muster.runtime.processes.ros_installation import adapt_shell

    adapt_shell(os.environ)


def __getattr__(name: str) -> Any:
    """Import the clients on first use."""
    if name not in ('AsyncClient', 'Client'):
        raise AttributeError(f'module {__name__!r} has no attribute {name!r}')
    from muster import client

    return getattr(client, name)
