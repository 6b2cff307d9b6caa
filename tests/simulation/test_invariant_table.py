# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of invariants is complete, and a run names exactly what its judges leave out."""

import re

import pytest

from muster.selftest.teams.run import TeamRun
from muster.simulation.referees.table import INVARIANTS


def left_out(run):
    return set(re.findall(r'I\d+', ' '.join(run.checks.omissions)))


def test_the_table_has_every_invariant_of_the_guarantees_page(pytestconfig):
    page = (pytestconfig.rootpath / 'docs/reference/guarantees.md').read_text(encoding='utf-8')
    assert [row.name for row in INVARIANTS] == re.findall(r'^\| (I\d+) \|', page, re.MULTILINE)


@pytest.mark.parametrize(
    ('feature', 'checked'),
    [('has_aisles', {'I9', 'I10'}), ('has_jobs', {'I11', 'I12'}), ('has_rollouts', {'I13'})],
)
def test_a_drawn_run_claims_only_the_invariants_that_it_can_break(feature, checked):
    plain, with_feature = (TeamRun(1, 3, faults=(), **{feature: on}) for on in (False, True))
    assert left_out(plain) - left_out(with_feature) == checked
    assert not left_out(plain) & {'I1', 'I2', 'I3', 'I4', 'I5', 'I6', 'I8'}
