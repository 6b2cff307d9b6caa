# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The profile of Fast DDS for a robot's processes.

Fast DDS 3 matches a peer's endpoint only once it knows the endpoint's type. If the process has not
used that type yet, it asks the peer, and never repeats the request. When it is lost, two robots
that have started together do not hear each other until one of them restarts. ROS does not need
this lookup, and a process that has it turned off is also never asked by its peers.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from muster.runtime.files.share import share_folder
from muster.runtime.processes.isolation import PROFILE_VARIABLES

DEFAULT_FILES = ('DEFAULT_FASTDDS_PROFILES.xml', 'DEFAULT_FASTRTPS_PROFILES.xml')
"""Fast DDS reads these from the working directory."""


def robot_environment(inherited: Mapping[str, str]) -> dict[str, str]:
    """The variables to set before the first node is made. A user's own profile is left alone."""
    if any(map(inherited.get, PROFILE_VARIABLES)) or any(Path(x).exists() for x in DEFAULT_FILES):
        return {}
    return {PROFILE_VARIABLES[0]: str(share_folder() / 'config' / 'dds' / 'no_type_lookup.xml')}
