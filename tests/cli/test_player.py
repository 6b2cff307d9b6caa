# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When a scenario on real processes is over."""

from types import SimpleNamespace

import pytest

from muster.scenarios.play import player


class StandingOrder(player.Player):
    """The last request is answered at 1 s. Its task is open from 1.5 s until 5 s."""

    def __init__(self, rate):
        self.wall_s, self._rate = 0.0, rate
        self._run = SimpleNamespace(now=0.0, work=self._work)
        self._director = SimpleNamespace(scenario=SimpleNamespace(time_limit_s=60.0))

    def step(self):
        pass

    def _work(self):
        self.wall_s += 0.05
        self._run.now = self._rate * self.wall_s

    def _is_over(self):
        return 1.0 <= self._run.now < 1.5 or self._run.now >= 5.0


@pytest.mark.parametrize('rate', [0.1, 1.0])
def test_a_task_that_follows_the_last_request_is_awaited(rate, monkeypatch):
    playing = StandingOrder(rate)
    monkeypatch.setattr(player, 'time', SimpleNamespace(monotonic=lambda: playing.wall_s))
    assert playing.play()
    assert rate * playing.wall_s >= 5.0
