# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shared by all tests: seeds, the breadth of a run, reruns and DDS domains."""

import faulthandler
import gc
import os
import signal
import socket

import pytest
from hypothesis import HealthCheck, settings

from muster.core import kernel
from muster.runtime.processes.dds_profile import robot_environment
from muster.runtime.processes.isolation import simulation_environment

pytest.register_assert_rewrite('tests.inputs')
pytest_plugins = [
    'tests.durations',
    'tests.tiers',
    'tests.sweeps',
    'tests.outside_tools',
    'tests.resuming',
]

# `muster up` takes free domains from 1 upwards, `muster doctor` from 101 downwards.
TEST_DOMAINS = range(30, 80)
DDS_PORT_BASE = 7400
DDS_PORTS_PER_DOMAIN = 250
MOST_RERUN_TESTS = 10

settings.register_profile(
    'seeded',
    derandomize=True,
    database=None,
    deadline=None,
    print_blob=True,
    suppress_health_check=[HealthCheck.too_slow],
)
settings.register_profile('soak', settings.get_profile('seeded'), derandomize=False)


def pytest_addoption(parser):
    parser.addoption(
        '--store-schedules',
        action='store_true',
        help='replace stored schedules that no longer expose their planted bugs',
    )
    parser.addoption(
        '--soak',
        action='store_true',
        help='run only tests marked soak or sweep, tests that use `breadth` (at full breadth) and '
        'property tests (with fresh seeds)',
    )


def pytest_configure(config):
    settings.load_profile('soak' if config.getoption('soak') else 'seeded')
    # A script's background jobs ignore SIGINT; processes that tests interrupt would inherit that.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


@pytest.hookimpl(tryfirst=True)  # before `-m` and `-k` select
def pytest_collection_modifyitems(config, items):
    _allow_reruns(items)
    if config.getoption('soak'):
        config.hook.pytest_deselected(items=[item for item in items if not _is_for_soak(item)])
        items[:] = filter(_is_for_soak, items)


def pytest_collection():
    # Imports and simulations make millions of objects and few cycles.
    gc.set_threshold(50_000, 10, 10)


def pytest_collection_finish():
    # Otherwise every full garbage collection scans thousands of collected tests.
    gc.collect()
    gc.freeze()


def _allow_reruns(items):
    """Give one rerun to each test marked `rerun_once`, and refuse every other kind of rerun."""
    marked = []
    for item in items:
        if item.get_closest_marker('flaky'):
            raise pytest.UsageError(f'{item.nodeid}: use rerun_once(cause=...) instead of flaky')
        if mark := item.get_closest_marker('rerun_once'):
            if not mark.kwargs.get('cause'):
                raise pytest.UsageError(f'{item.nodeid}: rerun_once must name a cause=...')
            item.add_marker(pytest.mark.flaky(reruns=1))
            marked.append(item.nodeid)
    if len(marked) > MOST_RERUN_TESTS:
        raise pytest.UsageError(
            f'{len(marked)} tests are marked rerun_once, but at most {MOST_RERUN_TESTS} may be; '
            f'fix the race in one of them: {", ".join(marked)}'
        )


def _is_for_soak(item):
    return bool(
        item.get_closest_marker('soak')
        or item.get_closest_marker('sweep')
        or item.get_closest_marker('rotates')
        or 'breadth' in item.fixturenames
        or getattr(item.obj, 'is_hypothesis_test', False)
    )


@pytest.fixture(scope='session', autouse=True)
def _no_coverage_in_children():
    """A pytest that a test starts would otherwise act as a worker of this coverage run."""
    with pytest.MonkeyPatch.context() as patch:
        patch.delenv('SLIPCOVER_ENABLED', raising=False)
        yield


@pytest.fixture(scope='session', autouse=True)
def _crashes_keep_their_traceback():
    """rclpy's `EventsExecutor` would send it to the captured output, which a crash loses."""
    with pytest.MonkeyPatch.context() as patch:
        if faulthandler.is_enabled():
            patch.setattr(faulthandler, 'enable', lambda *arguments, **options: None)
        yield


@pytest.fixture(scope='session')
def breadth(pytestconfig):
    """Chooses how many cases a test tries: `range(breadth(10, soak=1000))`."""

    def choose(usual, *, soak):
        return soak if pytestconfig.getoption('soak') else usual

    return choose


@pytest.fixture(autouse=True, scope='session')
def _own_configuration(tmp_path_factory):
    """`muster init` creates an operator's key, which must not land in the developer's account."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv('XDG_CONFIG_HOME', str(tmp_path_factory.mktemp('config')))
        yield


@pytest.fixture
def domain_id():
    """A DDS domain that is reserved for this test.

    The reservation is a socket on the domain's last UDP port. Other test processes cannot bind it,
    muster counts the domain as in use, and it is released however the test ends.
    """
    from muster.client.ros.live_runs import domains_in_use

    # The DDS participants of earlier tests live until they are collected. Any thread could
    # otherwise destroy them in the middle of this test.
    gc.collect()
    in_use = domains_in_use()
    for candidate in (one for one in TEST_DOMAINS if one not in in_use):
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as reservation:
            last_port = DDS_PORT_BASE + DDS_PORTS_PER_DOMAIN * (candidate + 1) - 1
            try:
                reservation.bind(('127.0.0.1', last_port))
            except OSError:
                continue
            yield candidate
            return
    pytest.fail(f'all DDS domains from {TEST_DOMAINS[0]} to {TEST_DOMAINS[-1]} are in use')


@pytest.fixture
def domain(domain_id, monkeypatch, request):
    """Puts this process and its children into the reserved domain, on this host only.

    A team uses no shared memory, as in a simulation: a robot that is killed or frozen while it
    holds a lock of Fast DDS would stall the others for longer than their leases last. Other tests
    keep it, because some count every message of a burst that could overflow a UDP buffer.
    """
    monkeypatch.setenv('ROS_DOMAIN_ID', str(domain_id))
    monkeypatch.setenv('ROS_AUTOMATIC_DISCOVERY_RANGE', 'LOCALHOST')
    is_team = request.node.get_closest_marker('team')
    alone = {} if is_team else robot_environment(os.environ, shares_memory=True)
    for name, value in (simulation_environment(os.environ) if is_team else alone).items():
        monkeypatch.setenv(name, value)


@pytest.fixture(autouse=True)
def kernels_as_they_were():
    """Warm kernels change what leaders plan, and so the seeded runs of later tests."""
    was_compiled = kernel.is_compiled()
    yield
    kernel.use_compiled(was_compiled)
