# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The threads of a process share a robot's model folder."""

import subprocess
import sys

from muster.extensions.rollout.rules.agent import LadderStatus
from muster.models.rollout.folder import ModelFolder, StoredStatus

READ_IN_THREADS = """
import sys, threading
from pathlib import Path
from muster.extensions.rollout.rules.agent import LadderStatus
from muster.models.rollout.folder import ModelFolder

def read():
    print(ModelFolder(Path(sys.argv[1]), 'a').read_status('walk').stable)

def interrupt(frame, event, argument):
    # The other thread reads when this one has come to the inner type of the file.
    if frame.f_code.co_name == 'get_class_annotations' and frame.f_locals['obj'] is LadderStatus:
        sys.setprofile(None)
        other.start()
        other.join(0.5)  # It may have to wait for this thread.

other = threading.Thread(target=read)
sys.setprofile(interrupt)
read()
other.join()
"""


def test_threads_may_read_their_first_status_at_the_same_time(tmp_path):
    """It needs a new process, because msgspec prepares a type only when it first decodes it."""
    stored = StoredStatus(LadderStatus(ladder='walk'), stable='v1')
    ModelFolder(tmp_path, 'a').write_status(stored, is_durable=False)
    command = [sys.executable, '-X', 'faulthandler', '-c', READ_IN_THREADS, tmp_path]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert (done.returncode, done.stdout.count('v1'), done.stderr) == (0, 2, '')
