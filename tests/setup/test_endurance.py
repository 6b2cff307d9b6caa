# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The endurance stage of a release check notices lost tasks and processes that grow."""

from types import SimpleNamespace

import pytest
from endurance import Use, by_name, grown, undone

from muster.core.types import TaskState

HALF_HOUR = range(180)


@pytest.mark.parametrize(
    ('use', 'findings'),
    [
        (lambda n: Use(200 + 18 * n / 360, 30, 20), 1),
        (lambda n: Use(200, 30 + n // 18, 20 + n // 18), 2),
        (lambda n: Use(200 + 40 * (n % 20 == 19), 30 + n % 3, 20), 0),
    ],
    ids=['18 MB an hour', 'a socket and a thread for each fault', 'short peaks'],
)
def test_only_lasting_growth_fails(use, findings):
    assert len(list(grown({'g1_3': [use(n) for n in HALF_HOUR]}))) == findings


def test_each_request_needs_one_task_that_is_done():
    ended = [(request, TaskState.DONE) for request in ('good', 'twice', 'twice')]
    asked = ['good', 'twice', 'missing', 'bad']
    problems = undone(asked, [*ended, ('bad', TaskState.FAILED)])
    assert all(name in text for name, text in zip(asked[1:], problems, strict=True))


def test_a_process_and_its_forked_child_are_both_followed():
    twins = [SimpleNamespace(pid=pid, cmdline=lambda: ['python', 'sim']) for pid in (1, 2)]
    assert list(by_name(twins).values()) == twins
