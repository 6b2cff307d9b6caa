# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which rung of a ladder answers next.

Down at once, up with care. An answer that is late or flawed costs its rung the charge, before the
next question is put; so does a computer that has become so slow that the next answer would
probably be late. A better rung gets its charge back after a quiet while and a *trial*: calls
beside those of the rung in charge, whose answers nobody uses. A rung that fails again waits twice
as long.

Failing calls never leave the caller without an answer: the last good one stands in for a moment
(`Governor.may_repeat`), and when that is over, the safe answer does. Until then the lowest rung
stays in charge even when it is late, since a computer that hangs for an instant hangs for all of
them. Afterwards no rung is (`Governor.is_safe`), unless one has only just taken charge.

A better rung that needs 50 to 80 % of the deadline waits ten seconds for its trial.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from muster.models.selection.ladder import Ladder, Rung
from muster.models.selection.slowness import Slowness

SAFE = 'safe answer'
"""Name of what is below the last rung."""
LATE = 'it did not answer in time'
"""The flaw of a call that was given up."""
UNUSABLE, DEGRADED = 'unusable', 'degraded'
"""Values of `Change.at_load`: a rung is left out, or lacks something that is not installed."""
TIGHT_PATIENCE = 5.0
TRIAL_S, FEWEST_TRIALS = 2.5, 3
"""A trial ends after so many seconds of computing, but no fewer calls."""
MEMORY_S, FEWEST_CALLS, MOST_CALLS = 5.0, 8, 100
"""Likewise for the calls from which the computer's slowness is judged."""
PACED_SHARE = 0.9
"""`Caution.most_of_deadline` for a camera, where a late call loses only one picture."""
AFTER_LATE_SHARE = 0.4
"""Of the time of a camera's rung whose call was given up, that its successor may need."""
PAUSE_PERIODS = 1.5
"""Without a request, from which on the caller has paused."""


@dataclass(frozen=True)
class Caution:
    """How a governor weighs quality against being late. Seconds, steady clock."""

    most_of_deadline: float = 0.8
    """Share of the deadline that the slow calls of a rung in charge may take. Larger: better
    answers, and more of them late."""
    most_to_rise: float = 0.5
    """The same for a rung that is to take charge soon. One that needs more waits for
    `TIGHT_PATIENCE` times as long, which keeps the governor from going up and down."""
    patience_s: float = 2.0
    """From a change to the first trial of a better rung, and from a failure of a rung to its next
    trial; doubled each time that it fails again."""
    most_patience_s: float = 120.0
    trial_calls: int = 25
    """Good answers in a row that a rung owes before it takes charge; fewer for a slow model."""


@dataclass(frozen=True)
class Change:
    """Another rung has taken charge."""

    before: str
    after: str
    why: str
    is_worse: bool = True
    """Than the one before."""
    at_load: str = ''
    """Set if `before` did not load as its file says. `why` is then a whole sentence."""

    @property
    def text(self) -> str:
        """The change and its cause, for people."""
        if self.at_load:
            return self.why
        return f'{self.after} takes over from {self.before}: {self.why}'


