# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Calls the rungs of one ladder, judges their outputs, and tells the governor whose fault a
failure is. Neither a bad input nor an unusually large one is held against a rung. The usual size
is that of the ladder's sample, and later the median of the last requests.

A bad input is recognised as follows.

- Wrong name, rank or size; axes of one name that differ: By the model's signature.
- A value that the model's type cannot hold, such as 1.5 for int64: On conversion. Floats may be
  rounded, integers never.
- Too long, or an index out of range: The network fails on it, but still passes its probe input.
- A Python rung raises, or an output is non-finite: The rung still serves another input, and no
  lower rung serves this one. Ladders with `last_good_s` demote on any non-finite output.
- Too large for the deadline: Real calls have shown that no rung would be in time.
"""

from __future__ import annotations

import statistics
import time
from collections import deque
from collections.abc import Callable, Sequence

from muster.models.selection.governor import LATE, Change, Governor
from muster.models.selection.signature import InputError
from muster.models.selection.training import Strangeness
from muster.models.selection.verdict import NOT_FINITE, Values, is_sound
from muster.models.serving.ladder_file import LadderFile
from muster.models.serving.loaded_rungs import LoadedRung
from muster.models.serving.messages import Fault, Reply
from muster.models.serving.own_model import OwnModel
from muster.models.serving.profiling import elements

Arrays = tuple[Values, ...]

RESERVE = 0.2
"""Of the deadline."""
LARGE_SCALE = 1.5
LARGE_SHARE = 0.05
"""An input is large if it takes `LARGE_SCALE` typical calls, and this share of the deadline."""
FITS = 0.8
"""Share of the deadline that a large input may be predicted to take."""
MOST_SLOWNESS = 3.0
"""Applied to large inputs. The slowness of quick models is mostly a fixed cost per call."""
SIZES, FEWEST_SIZES = 9, 5
"""Requests from which the usual size is taken, and the least number that says anything."""
NEWS = 0.1
"""Weight of the newest call in a rung's measured time."""

WANTED = 'wanted'
"""State of an open call whose reply will be judged."""
REPLAYED = 'replayed'
"""The same for a call that repeats an earlier input."""
GIVEN_UP = 'given up'
"""It was late, which has been held against its rung."""
OVERRUN = 'overrun'
"""Nobody waits for it either, but its rung is busy through no fault of its own."""
WARMING = 'warming'
"""Nobody waits for it: it keeps the state of a recurrent fallback current."""


