# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that lists the tests that pass, so that a later run can leave them out.

Unlike `--last-failed`, it also knows which tests a run that was killed has not reached.
"""

from pathlib import Path

import pytest


def pytest_addoption(parser):
    parser.addoption(
        '--resume',
        type=Path,
        metavar='FILE',
        help='leave out the tests that this file lists, and add each one that passes',
    )


def pytest_configure(config):
    if file := config.getoption('resume'):
        config.pluginmanager.register(PassedTests(file, getattr(config, 'workerinput', None)))


class PassedTests:
    """Only the first process uses the file, since all workers must collect the same tests."""

    def __init__(self, file, worker_input):
        self._file = None if worker_input else file
        self._passing = set()
        if worker_input:
            self._earlier = set(worker_input['passed'])
        else:
            file.touch()
            self._earlier = set(file.read_text(encoding='utf-8').splitlines())

    @pytest.hookimpl(optionalhook=True)
    def pytest_configure_node(self, node):
        node.workerinput['passed'] = list(self._earlier)

    def pytest_collection_modifyitems(self, config, items):
        config.hook.pytest_deselected(items=[x for x in items if x.nodeid in self._earlier])
        items[:] = [x for x in items if x.nodeid not in self._earlier]

    def pytest_runtest_logreport(self, report):
        if report.when == 'call' and report.passed:
            self._passing.add(report.nodeid)
        elif self._file and report.passed and report.nodeid in self._passing:  # its teardown
            with self._file.open('a', encoding='utf-8') as file:
                file.write(f'{report.nodeid}\n')

    def pytest_sessionfinish(self, session):
        if self._earlier and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK
