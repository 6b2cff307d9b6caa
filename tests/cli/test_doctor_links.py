# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The doctor recommends a timing that suits the loss and delay of a link."""

import pytest
import yaml
from tests.core.membership.test_link_survey import measure

from muster.doctor.links import judge
from muster.runtime.files.team_file import Coordination

pytestmark = pytest.mark.ros


@pytest.mark.parametrize(
    ('delay_s', 'lost_every', 'least_s', 'most_s'),
    [(0.002, 10**9, 0.16, 0.16), (0.06, 10**9, 0.6, 0.6), (0.01, 20, 0.6, 0.6), (0.05, 4, 0.7, 1)],
)
def test_the_recommended_timing_passes_the_check(delay_s, lost_every, least_s, most_s):
    results = measure(delay_s, lost_every)
    setting = judge(results, (), None)[-1].detail.removeprefix('recommended: ')
    advised = Coordination.model_validate(yaml.safe_load(setting)['coordination'])
    assert least_s <= advised.election_min_s <= most_s
    assert all(one.is_well for one in judge(results, 'ab', advised))
    assert judge(results, 'ab', Coordination())[-1].is_well == (advised.timing == 'lan')


@pytest.mark.parametrize(
    ('lost_every', 'members', 'wrong'),
    [(1, 'ab', 'a to b'), (2, 'ab', 'timing'), (99, 'abc', 'c')],
)
def test_a_dead_link_a_hopeless_one_and_a_missing_member_fail(lost_every, members, wrong):
    findings = judge(measure(0.05, lost_every), members, None)
    assert [one.name for one in findings if not one.is_well] == [wrong]
