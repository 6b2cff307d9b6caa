# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A roll-out among real processes, each robot with a network and a disk of its own."""

import pytest

from .hosts import reason_to_skip
from .model_team import ModelTeam

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.slow,
    pytest.mark.timeout(400),
]
QUICK = ('--wait', '--stage-time', '1', '--min-calls', '5')


@pytest.mark.soak
def test_a_version_reaches_all_through_a_failover_and_bad_ones_reach_nobody(tmp_path):
    if reason := reason_to_skip():
        pytest.skip(reason)
    with ModelTeam(tmp_path, size=3) as team:
        leader = team.leader(team.names)
        rolling = team.command('rollout', team.ladder('good', 1.1, megabytes=2.0), *QUICK)
        team.await_event('rollout_advanced', rolling)
        team.kill(leader)
        status, ended = team.result(rolling)
        assert (status, ended['stage']) == (0, 'all'), ended
        team.until(
            lambda: all(team.versions(name) == ['own', ended['version']] for name in team.names),
            'the new version everywhere',
        )
        robots = team.result(team.command('status'))[1]['robots']
        assert {(one['rung'], one['latency_s'] > 0) for (one,) in robots.values()} == {
            ('only', True)
        }
        assert sorted(robots) == list(team.names)

        status, bad = team.result(team.command('rollout', team.ladder('bad', -1.0), *QUICK))
        assert (status, bad['stage']) == (1, 'rolled_back')
        assert 'disagreement' in bad['reason']

        large = team.ladder('large', 1.2, megabytes=40.0)  # the disks have 32 MB
        status, refused = team.result(team.command('rollout', large, *QUICK))
        assert status == 1
        assert 'disk is full' in refused['reason']
        assert all(team.versions(name) == ['own', ended['version']] for name in team.names)