class Governor:
    """Chooses rungs for one question that is put again and again.

    The caller puts the question to `rung`, waits for `Ladder.deadline_s` at most, and says with
    `record` how it went. When there is time left it may ask `trial` for a better rung to be tried.
    """

    def __init__(self, ladder: Ladder, now: float, caution: Caution = Caution()) -> None:
        self.ladder = ladder
        self.rung = 0
        """Index of the rung in charge; `len(ladder.rungs)`: none, the safe answer."""
        self.flaws = [''] * len(ladder.rungs)
        """Why each rung failed last; empty for one that has answered well in charge since."""
        self.rejected = 0
        """Outputs so far that were flawed other than by being late."""
        self.last_rejection = ''
        if ladder.is_paced:
            caution = replace(caution, most_of_deadline=max(caution.most_of_deadline, PACED_SHARE))
        self._caution = caution
        self._slowness = _slowness_for(ladder)
        self._patience = [caution.patience_s] * len(ladder.rungs)
        self._barred_until = [-math.inf] * len(ladder.rungs)
        self._changed_at = now
        self._suspended: int | None = None
        """What was in charge when questions ceased to make sense."""
        self._is_new = False
        """What is in charge has not yet had a question from its beginning."""
        self._good_at = now
        """Time of the last good answer that the caller used; answers on trial do not count."""
        self._was_good = True
        """The last request had a good answer."""
        self._power_w = math.inf
        self._on_trial = -1
        self._trials_passed = 0

    @property
    def is_safe(self) -> bool:
        """No model answers: give the safe answer."""
        return self.rung == len(self.ladder.rungs)

    @property
    def is_suspended(self) -> bool:
        """Whether the safe answer is given because of the inputs, with no model at fault."""
        return self._suspended is not None

    @property
    def name(self) -> str:
        """Of what is in charge."""
        return self._name(self.rung)

    @property
    def slowness(self) -> float:
        """By which factor the computer's slow calls are slower than usual."""
        return self._slowness.factor

    def limit_power(self, power_w: float, now: float) -> Change | None:
        """[W] that answering may take from now on, ``inf`` for no limit. The last rung stays,
        however little is left."""
        self._power_w = power_w
        if self.is_safe or self._is_affordable(self.rung):
            return None
        return self._fall(now, f'only {power_w:.3g} W are left for it')

    def deadline_s(self, rung: int) -> float:
        """[s] that a rung may take. The safe answer has the ladder's own deadline."""
        rungs = self.ladder.rungs
        return self.ladder.deadline_s * (rungs[rung].every if rung < len(rungs) else 1)

    def update_rungs(self, rungs: Sequence[Rung], now: float) -> Change | None:
        """Take the times that real inputs have shown."""
        self.ladder = replace(self.ladder, rungs=rungs)
        self._slowness = _slowness_for(self.ladder)
        if self.is_safe or self._fits(self.rung, self._caution.most_of_deadline):
            return None
        return self._fall(now, f'its usual input takes {1e3 * rungs[self.rung].typical_s:.0f} ms')

    def observe(self, rung: int, took_s: float, scale: float = 1.0) -> None:
        """Learn how slow the computer is from a call for which its rung is not to be blamed."""
        if not self.ladder.rungs[rung].is_remote:
            self._slowness.add(took_s, scale * self.ladder.rungs[rung].typical_s)

    def is_held_back(self) -> bool:
        """Whether a better rung is passed over only because recent calls were slow."""
        return any(
            self._is_affordable(rung)
            and self.ladder.rungs[rung].typical_s <= share * self.deadline_s(rung)
            and not self._fits(rung, share)
            for rung in range(self.rung)
            for share in (self._caution.most_to_rise, self._caution.most_of_deadline)
        )

    def record(
        self, rung: int, took_s: float, now: float, flaw: str = '', scale: float = 1.0
    ) -> Change | None:
        """A call has ended, or has been given up after this time.

        Parameters
        ----------
        rung : that was called: the one in charge, or the one on trial.
        flaw : what is wrong with the answer; empty for a sound one.
        scale : how many typical calls an input of this size is worth.
        """
        if self.ladder.is_paced and rung == 0 and not flaw:
            self._correct_best(took_s)
        self.observe(rung, took_s, scale)
        if flaw and flaw != LATE:
            self.rejected, self.last_rejection = self.rejected + 1, flaw
        if not flaw and took_s > self.deadline_s(rung):
            flaw = f'an answer took {1e3 * took_s:.3g} ms of {1e3 * self.deadline_s(rung):.3g}'
        if flaw or rung == self.rung:
            self.flaws[rung] = flaw
        if rung != self.rung:
            return self._tried(rung, now, flaw)
        if flaw:
            return self._failed(now, flaw)
        self._good_at = now
        self._is_new, self._was_good = False, True
        if now > self._changed_at + self._patience[rung]:
            self._patience[rung] = self._caution.patience_s
        if not self._fits(rung, self._caution.most_of_deadline):
            return self._fall(now, f'the computer is {self.slowness:.3g} times slower than usual')
        return self._rise_untried(took_s, now) if self.ladder.is_paced else None

    def begin_request(self, now: float) -> None:
        """For callers that may pause, and to which no old answer is repeated: a pause after a good
        answer is no time without answers, so one failure after it does not end all of them."""
        if self._was_good and now > self._good_at + PAUSE_PERIODS * self.ladder.period_s:
            self._good_at = now
        self._was_good = False

    def may_repeat(self, now: float) -> bool:
        """Whether the last good answer may stand in for one that is missing."""
        return not self.is_safe and now - self._good_at <= self.ladder.last_good_s

    def lapse(self, now: float) -> Change | None:
        """Call it when a question has no good answer: is there any hope for the next?"""
        if self.is_safe or self.may_repeat(now):
            return None
        if self._is_new:
            self._is_new = False
            return None
        age_ms = 1e3 * (now - self._good_at)
        return self._change(len(self.ladder.rungs), now, f'no good answer for {age_ms:.0f} ms')

    def suspend(self, now: float) -> Change | None:
        """Call it in place of asking when no model can answer a question, as it is not finite."""
        if self.is_safe or self.may_repeat(now):
            return None
        suspended = self.rung
        age_ms = 1e3 * (now - self._good_at)
        change = self._change(
            len(self.ladder.rungs), now, f'no question that makes sense for {age_ms:.0f} ms'
        )
        self._suspended = suspended
        return change

    def resume(self, now: float) -> Change | None:
        """Call it before a question that makes sense. No model was to blame, so none is tried
        first."""
        if self._suspended is None:
            return None
        return self._change(self._suspended, now, 'questions make sense again')

    def trial(self, now: float) -> int | None:
        """A better rung that should be called now beside the one in charge; None for none."""
        if now < self._changed_at + self._caution.patience_s:
            return None
        caution = self._caution
        has_waited = now >= self._changed_at + TIGHT_PATIENCE * caution.patience_s
        share = caution.most_of_deadline if has_waited else caution.most_to_rise
        found = next(self._candidates(range(self.rung), now, share), None)
        last = len(self.ladder.rungs) - 1
        if found is None and self.is_safe and now >= self._barred_until[last]:
            # Without calls there is no telling whether the computer has recovered.
            found = last
        if found != self._on_trial:
            self._on_trial = -1 if found is None else found
            self._trials_passed = 0
        return found

    def _rise_untried(self, took_s: float, now: float) -> Change | None:
        """A trial that overlaps a camera's next picture slows both calls, and so would fail on a
        computer that has recovered. Such a rung takes charge, and the pictures are its trial."""
        better = self.trial(now)
        gap_s = self.ladder.period_s * self.ladder.rungs[self.rung].every - took_s
        if better is None or self._expected_s(better) <= gap_s:
            return None
        return self._change(better, now, 'it is expected to be in time again')

    def _correct_best(self, took_s: float) -> None:
        """A quicker call shows that the best rung was timed on a busy computer, as rungs that load
        side by side are. It might otherwise never be predicted to fit."""
        best, *others = self.ladder.rungs
        if (
            0.0 < took_s < best.typical_s
            and best.typical_s > self._caution.most_to_rise * self.deadline_s(0)
        ):
            self.ladder = replace(self.ladder, rungs=[replace(best, typical_s=took_s), *others])

    def _tried(self, rung: int, now: float, flaw: str) -> Change | None:
        """How a trial went; calls of rungs that are neither on trial nor in charge any more tell
        nothing but how slow the computer is."""
        if rung != self._on_trial:
            return None
        if flaw:
            self._bar(rung, now)
            return None
        self._trials_passed += 1
        ladder = self.ladder
        call_s = ladder.period_s if ladder.is_paced else ladder.rungs[0].typical_s
        calls = max(FEWEST_TRIALS, TRIAL_S / call_s)
        if self._trials_passed < min(calls, self._caution.trial_calls):
            return None
        return self._change(rung, now, f'{self._trials_passed} answers on trial were good')

    def _failed(self, now: float, flaw: str) -> Change | None:
        self._bar(self.rung, now)
        if self.ladder.is_paced and flaw == LATE and (rung := self._much_faster(now)):
            return self._change(rung, now, flaw)
        return self._fall(now, flaw) or self.lapse(now)

    def _much_faster(self, now: float) -> int | None:
        """A call that was given up does not tell how slow the computer is, and each further late
        rung would cost a camera another picture."""
        rungs, within = self.ladder.rungs, self._caution.most_of_deadline
        most_s = AFTER_LATE_SHARE * rungs[self.rung].typical_s
        below = self._candidates(range(self.rung + 1, len(rungs)), now, within)
        return next(
            (x for x in below if rungs[x].typical_s <= most_s and rungs[x].every == 1), None
        )

    def _fall(self, now: float, why: str) -> Change | None:
        """To the best rung below that will do, else to the last."""
        below = range(self.rung + 1, len(self.ladder.rungs))
        if not below:
            return None
        within = self._caution.most_of_deadline
        return self._change(next(self._candidates(below, now, within), below[-1]), now, why)

    def _candidates(self, rungs: range, now: float, most_of_deadline: float) -> Iterator[int]:
        for rung in rungs:
            is_free = now >= self._barred_until[rung]
            if is_free and self._is_affordable(rung) and self._fits(rung, most_of_deadline):
                yield rung

    def _fits(self, rung: int, share: float) -> bool:
        return self._expected_s(rung) <= share * self.deadline_s(rung)

    def _expected_s(self, rung: int) -> float:
        """Only its calls can tell whether a server is in time."""
        one = self.ladder.rungs[rung]
        return 0.0 if one.is_remote else one.typical_s * self._slowness.factor

    def _is_affordable(self, rung: int) -> bool:
        one = self.ladder.rungs[rung]
        return one.energy_j <= self._power_w * self.ladder.period_s * one.every

    def _bar(self, rung: int, now: float) -> None:
        if now < self._barred_until[rung]:
            return
        self._barred_until[rung] = now + self._patience[rung]
        self._patience[rung] = min(2.0 * self._patience[rung], self._caution.most_patience_s)

    def _change(self, rung: int, now: float, why: str) -> Change:
        change = Change(self.name, self._name(rung), why, is_worse=rung > self.rung)
        self.rung = rung
        self._suspended = None
        self._changed_at = now
        self._is_new = True
        self._on_trial = -1
        self._trials_passed = 0
        return change

    def _name(self, rung: int) -> str:
        return SAFE if rung == len(self.ladder.rungs) else self.ladder.rungs[rung].name


def _slowness_for(ladder: Ladder) -> Slowness:
    """A slow model's calls are few, so fewer are remembered. One slow call alone never counts."""
    local = next((one for one in ladder.rungs if not one.is_remote), ladder.rungs[0])
    call_s = local.typical_s
    if ladder.is_paced:
        call_s = ladder.period_s * max(one.every for one in ladder.rungs)
    calls = round(min(max(FEWEST_CALLS, MEMORY_S / call_s), MOST_CALLS))
    return Slowness(calls, min(0.95, 1.0 - 1.01 / calls))
