# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Loads the versions of one ladder that a robot is ordered to run, tries them and swaps them.

All of it happens on a thread of its own. The caller's thread serves requests with `acting`, under
`lock`, and shows each to `observe`. A swap is one assignment between two requests.
"""

from __future__ import annotations

import contextlib
import gc
import logging
import math
import statistics
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import msgspec
import psutil

from muster.core.model_versions import Phase, Version
from muster.core.services.rollout.types.orders import LadderStatus, ModelOrder
from muster.core.types import ConfigurationError
from muster.extensions.rollout.rules.comparison import Comparison
from muster.extensions.rollout.rules.gates import Trial
from muster.extensions.rollout.rules.stages import SILENCE_S
from muster.models.measures import ladder_measures
from muster.models.rollout.folder import ModelFolder, StoredStatus
from muster.models.rollout.package import read_received, require_own_code
from muster.models.rollout.recall_gate import recall_failure
from muster.models.rollout.shadow import LoadedVersion, Served, Shadow, changed_fallbacks
from muster.models.selection.governor import Change
from muster.models.selection.signature import InputError, incompatibility
from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.model_cache import ModelCache
from muster.models.serving.priority import take_priority
from muster.models.serving.respondent import Answer, Respondent

POLL_S = 0.1
REPORT_S = 1.0
MAX_CRASHES = 1
"""One may be a power cut."""
SWITCH_S = 0.0002
"""[s] for which loading may keep the interpreter from a thread that serves requests."""

_log = logging.getLogger(__name__)


class VersionManager:
    """Parameters
    ----------
    own_file : the ladder file that the robot was started with.
    on_change : told when the acting version changes rungs, on the thread that serves.

    Raises
    ------
    ConfigurationError
        like `Respondent`, or another process of the robot runs this ladder.
    """

    def __init__(
        self,
        own_file: Path,
        folder: ModelFolder,
        on_change: Callable[[Change], None],
        cache: ModelCache | None,
    ) -> None:
        self._own_file = own_file
        self._own = read_ladder(own_file)[0]
        self._folder = folder
        self._on_change = on_change
        self.lock = threading.Lock()
        self._claim = folder.claim(self._own.ladder)
        self._candidate: LoadedVersion | None = None
        self._shadow: Shadow | None = None
        self._fallbacks: dict[str, Respondent | None] | None = None
        """Of the candidate, that have yet to pass; None until they have been looked for."""
        self._fallback_copies = contextlib.ExitStack()
        self._latencies: deque[float] = deque(maxlen=50)
        self._unusable: dict[tuple[str, int], str] = {}
        """Why stable versions could not be loaded, by id and the inode of their folder."""
        stored = folder.read_status(self._own.ladder)
        stored = stored or StoredStatus(LadderStatus(ladder=self._own.ladder))
        self.status, self._crashes = stored.status, stored.crashes
        if self._crashes > MAX_CRASHES and self.status.phase is not Phase.FAILED:
            self._set(Phase.FAILED, f'its process has crashed {self._crashes} times with it')
        self._stored, self._stored_at = stored, -math.inf
        orders = folder.read_orders()
        self._renewal, self._renewed_at = orders.renewal, -math.inf
        try:
            order = orders.by_ladder.get(self._own.ladder)
            self._stable = self._load_first(order, stored.stable, cache)
        except BaseException:
            self._claim.close()
            raise
        self.acting = self._stable
        self._wake, self._is_closed = threading.Event(), False
        self._thread = threading.Thread(target=self._run, name='rollout', daemon=True)
        self._thread.start()

    @property
    def is_on_trial(self) -> bool:
        return self._candidate is not None

    def observe(
        self,
        served: LoadedVersion,
        inputs: tuple[Values, ...],
        result: Answer | InputError,
        took_s: float,
        caller: str = '',
    ) -> None:
        """A request was served."""
        if isinstance(result, Answer) and not result.is_old:  # a safe answer runs no model
            self._latencies.append(took_s)
        if (shadow := self._shadow) is None:
            served.rejected = served.respondent.governor.rejected
            return
        shadow.offer(Served(served, inputs, caller, served.call(result, took_s)))
        self._wake.set()

    def close(self) -> None:
        self._is_closed = True
        self._wake.set()
        self._thread.join()
        self._drop_candidate()
        self._store(time.monotonic())
        self._stable.respondent.close()
        self._claim.close()

    def _run(self) -> None:
        due = -math.inf
        while not self._is_closed:
            self._wake.clear()
            try:
                if (shadow := self._shadow) is not None and shadow.has_work:
                    shadow.step(self.acting)
                    self._judge(shadow.trial)
                if (now := time.monotonic()) >= due:
                    due = now + POLL_S
                    self._follow(now)
                    self._store(time.monotonic())
            except Exception as error:  # the robot must go on with what it has
                _log.exception('the roll-out of %s has failed', self._own.ladder)
                self._fail(f'{type(error).__name__}: {error}')
            if self._shadow is None or not self._shadow.has_work:
                self._wake.wait(POLL_S)

    def _follow(self, now: float) -> None:
        orders = self._folder.read_orders()
        if orders.renewal != self._renewal:
            self._renewal, self._renewed_at = orders.renewal, now
        order = orders.by_ladder.get(self._own.ladder)
        if order is None:
            return
        if order.run != self.status.run:
            if self._candidate is not None and self._candidate.id != _id(order.stable):
                self._drop_candidate()
            self._crashes = 0
            self._set(None)
        if (order.run, order.step) != (self.status.run, self.status.step):
            self._shadow = None
            self.status = msgspec.structs.replace(self.status, run=order.run, step=order.step)
        trouble = self._follow_stable(order.stable)
        if order.candidate is None:
            self._drop_candidate()
            self._set(Phase.FAILED if trouble else None, trouble)
        elif self.status.phase is not Phase.FAILED:
            self._follow_candidate(order, order.candidate, now - self._renewed_at < SILENCE_S)

    def _follow_stable(self, version: Version | None) -> str:
        """Returns why the robot cannot run it."""
        wanted = _id(version)
        file = self._folder.ladder_file(wanted) if wanted else self._own_file
        if wanted == self._stable.id or not file.exists():
            return ''
        key = wanted, file.parent.stat().st_mtime_ns
        if key in self._unusable:
            return self._unusable[key]
        if self._candidate is not None and self._candidate.id == wanted:
            loaded, self._candidate = self._candidate, None
        else:
            self._drop_candidate()
            try:
                loaded = self._load_beside(version)
            except ConfigurationError as error:
                self._unusable[key] = str(error)
                return str(error)
        former, self._stable, self._shadow = self._stable, loaded, None
        self._end_fallbacks(None)
        self._act(loaded)
        former.respondent.close()
        return ''

    def _follow_candidate(self, order: ModelOrder, version: Version, is_confirmed: bool) -> None:
        if self._candidate is None:
            if not self._folder.ladder_file(version.id).exists():
                self._set(Phase.FETCHING)
                return
            self._crashes += 1
            self._set(Phase.LOADING)
            self._store(math.inf)
            try:
                self._candidate = self._load_beside(version)
            except ConfigurationError as error:
                self._crashes -= 1
                self._fail(str(error))
            return  # the order may have changed meanwhile
        self._act(self._candidate if order.mode == 'act' and is_confirmed else self._stable)
        if order.mode == 'load' or not is_confirmed:
            self._shadow = None
            self._set(Phase.READY if order.mode == 'load' else Phase.TRYING)
            return
        if self._shadow is None:
            try:
                self._shadow = self._begin_trial(order, self._candidate)
            except ConfigurationError as error:
                self._fail(str(error))
                return
        self._judge(self._shadow.trial)

    def _begin_trial(self, order: ModelOrder, candidate: LoadedVersion) -> Shadow:
        """Fallback rungs are compared until they have passed once, and not while they may act."""
        old, new = self._stable.respondent, candidate.respondent
        if failure := recall_failure(old.file, new.file, order.gates):
            raise ConfigurationError(failure)
        if order.mode == 'act':
            self._end_fallbacks({})
        elif self._fallbacks is None:
            with _without_long_pauses():
                self._fallbacks = changed_fallbacks(old, new, self._fallback_copies)
            take_priority(0)  # `Respondent` has raised that of this thread
        names, fallbacks = [one.name for one in old.signature.outputs], self._fallbacks or {}
        compare = {**self._own.compare, **old.file.compare, **new.file.compare}
        measures = ladder_measures(old.file, new.file, compare, names, self._own_file.parent)
        trial = Trial(
            order.gates,
            old.governor.ladder.deadline_s,
            time.monotonic(),
            partial(Comparison, names, measures),
            fallbacks,
        )
        return Shadow(trial, self._stable, candidate, fallbacks)

    def _end_fallbacks(self, left: dict[str, Respondent | None] | None) -> None:
        if self._fallbacks:
            self._fallbacks.clear()
        self._fallbacks = left
        self._fallback_copies.close()

    def _judge(self, trial: Trial) -> None:
        phase, reason = trial.verdict(time.monotonic())
        if phase is Phase.FAILED:
            self._fail(reason)
        else:
            self._set(phase)
        if phase is Phase.PASSED:
            self._end_fallbacks({})

    def _fail(self, reason: str) -> None:
        self._set(Phase.FAILED, reason)
        self._drop_candidate()

    def _set(self, phase: Phase | None, reason: str = '') -> None:
        self.status = msgspec.structs.replace(self.status, phase=phase, reason=reason)

    def _act(self, version: LoadedVersion) -> None:
        if version is not self.acting:
            with self.lock:
                self.acting = version
                self._latencies.clear()

    def _drop_candidate(self) -> None:
        self._act(self._stable)
        candidate, self._candidate, self._shadow = self._candidate, None, None
        self._end_fallbacks(None)
        if candidate is not None:
            self._crashes = max(self._crashes - 1, 0)
            candidate.respondent.close()

    def _store(self, now: float) -> None:
        respondent = self.acting.respondent
        self.status = msgspec.structs.replace(
            self.status, version=self.acting.id, rung=respondent.governor.name
        )
        stored = StoredStatus(self.status, self._stable.id, self._crashes)
        is_news = stored != self._stored
        if is_news or now >= self._stored_at + REPORT_S:
            rung, latencies = respondent.in_charge, self._latencies.copy()
            latency_s = statistics.median(latencies) if latencies else 0.0
            energy_j = 0.0 if rung is None else rung.entry.energy_j or latency_s * rung.power_w
            status = msgspec.structs.replace(self.status, latency_s=latency_s, energy_j=energy_j)
            with contextlib.suppress(OSError):  # the robot's process reports a full disk
                stored_now = msgspec.structs.replace(stored, status=status)
                self._folder.write_status(stored_now, is_durable=False)
                self._stored, self._stored_at = stored, time.monotonic()

    def _load_first(
        self, order: ModelOrder | None, last: str, cache: ModelCache | None
    ) -> LoadedVersion:
        """What the team runs, else what this robot ran last, else its own file."""
        known = (order.stable, order.kept) if order is not None else ()
        for version in known:
            is_wanted = order is not None and (version is order.stable or _id(version) == last)
            if version is not None and is_wanted and self._folder.ladder_file(version.id).exists():
                try:
                    return self._load(version, cache)
                except ConfigurationError as error:
                    _log.warning('version %s cannot be used: %s', version.id, error)
        return self._load(None, cache)

    def _load_beside(self, version: Version | None) -> LoadedVersion:
        """While the stable version serves."""
        room = min(psutil.virtual_memory().available / 2, 1e6 * self._own.memory_mb or math.inf)
        if version is not None and version.files[-1].size > room:
            largest = version.files[-1]
            raise ConfigurationError(
                f'it is too large: {largest.name} has {largest.size / 1e6:,.0f} MB, but the '
                f"robot's free memory and `memory_mb` leave {room / 1e6:,.0f}"
            )
        with _without_long_pauses():
            loaded = self._load(version)
        take_priority(0)  # `Respondent` has raised that of this thread
        old, new = self._stable.respondent.signature, loaded.respondent.signature
        if version is not None and (misfit := incompatibility(old, new)):
            loaded.respondent.close()
            raise ConfigurationError(f'it is incompatible: {misfit}')
        return loaded

    def _load(self, version: Version | None, cache: ModelCache | None = None) -> LoadedVersion:
        file, ladder = self._own_file, self._own
        if version is not None:
            file = self._folder.ladder_file(version.id)
            ladder = read_received(file, version)
            if ladder.ladder != self._own.ladder:
                raise ConfigurationError(f'it is a version of {ladder.ladder}')
            require_own_code(ladder, self._own)

        def changed(change: Change) -> None:
            if _id(version) == self.acting.id:
                self._on_change(change)

        respondent = Respondent(file, changed, cache, self._own_file.parent)
        loaded = LoadedVersion(_id(version), respondent)
        if version is not None and loaded.respondent.left_out:
            loaded.respondent.close()
            raise ConfigurationError(loaded.respondent.left_out[0])
        return loaded


def _id(version: Version | None) -> str:
    return '' if version is None else version.id


@contextlib.contextmanager
def _without_long_pauses() -> Iterator[None]:
    """Loading must not keep the interpreter from a control loop, as a full collection would."""
    before, was_collecting = sys.getswitchinterval(), gc.isenabled()
    sys.setswitchinterval(min(before, SWITCH_S))
    gc.disable()
    try:
        yield
    finally:
        sys.setswitchinterval(before)
        if was_collecting:
            gc.enable()
