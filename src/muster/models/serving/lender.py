# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves teammates with a second copy of a model, so that they delay none of the robot's own
pictures."""

from __future__ import annotations

import logging
import math
import os
import threading
import time
from functools import partial

from muster.core.types import ConfigurationError
from muster.models.serving.loaded_rungs import LoadedRung
from muster.models.serving.respondent import Respondent
from muster.models.serving.worker_pool import WorkerPool

SHARED_CALLS = 2.5
"""If so many calls fit into the deadline, one copy serves the robot and a teammate."""
IDLE_S = 60.0
"""[s] without a request after which the copy is unloaded."""
RETRY_S = 5.0
_log = logging.getLogger(__name__)


class Lender:
    """For one thread. The copy is loaded and unloaded in the background."""

    def __init__(self, own: WorkerPool) -> None:
        self._own = own
        self._copy: tuple[LoadedRung, WorkerPool] | None = None
        self._thread: threading.Thread | None = None
        self._wanted_at, self._loaded_at = -math.inf, -math.inf

    def pool(self) -> WorkerPool | None:
        """Return the pool for a teammate's request; None if none can take it yet."""
        server, now = self._own.server, time.monotonic()
        rung, self._wanted_at = server.in_charge, now
        if rung is None or SHARED_CALLS * rung.measured_s <= server.file.deadline_s:
            return self._own
        self.tidy()
        if self._copy is not None:
            return self._copy[1]
        workers = server.file.workers or len(os.sched_getaffinity(0)) // rung.entry.threads
        if workers > 1 and not self._is_busy and now > self._loaded_at + RETRY_S:
            self._start(partial(self._load, server, rung))
        return None

    def tidy(self) -> None:
        """Unload a copy that is idle, has failed, or is not of the rung in charge."""
        if self._copy is None or self._is_busy:
            return
        rung, pool = self._copy
        is_idle = time.monotonic() > self._wanted_at + IDLE_S
        if is_idle or pool.server.in_charge is None or rung is not self._own.server.in_charge:
            self._copy = None
            self._start(partial(pool.close))

    def close(self) -> None:
        if self._thread is not None:
            self._thread.join()
        if self._copy is not None:
            self._copy[1].close()

    @property
    def _is_busy(self) -> bool:
        return self._thread is not None and self._thread.is_alive()

    def _start(self, work: partial[None]) -> None:
        self._thread = threading.Thread(target=work, name='lender', daemon=True)
        self._thread.start()

    def _load(self, server: Respondent, rung: LoadedRung) -> None:
        try:
            if server.has_room_for_replica(0):
                self._copy = rung, WorkerPool(partial(server.replica, rung))
        except ConfigurationError as error:
            _log.warning('%s cannot serve teammates: %s', server.file.ladder, error)
        self._loaded_at = time.monotonic()
