# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that has led keeps nothing of that term, so elections do not make it grow."""

import gc
import weakref

from .team import cut_off, team_at_work


def test_what_a_leader_knew_is_freed_after_its_term():
    team, terms = team_at_work(), []
    for number in range(3):
        leader = team.leader
        team.submit(f'q{number}')
        team.run(1.0)
        terms.append(weakref.ref(team[leader].machine.watch))
        team.loses = cut_off(leader)
        team.run(5.0)
        team.loses = lambda *_: False
        team.run(2.0)
        assert team.leader != leader
    gc.collect()
    assert [term() for term in terms] == [None] * 3
