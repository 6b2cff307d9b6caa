# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Answers in time: models in a process of their own, watched by a governor.

`answer.outputs` has the outputs by name, and `signature` lists all names, types and shapes.
Outputs are converted to the best rung's types; a rung whose values those cannot hold is refused.
"""

from __future__ import annotations

import logging
import math
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType

import psutil
from numpy.typing import ArrayLike

from muster.core.types import ConfigurationError
from muster.models.selection.governor import DEGRADED, UNUSABLE, Change, Governor
from muster.models.selection.ladder import Ladder
from muster.models.selection.memory import Memory
from muster.models.selection.signature import (
    BAD_INPUT,
    InputError,
    Signature,
    check_axes,
    converted,
    in_order,
)
from muster.models.selection.training import Training
from muster.models.selection.verdict import Shapes, Values, in_rows, misfit
from muster.models.serving.dispatcher import Dispatcher
from muster.models.serving.ladder_file import (
    LadderFile,
    locate_sample,
    read_ladder,
    read_trainings,
)
from muster.models.serving.loaded_rungs import (
    LoadedRung,
    load_rungs,
    mismatch,
    remote_rung,
    signature_of,
    unknown_names,
)
from muster.models.serving.model_cache import ModelCache
from muster.models.serving.model_process import HUNG_S, Seat
from muster.models.serving.priority import is_ordinary, take_priority
from muster.models.serving.shared_arrays import Forms, forms_of, have_forms

IDLE_S = 0.25
"""[s] without a request after which a demoted ladder runs its trials by itself."""
REPLAY_S = 0.02
"""[s] at least between two such calls."""
REPLAY_SHARE = 0.3
"""Of a processor that they may take."""
NO_PRIORITY = (
    '%s has no real-time priority: on a busy computer its answers may be late. The system allows '
    'it with "rtprio 99" in /etc/security/limits.conf, or a container with --ulimit rtprio=99'
)

_log = logging.getLogger(__name__)


@dataclass(frozen=True)
class Answer:
    """To one question."""

    values: tuple[Values, ...]
    """One array for each output of the model; none with a safe answer."""
    rung: str
    """The rung that has computed the values; without new ones, what is in charge."""
    speed_factor: float
    """[0..1] of its speed that the robot may use."""
    is_old: bool = False
    """The last good answer again: there was no new one in time."""
    names: tuple[str, ...] = ()
    """Of the ladder's outputs."""
    reason: str = ''
    """Why there are no values."""

    @property
    def outputs(self) -> dict[str, Values]:
        """The values by name."""
        return {
            self.names[place] if place < len(self.names) else f'output_{place}': values
            for place, values in enumerate(self.values)
        }

    @property
    def is_safe(self) -> bool:
        """No model can be relied on: do what is safe without one."""
        return not self.values


