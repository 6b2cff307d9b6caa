# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The models that a robot has loaded. Ladders with the same model have it together, and those that
were not needed for longest make room when all take too much memory.

Ladders served by one `muster_inference`, or with one `ModelCache`, load identical model files once
if their deadlines are equal. They then use that model one at a time, and a failure of the model
affects them all. Their `memory_mb` limits add up.

With `reuse_s` and `alike`, a ladder caches outputs for similar inputs. To compute common features
once, put the shared layers in their own ladder with `reuse_s`, and request `trunk|people` and
`trunk|doors`.
"""

from __future__ import annotations

import hashlib
import math
import threading
from collections import Counter
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from pathlib import Path
from weakref import WeakValueDictionary

from muster.models.selection.hits import Hits
from muster.models.serving.messages import Load
from muster.models.serving.model import Model
from muster.models.serving.model_process import ModelProcess, Seat
from muster.models.serving.network import has_weights_beside
from muster.models.serving.own_model import OwnModel
from muster.models.serving.picture_model import open_model
from muster.models.serving.priority import take_priority

Key = tuple[str, Load]
"""Checksum of a file and how it is run, with its path only where that matters."""


class ModelCache:
    """For the ladders of one process, which may be on different threads."""

    def __init__(self) -> None:
        # What loads a model takes its time, and shall not take that of a control loop.
        self._starter = ThreadPoolExecutor(1, initializer=take_priority, initargs=(0,))
        self._processes: dict[tuple[Key, int], ModelProcess] = {}
        self._own: WeakValueDictionary[Key, Model] = WeakValueDictionary()
        self._rooms: list[float] = []
        self.has_bounds = True
        """Whether there is not room for everything."""
        self._lock = threading.Lock()
        self.hits = Hits()
        """Of ladders that needed a model which they had not, or not for a second."""

    def close(self) -> None:
        """When all ladders are closed."""
        self._starter.shutdown()

    @property
    def processes(self) -> list[ModelProcess]:
        """Those that run."""
        known = list(self._processes.values())
        return [one for one in known if one.seats and not one.is_resting]

    def take(self, ladder: Iterable[tuple[Load, bool]]) -> Iterator[Seat | OwnModel]:
        """The models of a ladder, one after the other.

        Parameters
        ----------
        ladder : each with whether it is to answer in this process.

        A model that is there twice has two processes, as one of them may be to stand in for the
        other.
        """
        seen: Counter[Key] = Counter()
        for load, is_own in ladder:
            key, checked = _identified(load)
            if is_own:
                yield OwnModel(partial(self._open, key, checked))
            else:
                yield self._seat((key, seen[key]), checked)
                seen[key] += 1

    def add_room(self, room_bytes: float) -> None:
        """For the processes of all ladders; ``inf``: they may take what they like."""
        self._rooms.append(room_bytes)
        self.has_bounds = math.inf not in self._rooms

    def remove_room(self, room_bytes: float) -> None:
        """Of a ladder that is closed."""
        self._rooms.remove(room_bytes)
        self.has_bounds = math.inf not in self._rooms

    def make_room(self) -> None:
        """End the processes that were not needed for longest, if all take too much memory. One
        stays beside those in charge: to be on trial, or the next."""
        processes = self.processes
        taken = sum(one.memory_bytes for one in processes)
        idle = [one for one in processes if not any(seat.is_in_charge for seat in one.seats)]
        for one in sorted(idle, key=lambda one: one.wanted_at)[:-1]:
            if taken <= sum(self._rooms):
                break
            if one.lock.acquire(blocking=False):  # else it is in use
                try:
                    if one.seats and not one.is_resting:
                        taken -= one.memory_bytes
                        one.rest()
                finally:
                    one.lock.release()

    def _seat(self, place: tuple[Key, int], load: Load) -> Seat:
        with self._lock:
            process = self._processes.get(place)
            if process is not None:
                with process.lock:
                    if process.seats:
                        self.hits.note(True)
                        return Seat(process)
            self.hits.note(False)
            process = self._processes[place] = ModelProcess(load, self._starter, self.hits)
            return Seat(process)

    def _open(self, key: Key, load: Load) -> Model:
        model = self._own.get(key)
        self.hits.note(model is not None)
        if model is None:
            model = self._own[key] = open_model(load)
        return model


def _identified(load: Load) -> tuple[Key, Load]:
    """What a model is, and the same with the checksum that it must have when it is loaded again:
    nobody shall be answered by another one than at first."""
    place = load.model.resolve()
    try:
        data = load.model.read_bytes()
    except OSError:  # who loads it says why
        return ('', replace(load, model=place)), load
    found = hashlib.sha256(data).hexdigest()
    # Programs may read what lies beside them.
    is_alone = load.model.suffix != '.py' and not has_weights_beside(data)
    key = found, replace(load, model=Path() if is_alone else place, sha256='')
    return key, replace(load, sha256=load.sha256 or found)
