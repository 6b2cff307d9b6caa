# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Long work is done in a child process, with the same result or error."""

import os
import sys
from functools import partial

import psutil
import pytest

from muster.client.sites import SiteEdit, SiteFile, compare, world_of
from muster.core.types import ConfigurationError
from muster.runtime.processes.one_call import call_in_child

WORLD = 'name: hall\nbounds: [-5, -5, 5, 5]\nplaces:\n  a: {x: 0, y: 0}\n'


def test_the_work_is_done_by_another_process_which_then_ends():
    pid = call_in_child(os.getpid)
    assert pid != os.getpid() and not psutil.pid_exists(pid)


def test_a_child_compares_world_files_as_its_parent_does():
    current = SiteFile(version=1, name='world.yaml', sha256='', text=WORLD)
    work = partial(compare, current, SiteEdit(text=WORLD + '  b: {x: 2, y: 0}\n'), {}, False)
    assert call_in_child(work) == work() and work().differences


def test_an_error_reaches_the_parent():
    with pytest.raises(ConfigurationError, match='bounds'):
        call_in_child(partial(world_of, 'places: {}'))


def test_the_parent_does_the_work_if_no_child_can(monkeypatch):
    monkeypatch.setattr(sys, 'executable', '/bin/false')
    assert call_in_child(os.getpid) == os.getpid()