class Respondent:
    """The models of a ladder file, ready to answer. For one thread at a time. The thread that
    makes it has the priority of the ladder until `close`, unless it has a real-time priority of
    its own.

    Parameters
    ----------
    ladder_file : see docs/reference/inference.md.
    on_change : told whenever another rung takes charge; from a background thread if the ladder
        recovers while there are no requests.
    cache : of the process's ladders, which then share what they have in common. It is closed after
        them.
    code_folder : where the file of the user's decoder is; by default beside the ladder file.

    Raises
    ------
    ConfigurationError
        the file has a mistake, or none of its models can be used. Where only some cannot, the
        others do without them, and a warning says so.
    """

    def __init__(
        self,
        ladder_file: Path,
        on_change: Callable[[Change], None] = lambda change: None,
        cache: ModelCache | None = None,
        code_folder: Path | None = None,
    ) -> None:
        file, paths = read_ladder(ladder_file)
        self._sample = locate_sample(ladder_file, file)
        self._code_folder = code_folder or ladder_file.parent
        try:
            self._start(file, paths, read_trainings(ladder_file, file), on_change, cache)
        except _NoLadderError as error:
            raise ConfigurationError(f'{ladder_file}: {error}') from None

    def _start(
        self,
        file: LadderFile,
        paths: Sequence[Path],
        trainings: Sequence[Training | None],
        on_change: Callable[[Change], None],
        cache: ModelCache | None,
        signature: Signature | None = None,
    ) -> None:
        self.file = file
        """The ladder file as it was read."""
        self._on_change = on_change
        self._lock = threading.RLock()
        """Keeps requests and the recovery thread apart."""
        self._is_closed = threading.Event()
        self._recovery: threading.Thread | None = None
        self._rungs: list[LoadedRung] = []
        self.left_out: list[str] = []
        """Why rungs of the file cannot be used."""
        with ExitStack() as ends:
            self._cache = cache or ends.enter_context(closing(ModelCache()))
            room_bytes = 1e6 * file.memory_mb or math.inf
            self._cache.add_room(room_bytes)
            ends.callback(self._cache.remove_room, room_bytes)
            for rung in load_rungs(
                file, paths, trainings, self._cache, self.left_out, self._sample, self._code_folder
            ):
                self._rungs.append(rung)
                ends.callback(rung.model.close)
                self._make_room(0)
            if not self._rungs:
                raise _NoLadderError(f'none of its models can be used: {self.left_out[0]}')
            self._signature = signature or signature_of(self._rungs)
            try:
                if file.rungs[0].is_remote:
                    self._rungs.insert(0, remote_rung(file, self._rungs, trainings[0]))
                    ends.callback(self._rungs[0].model.close)
                for rung in self._rungs:
                    rung.follow(self._signature)
            except ConfigurationError as error:
                raise _NoLadderError(str(error)) from None
            problem = '' if signature else unknown_names(file, self._rungs)
            if problem := problem or mismatch(self._rungs):
                raise _NoLadderError(problem)
            self._ends = ends.pop_all()
            """What `close` is to do, the last first."""
        self._models = [one.model for one in self._rungs]
        self._names = tuple(one.name for one in self._signature.outputs)
        rungs = [one.rung for one in self._rungs]
        ladder = Ladder(
            file.ladder,
            rungs,
            file.period_s,
            file.deadline_s,
            file.stands_in_s,
            is_paced=bool(file.camera),
        )
        self.governor = Governor(ladder, time.monotonic())
        """What decides; for those who want to show it, or to limit its power."""
        self.governor.limit_power(file.power_w or math.inf, time.monotonic())
        self.memory = Memory(file.alike, file.reuse_s)
        self._dispatcher = Dispatcher(file, self._rungs, self.governor, self._tell)
        self._asked_at = 0.0
        self._last: tuple[float, Shapes, tuple[Values, ...]] = (0.0, (), ())
        """The last good output, with its time and the shapes of its input."""
        self._last_caller = ''
        self._fitting: Forms | None = None
        """Types and shapes of the last question that all models can take."""
        self.prioritise_thread()

    def __enter__(self) -> Respondent:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        self.close()

    def close(self) -> None:
        """End the processes that run the models."""
        with self._lock:
            self._is_closed.set()
            self._ends.close()

    def prioritise_thread(self) -> None:
        """Give the calling thread the ladder's priority, until that thread calls `close`."""
        if not self.file.priority or not is_ordinary():
            return
        if take_priority(self.file.priority + 1):
            self._ends.callback(_drop_priority, threading.get_ident())
        else:
            _log.warning(NO_PRIORITY, self.file.ladder)

    @property
    def signature(self) -> Signature:
        """The names, types and shapes of the ladder's inputs and outputs."""
        return self._signature

    @property
    def rungs(self) -> Sequence[LoadedRung]:
        """Those that can be used, best first."""
        return self._rungs

    @property
    def changes_at_load(self) -> list[Change]:
        """The rungs that were left out, or that run without their execution provider. `on_change`
        is not called for these."""
        loaded, serving = {one.rung.name: one.loaded for one in self._rungs}, self.governor.name
        missing = [one.name for one in self.file.rungs if one.name not in loaded]
        return [
            Change(name, serving, why, at_load=UNUSABLE)
            for name, why in zip(missing, self.left_out, strict=True)
        ] + [
            Change(name, serving, f'rung {name!r}: {one.warning}', at_load=DEGRADED)
            for name, one in loaded.items()
            if one.warning
        ]

    @property
    def in_charge(self) -> LoadedRung | None:
        """The rung in charge with its measured time; None with the safe answer."""
        rung = self.governor.rung
        return self._rungs[rung] if rung < len(self._rungs) else None

    @property
    def speed_factor(self) -> float:
        """[0..1] of its speed that the robot may use with what is in charge."""
        rung = self.in_charge
        return self.file.safe_speed_factor if rung is None else rung.rung.speed_factor

    @property
    def deadline_s(self) -> float:
        """[s] that the next request may take: the ladder's deadline, times the rung's `every`."""
        return self.governor.deadline_s(self.governor.rung)

    @property
    def is_batchable(self) -> bool:
        """Whether requests that differ only in their number of rows can be joined."""
        return all(one.loaded.is_batchable for one in self._rungs)

    @property
    def processes(self) -> dict[str, int]:
        """Process ids by rung, for those who watch them; of models that have their own."""
        return {
            one.rung.name: one.model.process.pid
            for one in self._rungs
            if isinstance(one.model, Seat) and not one.model.process.is_resting
        }

    def ask(self, /, *question: ArrayLike, **named: ArrayLike) -> Answer:
        """Answer within the deadline of the ladder, counted from now.

        Parameters
        ----------
        question, named : one array for each input of the models, by position or by name; a single
            row may be a list of numbers.

        Raises
        ------
        InputError
            a ValueError: the models cannot take these arrays. None is blamed for it.
        """
        values = self.read(*question, **named)
        if not self.file.reuse_s:
            return self.ask_models(values)
        remembered = self.recall(values)
        if remembered is not None:
            return remembered
        answer = self.ask_models(values)
        self.remember(values, answer)
        return answer

    def ask_as(self, caller: str, /, *question: ArrayLike, **named: ArrayLike) -> Answer:
        """`ask` for one of several callers, each of which has its own recurrent state."""
        return self.ask_models(self.read(*question, **named), caller)

    def reset(self, caller: str = '') -> None:
        """Have a caller's recurrent state start from zeros again."""
        with self._lock:
            for rung in self._rungs:
                if rung.model.state:
                    rung.model.state.forget(caller)

    def ask_rung(
        self, name: str, values: tuple[Values, ...], caller: str = ''
    ) -> tuple[tuple[Values, ...], str]:
        """The outputs of one rung, whichever is in charge, or else why they are bad. Both are
        empty if it does not answer."""
        rung = [one.rung.name for one in self._rungs].index(name)
        with self._lock:
            until = time.monotonic() + max(self.governor.deadline_s(rung), HUNG_S)
            return self._dispatcher.serve_by(rung, values, until, caller)

    def ask_models(self, values: tuple[Values, ...], caller: str = '') -> Answer:
        """`ask` what `read` has returned, whatever is remembered."""
        until = time.monotonic() + self.deadline_s
        with self._lock:
            try:
                return self._serve(values, until, caller)
            finally:
                self._asked_at = time.monotonic()
                self._make_room(self.governor.rung)

    def recall(self, values: tuple[Values, ...]) -> Answer | None:
        """The answer to a question that hardly differed, if the ladder allows for that."""
        found = self.memory.recall(values, time.monotonic())
        if not found:
            return None
        return Answer(found, self.governor.name, self.speed_factor, names=self._names)

    def remember(self, values: tuple[Values, ...], answer: Answer) -> None:
        """For `recall`."""
        if not answer.is_old and not answer.is_safe:
            self.memory.note(values, answer.values, time.monotonic())

    def read(self, /, *question: ArrayLike, **named: ArrayLike) -> tuple[Values, ...]:
        """A question as models take it; InputError like `ask`. Any thread may call it."""
        if not named and have_forms(question, self._fitting):
            return question  # type: ignore[return-value]
        specs = self._signature.inputs
        values = tuple(map(converted, in_order(specs, question, named), specs))
        values = in_rows(values, self._rungs[0].inputs)
        for problem in filter(None, (misfit(values, one.inputs) for one in self._rungs)):
            raise InputError(f'{", ".join(one.name for one in specs)}: {problem}')
        check_axes(values, specs)
        self._fitting = forms_of(values)
        return values

    def predicted_s(self, elements: int) -> float:
        """[s] that the rung in charge takes for an input of this size; 0 if none is."""
        rung = self.governor.rung
        return self._dispatcher.predicted_s(rung, elements) if rung < len(self._rungs) else 0.0

    def has_room_for_replica(self, replicas: int) -> bool:
        """Whether the rung in charge has a process, and one more copy of it would fit beside so
        many into `memory_mb` and into half of the computer's free memory."""
        rung = self.in_charge
        if rung is None or not isinstance(rung.model, Seat) or self.file.state:
            return False
        try:
            taken = {
                name: psutil.Process(pid).memory_full_info().uss
                for name, pid in self.processes.items()
            }
            size = taken[rung.rung.name]
        except (psutil.Error, KeyError):
            return False
        needed = sum(taken.values()) + (replicas + 1) * size
        is_in_budget = needed <= (1e6 * self.file.memory_mb or math.inf)
        return bool(is_in_budget and size <= psutil.virtual_memory().available / 2)

    def replica(self, rung: LoadedRung) -> Respondent:
        """One rung alone, in a new process, to serve requests beside this ladder. Any thread may
        call it. Raises ConfigurationError if the model cannot be loaded again."""
        entry = rung.entry
        if isinstance(rung.model, Seat):
            entry = entry.model_copy(update={'sha256': rung.model.process.sha256})
        file = self.file.model_copy(
            update={'rungs': (entry,), 'last_good_s': 0.0, 'reuse_s': 0.0, 'workers': 1}
        )
        copy = Respondent.__new__(Respondent)
        copy._sample, copy._code_folder = self._sample, self._code_folder
        copy._start(file, [rung.path], [rung.training], lambda _: None, None, self._signature)
        return copy

    def _serve(self, values: tuple[Values, ...], until: float, caller: str) -> Answer:
        governor = self.governor
        if caller != self._last_caller:
            self._last, self._last_caller = (0.0, (), ()), caller
        if self.file.last_good_s is None:
            governor.begin_request(time.monotonic())
        if not self._dispatcher.admit(values):
            if self.file.last_good_s:
                self._tell(governor.suspend(time.monotonic()))
            return self._stand_in(values, f'{BAD_INPUT}some values are NaN or infinite')
        if governor.is_suspended:
            self._tell(governor.resume(time.monotonic()))
        found, detour = self._dispatcher.serve(values, until, caller)
        self._dispatcher.note_size(values)
        if not found:
            if detour is not None:
                return self._stand_in(
                    values, 'no output in time: a large input, or a busy computer'
                )
            self._tell(governor.lapse(time.monotonic()))
            flaws = zip(governor.ladder.rungs, governor.flaws, strict=True)
            why = '; '.join(f'{rung.name}: {flaw}' for rung, flaw in flaws if flaw)
            return self._stand_in(values, f'no model gave an output in time ({why or "busy"})')
        if governor.is_safe:
            return self._stand_in(values, 'no model gave an output in time')
        if self.file.last_good_s:
            self._last = time.monotonic(), tuple([one.shape for one in values]), found
        rung = self._rungs[self._dispatcher.answered_by].rung
        return Answer(found, rung.name, rung.speed_factor, False, self._names)

    def _stand_in(self, values: tuple[Values, ...], reason: str) -> Answer:
        """The last good output if the ladder asks for that, or else the safe answer."""
        at, shapes, last = self._last
        name = self.governor.name
        if self.governor.is_safe or time.monotonic() - at > (self.file.last_good_s or 0.0):
            self._last = (0.0, (), ())
        elif shapes == tuple([one.shape for one in values]):
            return Answer(last, name, self.speed_factor, True, self._names)
        return Answer((), name, self.file.safe_speed_factor, True, reason=reason)

    def _make_room(self, in_charge: int) -> None:
        if self._cache.has_bounds:
            for place, rung in enumerate(self._rungs):
                rung.model.is_in_charge = place == in_charge
            self._cache.make_room()

    def _tell(self, change: Change | None) -> None:
        if change is None:
            return
        if self.governor.rung and self._recovery is None:
            self._recovery = threading.Thread(target=self._recover, name='recovery', daemon=True)
            self._recovery.start()
        self._on_change(change)

    def _idle_s(self) -> float:
        """A camera's next picture is sure to come, and a call in between would delay it."""
        period_s = self.file.period_s * self.deadline_s / self.file.deadline_s
        return max(IDLE_S, 1.5 * period_s if self.file.camera else 0.0)

    def _recover(self) -> None:
        """Run trials in the gaps between requests, until the best rung is in charge again."""
        pause_s = IDLE_S
        while not self._is_closed.wait(pause_s):
            pause_s = IDLE_S
            # Checked before the lock too, so that a running control loop never waits for it.
            if time.monotonic() < self._asked_at + self._idle_s():
                continue
            with self._lock:
                if self._is_closed.is_set() or not self.governor.rung:
                    self._recovery = None
                    return
                if self.governor.is_suspended:
                    if time.monotonic() > self._asked_at + 2.0 * self.file.period_s:
                        self._tell(self.governor.resume(time.monotonic()))
                elif took_s := self._dispatcher.replay():
                    pause_s = max(REPLAY_S, took_s / REPLAY_SHARE)
                self._make_room(self.governor.rung)


class _NoLadderError(ConfigurationError):
    """The models of a file make no ladder."""


def _drop_priority(thread: int) -> None:
    if threading.get_ident() == thread:
        take_priority(0)
