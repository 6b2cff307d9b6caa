# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster_robot`, which holds a lock on a file while it checks and sends a velocity command.

python robot_process.py LOCK_FILE ARGUMENTS

A freeze between the last check of the lease and the sending lets one command through, as
docs/design/leases.md says. A test that holds the lock freezes the robot outside that gap.
"""

import fcntl
import os
import sys

from muster.ros.robot_process import main
from muster.ros.skills.drive import Drive

lock, move = os.open(sys.argv.pop(1), os.O_CREAT, 0o600), Drive.move


def move_with_lock(*arguments):
    fcntl.flock(lock, fcntl.LOCK_EX)
    try:
        move(*arguments)
    finally:
        fcntl.flock(lock, fcntl.LOCK_UN)


Drive.move = move_with_lock
sys.exit(main())