class Dispatcher:
    """For one thread at a time."""

    def __init__(
        self,
        file: LadderFile,
        rungs: Sequence[LoadedRung],
        governor: Governor,
        tell: Callable[[Change | None], None],
    ) -> None:
        self._rungs = rungs
        self._governor = governor
        self._tell = tell
        self._deadline_s = file.deadline_s
        self._is_control = bool(file.last_good_s)
        self._strangeness = Strangeness([one.training for one in rungs])
        has_own = any(isinstance(one.model, OwnModel) for one in rungs)
        self._reserve_s = RESERVE * file.deadline_s if has_own else 0.0
        """At the end of the deadline, for a model that answers in this process."""
        self._open: dict[int, str] = {}
        """The state of each call whose reply has not been heard, by rung."""
        self._early = {place for place, one in enumerate(rungs) if one.may_start_early}
        self._is_sent = False
        """The rung in charge has the current input already."""
        self._sample: Arrays = ()
        """A copy of the first input that was served well; until then the models' own probes."""
        self._recurrent = [place for place, one in enumerate(rungs) if one.model.state]
        self._caller: str | None = None
        """Whose state recurrent rungs use now; None for calls that only test a rung."""
        self._asked: set[int] = set()
        """The recurrent rungs that have had the current input."""
        self._until = 0.0
        self.answered_by = 0
        """The rung whose outputs `serve` has last returned; it may have lost its charge since."""
        self._is_dynamic = not all(one.is_static for one in rungs)
        self._sizes: deque[int] = deque(maxlen=SIZES)
        sampled = (one.loaded.timings[0][0] for one in rungs if one.loaded.is_sampled)
        self._usual_size = next(sampled, 0)

    def admit(self, inputs: Arrays) -> bool:
        """Whether an input is finite; if so, `serve` must follow. A network in another process
        starts on it during the check, which takes a while for an image."""
        if self._open:
            self._hear_trials()
        rung = self._governor.rung
        self._is_sent = rung in self._early and self._put(rung, inputs)
        if is_sound(inputs):
            return True
        if self._is_sent:
            self._is_sent = False
            self._open[rung] = OVERRUN
        return False

    def serve(self, inputs: Arrays, until: float, caller: str = '') -> tuple[Arrays, int | None]:
        """Have an input served by a time [s, steady clock].

        Returns
        -------
        outputs : empty if there are no good ones.
        detour : the rung that was called because of an input's size, in which case no rung is to
            blame for missing outputs; else None.

        Raises
        ------
        InputError
            the models cannot take the input.
        """
        self._caller, self._until = caller, until
        self._asked.clear()
        detour = None if self._is_sent else self._detour(elements(inputs))
        outputs: Arrays = ()
        if detour is not None:
            reply, took_s = self._call(detour, inputs, until)
            if reply is not None:
                outputs = self._accept(detour, inputs, reply, took_s, until)
                if not outputs and not self._governor.is_safe:
                    detour = None
        if detour is None:
            outputs = self._answer(inputs, until)
        if outputs and not self._sample:
            self._sample = tuple(one.copy() for one in inputs)
        if self._governor.rung:
            self._try_better(inputs)
        for rung in self._recurrent:
            if rung > self._governor.rung and rung not in self._asked:
                self._put(rung, inputs, WARMING)
        return outputs, detour

    def note_size(self, inputs: Arrays) -> None:
        """Learn the usual size, and the times for it, from an input that was not refused."""
        if not self._is_dynamic:
            return
        self._sizes.append(elements(inputs))
        if len(self._sizes) >= FEWEST_SIZES:
            self._usual_size = statistics.median_low(self._sizes)
            if sum(one.adopt_size(self._usual_size) for one in self._rungs):
                rungs = [one.rung for one in self._rungs]
                self._tell(self._governor.update_rungs(rungs, time.monotonic()))

    def serve_by(self, rung: int, inputs: Arrays, until: float, caller: str) -> tuple[Arrays, str]:
        """One rung's outputs, or why they are bad. Neither is held against the rung."""
        self._caller, self._until = caller, until
        reply, _ = self._call(rung, inputs, until)
        if reply is None:
            return (), ''
        flaw = reply.trouble or self._rungs[rung].examiner.out_of_bounds(reply.values)
        return () if flaw else self._rungs[rung].from_model(reply.values), flaw

    def _hear_trials(self) -> None:
        """Take in the replies for which nobody waits."""
        for rung in sorted(self._open):
            if self._rungs[rung].model.call is not None:
                self._hear(rung, time.monotonic())

    def replay(self) -> float:
        """Advance trials while there is no traffic. Returns the seconds that this call costs."""
        governor, self._caller = self._governor, None
        self._hear_trials()
        rung = governor.trial(time.monotonic())
        if rung is not None:
            self._put(rung, self._sample, REPLAYED)
            return self._rungs[rung].measured_s
        if governor.is_safe or not governor.is_held_back():
            return 0.0
        # Only calls can show that the computer is no longer slow.
        rung = governor.rung
        reply, took_s = self._call(
            rung, self._sample, time.monotonic() + governor.deadline_s(rung)
        )
        if reply is not None:
            governor.observe(rung, took_s, self._scale(rung, self._sample, took_s))
        return took_s

    def predicted_s(self, rung: int, size: int) -> float:
        """[s] of a call with an input of so many elements, as slow as the computer is now."""
        return self._rungs[rung].expected_s(size) * min(self._governor.slowness, MOST_SLOWNESS)

    def _is_large(self, rung: int, size: int) -> bool:
        one = self._rungs[rung]
        if size <= LARGE_SCALE * self._usual_size:
            return False
        scale = one.scale(size)
        return scale > LARGE_SCALE and scale * one.rung.typical_s > LARGE_SHARE * self._deadline_s

    def _fits(self, rung: int, size: int) -> bool:
        one = self._rungs[rung]
        if not self._is_large(rung, size) or not (one.is_measured or one.is_known(size)):
            return True
        return self.predicted_s(rung, size) <= FITS * self._deadline_s

    def _scale(self, rung: int, inputs: Arrays, took_s: float) -> float:
        """How many typical calls an input is worth. A size that was never timed says nothing about
        the computer."""
        one, size = self._rungs[rung], elements(inputs)
        if inputs and one.is_known(size):
            return one.scale(size)
        return max(took_s, 1e-9) / one.rung.typical_s if inputs else one.scale(0)

    def _detour(self, size: int) -> int | None:
        """The rung for an input that the one in charge might not serve in time."""
        in_charge = self._governor.rung
        if self._governor.is_safe:
            return None
        if self._open.get(in_charge) != OVERRUN:
            if not self._is_large(in_charge, size):
                return None
            is_known = size <= self._rungs[in_charge].largest_served
            if is_known and self.predicted_s(in_charge, size) <= self._deadline_s / 2:
                return None
        usable = range(in_charge, len(self._rungs))
        for rung in usable:
            if self._fits(rung, size) and self._rungs[rung].model.is_ready():
                return rung
        fastest = min(usable, key=lambda rung: self._rungs[rung].expected_s(size))
        least_s = self._rungs[fastest].expected_s(size) * min(self._governor.slowness, 1.0)
        is_shown = self._rungs[fastest].is_measured and self._rungs[fastest].is_known(size)
        if is_shown and least_s > self._deadline_s and self._is_large(fastest, size):
            raise InputError(
                f'{size} values would take about {1e3 * least_s:.0f} ms, but the deadline is '
                f'{1e3 * self._deadline_s:.0f} ms; send a smaller input, or raise deadline_s'
            )
        return fastest

    def _call(self, rung: int, inputs: Arrays, until: float) -> tuple[Reply | None, float]:
        """A call outside the governor's choice, and its time. Being late is no failure here."""
        model = self._rungs[rung].model
        if self._open.get(rung) == OVERRUN and model.call is not None:
            self._hear(rung, until)
        if not self._put(rung, inputs):
            return None, 0.0
        call = model.call
        assert call is not None
        reply = model.reply(until)
        if reply is not None:
            del self._open[rung]
            return reply, reply.ended_at - call.sent_at
        took_s = time.monotonic() - call.sent_at
        self._governor.observe(rung, took_s, self._scale(rung, inputs, took_s))
        self._open[rung] = OVERRUN
        return None, took_s

    def _answer(self, inputs: Arrays, until: float) -> Arrays:
        """By the rung in charge, or by those below while there is time; empty for none."""
        governor = self._governor
        asked = -1
        while asked != governor.rung and not governor.is_safe:
            asked = governor.rung
            model = self._rungs[asked].model
            if isinstance(model, OwnModel):
                found = self._answer_here(asked, model, inputs, until)
                if found:
                    return found
            elif self._is_sent or self._put(asked, inputs):
                self._is_sent = False
                heard = self._wait(asked, until - self._reserve_s)
                if heard is not None and (found := self._accept(asked, inputs, *heard, until)):
                    return found
            if time.monotonic() >= until - self._reserve_s:
                break
        return self._bridge(inputs, asked, until)

    def _bridge(self, inputs: Arrays, asked: int, until: float) -> Arrays:
        """By the first rung below that answers in this process, whoever is in charge."""
        for rung in range(asked + 1, len(self._rungs)):
            model = self._rungs[rung].model
            if isinstance(model, OwnModel):
                return self._answer_here(rung, model, inputs, until)
        return ()

    def _answer_here(self, rung: int, model: OwnModel, inputs: Arrays, until: float) -> Arrays:
        """By a model in this process; empty if the answer is not good."""
        began_at = time.monotonic()
        self._choose_state(rung)
        reply = model.answer(self._rungs[rung].to_model(inputs))
        return self._accept(rung, inputs, reply, reply.ended_at - began_at, until)

    def _try_better(self, inputs: Arrays) -> None:
        """Put the question to the rung on trial, which answers while nobody waits."""
        rung = self._governor.trial(time.monotonic())
        if rung is not None and self._fits(rung, elements(inputs)):
            self._put(rung, inputs)

    def _put(self, rung: int, inputs: Arrays, state: str = WANTED) -> bool:
        """Open a call, unless the rung is busy or still loading."""
        one = self._rungs[rung]
        if self._open.get(rung) == WARMING and one.model.call is not None:
            one.model.reply(min(self._until, time.monotonic() + RESERVE * self._deadline_s))
        if not one.model.is_ready():
            return False
        self._choose_state(rung)
        one.model.ask(one.to_model(inputs), 2.0 * self._governor.deadline_s(rung))
        self._open[rung] = state
        return True

    def _choose_state(self, rung: int) -> None:
        if state := self._rungs[rung].model.state:
            state.caller = self._caller
            if self._caller is not None:
                self._asked.add(rung)

    def _wait(self, rung: int, until: float) -> tuple[Reply, float] | None:
        """The reply to a rung's open call and its time, if it comes in time and is wanted."""
        model = self._rungs[rung].model
        call = model.call
        assert call is not None
        is_wanted = self._open[rung] in (WANTED, REPLAYED)
        reply = model.reply(until)
        if reply is None:
            waited_s = time.monotonic() - call.sent_at
            # Asked in the place of another, it may have had too little time.
            if is_wanted and waited_s >= self._governor.deadline_s(rung) - self._reserve_s:
                self._open[rung] = GIVEN_UP
                self._record(rung, self._rungs[rung].inputs_of(call), waited_s, LATE)
            return None
        took_s = reply.ended_at - call.sent_at
        if self._open.pop(rung) == OVERRUN and reply.trouble and reply.fault == Fault.MODEL:
            self._record(rung, self._rungs[rung].inputs_of(call), took_s, reply.trouble)
        return (reply, took_s) if is_wanted else None

    def _hear(self, rung: int, until: float) -> None:
        """Judge a call whose outputs nobody uses."""
        call = self._rungs[rung].model.call
        assert call is not None
        is_replayed = self._open[rung] == REPLAYED
        heard = self._wait(rung, until)
        if heard is None:
            return
        reply, took_s = heard
        if reply.fault == Fault.INPUT or (reply.fault == Fault.UNKNOWN and self._governor.is_safe):
            return
        if is_replayed:
            flaw = reply.trouble or self._rungs[rung].examiner.out_of_bounds(reply.values)
        else:
            flaw = self._flaw(rung, self._rungs[rung].inputs_of(call), reply)
        self._record(rung, self._rungs[rung].inputs_of(call), took_s, flaw)

    def _accept(
        self, rung: int, inputs: Arrays, reply: Reply, took_s: float, until: float
    ) -> Arrays:
        """A reply's outputs if they are good, else none. Raises InputError like `serve`."""
        one = self._rungs[rung]
        flaw = self._flaw(rung, inputs, reply)
        if flaw and self._is_input_bad(rung, inputs, reply, flaw, until):
            shapes = ', '.join(str(values.shape) for values in inputs)
            raise InputError(f'rung {one.rung.name!r} cannot take this input of {shapes}: {flaw}')
        self._record(rung, inputs, took_s, flaw)
        self.answered_by = rung
        return () if flaw else one.from_model(reply.values)

    def _flaw(self, rung: int, inputs: Arrays, reply: Reply) -> str:
        return (
            reply.trouble
            or self._rungs[rung].examiner.flaw(rung, inputs, reply.values)
            or self._strangeness.flaw(rung, inputs)
        )

    def _is_input_bad(
        self, rung: int, inputs: Arrays, reply: Reply, flaw: str, until: float
    ) -> bool:
        """Where the model cannot tell, an input is bad if the rung still serves another one, and
        no rung below serves this one. A control loop has no time to find that out for outputs."""
        if reply.fault == Fault.INPUT:
            return True
        if reply.fault != Fault.UNKNOWN:
            is_suspect = flaw == NOT_FINITE and self._sample and not self._is_control
            if not is_suspect or not self._serves(rung, self._sample, until):
                return False
        below = range(rung + 1, len(self._rungs))
        return all(self._serves(lower, inputs, until) is False for lower in below)

    def _serves(self, rung: int, inputs: Arrays, until: float) -> bool | None:
        """Whether a rung gives valid outputs; None if it does not reply."""
        caller, self._caller = self._caller, None
        reply, _ = self._call(rung, inputs, until)
        self._caller = caller
        if reply is None:
            return None
        return not (reply.trouble or self._rungs[rung].examiner.out_of_bounds(reply.values))

    def _record(self, rung: int, inputs: Arrays, took_s: float, flaw: str) -> None:
        one, size = self._rungs[rung], elements(inputs)
        if not flaw:
            one.measured_s += (NEWS if one.largest_served else 1.0) * (took_s - one.measured_s)
            if size > one.largest_served:
                one.largest_served = size
            if inputs and took_s <= self._deadline_s:
                one.learn(size, took_s, self._governor.slowness)
            if took_s > self._deadline_s and self._is_large(rung, size):
                self._governor.observe(rung, took_s, self._scale(rung, inputs, took_s))
                return
        scale = self._scale(rung, inputs, took_s)
        self._tell(self._governor.record(rung, took_s, time.monotonic(), flaw, scale))
