# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves a robot's requests a second time, with the version that does not act, for the gates.

Every fallback rung that has changed must also pass the gates of bad outputs and disagreement,
before a robot acts on the version. It is compared with the old rung of its name, of which a copy
is loaded meanwhile. A rung with a new name is compared with the old version's outputs. Recurrent
models get every request in order, and are compared from a caller's 51st on, because the new one
starts from zeros.
"""

from __future__ import annotations

import time
from collections import Counter, deque
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path

from muster.extensions.rollout.rules.gates import Call, Trial
from muster.models.rollout.store import describe
from muster.models.selection.signature import InputError
from muster.models.selection.verdict import Values
from muster.models.serving.loaded_rungs import LoadedRung
from muster.models.serving.respondent import Answer, Respondent

WARM_UP = 50
"""Requests of a caller in a row after which two recurrent networks are compared. One of them
starts from zeros, and must first catch up with what the other remembers."""
BACKLOG = 256
"""Requests that wait for a recurrent version, which must see them all in their order."""


@dataclass
class LoadedVersion:
    """One version of the ladder, ready to serve."""

    id: str
    """Empty for the robot's own ladder file."""
    respondent: Respondent
    rejected: int = 0
    """Outputs that its governor had rejected after the last request."""

    def call(self, result: Answer | InputError, took_s: float) -> Call:
        """A request that it has just served or refused, as the gates see it."""
        if isinstance(result, InputError):
            return Call(took_s, flaw=str(result), is_refusal=True)
        governor = self.respondent.governor
        flaw = governor.last_rejection if governor.rejected > self.rejected else ''
        self.rejected = governor.rejected
        outputs = () if result.is_old else [one.copy() for one in result.values]
        return Call(took_s, outputs, result.rung == governor.ladder.rungs[0].name, flaw)


@dataclass(frozen=True)
class Served:
    """A request, and how the acting version served it."""

    version: LoadedVersion
    inputs: tuple[Values, ...]
    caller: str
    call: Call


class Shadow:
    """Of one trial. The serving thread calls `offer`, and the roll-out's thread all else.

    Parameters
    ----------
    fallbacks : the new version's fallback rungs that are to be compared, each with a copy of the
        old rung of its name. One without such a rung is compared with the old version's outputs.
    """

    def __init__(
        self,
        trial: Trial,
        old: LoadedVersion,
        new: LoadedVersion,
        fallbacks: Mapping[str, Respondent | None],
    ) -> None:
        self.trial = trial
        self._old, self._new = old, new
        self._fallbacks = fallbacks
        self._is_recurrent = bool(old.respondent.file.state or new.respondent.file.state)
        self._waiting: deque[Served] = deque(maxlen=BACKLOG if self._is_recurrent else 1)
        self._has_gap = False
        self._in_a_row: Counter[str] = Counter()

    @property
    def has_work(self) -> bool:
        return bool(self._waiting)

    def offer(self, served: Served) -> None:
        """Of requests without state only the newest waits, unless an earlier one has a flaw."""
        if self._is_recurrent:
            self._has_gap = self._has_gap or len(self._waiting) == BACKLOG
            is_wanted = not self._has_gap
        else:
            is_wanted = not any(one.call.flaw for one in self._waiting.copy())
        if is_wanted:
            self._waiting.append(replace(served, inputs=tuple([x.copy() for x in served.inputs])))

    def step(self, acting: LoadedVersion) -> None:
        """Serve the next request that waits."""
        if self._waiting and (served := self._waiting.popleft()).version is acting:
            self._compare(served)
        if self._has_gap and not self._waiting:
            self._in_a_row.clear()
            self._has_gap = False

    def _compare(self, served: Served) -> None:
        is_new = served.version is self._new
        other, began_at = self._old if is_new else self._new, time.monotonic()
        result: Answer | InputError
        try:
            inputs = other.respondent.read(*served.inputs)
            result = other.respondent.ask_models(inputs, served.caller)
        except InputError as error:
            result = error
        second = other.call(result, time.monotonic() - began_at)
        old, new = (second, served.call) if is_new else (served.call, second)
        self._in_a_row[served.caller] += 1
        is_warm = not self._is_recurrent or self._in_a_row[served.caller] > WARM_UP
        self.trial.add(old, new, is_warm)
        if is_new or old.is_refusal or new.is_refusal:
            return
        caller = f'shadow of {served.caller}'
        for rung, before in self._fallbacks.items():
            reference = _ask(before, rung, served.inputs, caller) if before else old
            after = _ask(self._new.respondent, rung, inputs, caller)
            self.trial.add_fallback(rung, reference, after, is_warm)


def changed_fallbacks(
    old: Respondent, new: Respondent, ends: ExitStack
) -> dict[str, Respondent | None]:
    """The `fallbacks` of a `Shadow`. The copies are closed with `ends`."""
    before = {one.rung.name: one for one in old.rungs}
    known = {name: _identity(old, one) for name, one in before.items() if not one.entry.is_remote}
    fallbacks: dict[str, Respondent | None] = {}
    for one in new.rungs[1:]:
        name, identity = one.rung.name, _identity(new, one)
        if name not in known and identity not in known.values():
            fallbacks[name] = None
        elif name in known and identity != known[name]:
            fallbacks[name] = ends.enter_context(old.replica(before[name]))
    return fallbacks


def _identity(ladder: Respondent, rung: LoadedRung) -> object:
    entry, sha256 = rung.entry, describe(rung.path, '')[0].sha256
    return sha256, entry.providers, entry.provider_options, ladder.file.pipeline_of(entry, Path())


def _ask(ladder: Respondent, rung: str, inputs: tuple[Values, ...], caller: str) -> Call:
    outputs, flaw = ladder.ask_rung(rung, inputs, caller)
    return Call(0.0, [one.copy() for one in outputs], flaw=flaw)
