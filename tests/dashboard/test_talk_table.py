# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

from muster.core.coordinator.base.views import RobotView, TalkView
from muster.dashboard.talk_table import Sample, rates_between, talk_tables

from .test_tables import robot, text_of


def talking(sent: int, **fields: object) -> RobotView:
    grants = TalkView(
        kind='team.grant', sent=sent, sent_bytes=13 * sent, received=0, received_bytes=0
    )
    return robot('b', talk=(grants,), envelopes_sent=sent, bytes_sent=100 * sent, **fields)


def test_rates_are_what_was_counted_between_two_words_of_a_robot() -> None:
    rates = rates_between(Sample(5.0, talking(10)), Sample(9.0, talking(50)))
    assert rates is not None
    robots, kinds = talk_tables({'b': rates})
    assert text_of(robots).strip().splitlines()[-1].split() == ['b', '10.0', '1.00']
    assert text_of(kinds).strip().splitlines()[-1].split() == ['team.grant', '10.0', '0.13']


def test_a_robot_that_was_restarted_or_heard_once_has_no_rates() -> None:
    before = Sample(5.0, talking(10))
    assert rates_between(before, Sample(9.0, talking(3, incarnation=2))) is None
    assert rates_between(before, before) is None
