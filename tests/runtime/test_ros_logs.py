# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The systemd units keep the log files of ROS from filling a disk."""

import os
import re
import shlex
import subprocess
import time

import pytest

from muster.runtime.files.share import share_folder


@pytest.mark.parametrize('name', ['muster', 'muster-equipment'])
def test_a_start_deletes_only_the_old_logs_of_ros(name, tmp_path):
    unit = (share_folder() / f'systemd/{name}@.service').read_text()
    unit = unit.replace('/var/lib/muster', str(tmp_path))
    logs = tmp_path / re.search(r'ROS_HOME=(\S+)', unit)[1] / 'log'
    logs.mkdir(parents=True)
    ages = {logs / 'old.log': 9, logs / 'new.log': 1, logs / 'old.wal': 9, tmp_path / 'own.log': 9}
    for path, days in ages.items():
        path.touch()
        os.utime(path, (time.time() - days * 86400,) * 2)
    subprocess.run(shlex.split(re.search('^ExecStartPre=-(.*)', unit, re.M)[1]), check=True)
    assert [path.name for path in ages if not path.exists()] == ['old.log']
