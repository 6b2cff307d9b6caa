# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Several sources speak of one body."""

from __future__ import annotations

from muster.core.health.handicaps import SILENCE_S, Handicap, Handicaps


def test_the_strictest_counts() -> None:
    handicaps = Handicaps()
    handicaps.note('walk', Handicap(0.5, reason='a smaller model walks'), 0.0)
    handicaps.note('heat', Handicap(0.8, frozenset({'arms'}), 'the arms are hot'), 0.0)
    handicaps.note('battery', Handicap(), 0.0)
    assert handicaps.together(1.0) == Handicap(
        0.5, frozenset({'arms'}), 'a smaller model walks; the arms are hot'
    )
    assert handicaps.together(1.0, without='heat') == Handicap(0.5, reason='a smaller model walks')


def test_a_source_takes_back_what_it_said_by_saying_so_and_not_by_silence() -> None:
    handicaps = Handicaps()
    handicaps.note('walk', Handicap(0.5), 0.0)
    handicaps.note('heat', Handicap(0.8), 0.0)
    handicaps.note('walk', Handicap(), 1.0)
    assert handicaps.together(SILENCE_S) == Handicap(0.8)
    assert not handicaps.lift_silent(SILENCE_S)
    assert handicaps.together(1e6) == Handicap(0.8)
    assert handicaps.lift_silent(SILENCE_S + 0.1) == ['heat']
    assert handicaps.together(SILENCE_S + 0.1) == Handicap()
