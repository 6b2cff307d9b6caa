# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that finds what `tools/fetch_test_tools` fetched, and fails skips in CI."""

import os
from pathlib import Path

import pytest

FETCHED = Path(__file__).parents[1] / 'build/test-tools'
NPM_PACKAGES = {
    'AXE_CORE': 'axe-core/axe.min.js',
    'VDA5050_LIB': 'vda-5050-lib',
    'NODE_OPCUA': 'node-opcua',
}
OPTIONAL = (
    # Parts of ROS that the locked wheels lack.
    'launch_ros',
    'rmf_api_msgs',
    'rmf_door_msgs',
    'rmf_lift_msgs',
    'vision_msgs',
    # A model hub, which not every network reaches.
    'cannot be downloaded from',
    # Privileges, which no download can give.
    'needs root and network namespaces',
    'file systems cannot be mounted',
    'mounting a file system takes root',
    # Installed by hand; see CONTRIBUTING.md.
    'ONNXRUNTIME_OPENVINO',
    'VDA5050_SCHEMAS',
)
"""With MUSTER_REQUIRE_TOOLS set, a skip is a failure unless its reason names one of these."""


def pytest_configure():
    os.environ['PATH'] += f'{os.pathsep}{FETCHED / "bin"}'
    for variable, name in NPM_PACKAGES.items():
        if (path := FETCHED / 'node_modules' / name).exists():
            os.environ.setdefault(variable, str(path))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport():
    return judged((yield))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report():
    return judged((yield))


def judged(report):
    is_skipped = report.skipped and not hasattr(report, 'wasxfail')
    if is_skipped and os.environ.get('MUSTER_REQUIRE_TOOLS'):
        reason = report.longrepr[2]
        if not any(name in reason for name in OPTIONAL):
            report.outcome = 'failed'
            report.longrepr = (
                f'{reason}\nMUSTER_REQUIRE_TOOLS forbids this skip: run tools/fetch_test_tools.'
            )
    return report
