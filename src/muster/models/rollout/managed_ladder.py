# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A ladder that takes part in its team's roll-outs."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

from numpy.typing import ArrayLike

from muster.core.services.rollout.types.orders import LadderStatus
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.versions import VersionManager
from muster.models.selection.governor import Change
from muster.models.selection.signature import InputError
from muster.models.selection.verdict import Values
from muster.models.serving.model_cache import ModelCache
from muster.models.serving.priority import is_ordinary, take_priority
from muster.models.serving.respondent import Answer


class ManagedLadder:
    """Use it like a `Respondent`, whose other attributes it has, from one thread at a time.

    Parameters
    ----------
    ladder_file : what it runs until the team has rolled out a version of that ladder.
    data, robot : as given to this robot's `muster_robot`.
    on_change, cache : as for `Respondent`. A version that is loaded later shares no process.

    Raises
    ------
    ConfigurationError
        like `Respondent`, or another process of the robot runs this ladder.
    """

    def __init__(
        self,
        ladder_file: Path,
        data: Path,
        robot: str,
        on_change: Callable[[Change], None] = lambda change: None,
        cache: ModelCache | None = None,
    ) -> None:
        self._resets: Counter[str] = Counter()
        self._was_ordinary = is_ordinary()
        self._versions = VersionManager(ladder_file, ModelFolder(data, robot), on_change, cache)

    def __enter__(self) -> ManagedLadder:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __getattr__(self, name: str) -> Any:
        if name.startswith('_'):
            raise AttributeError(name)
        return getattr(self._versions.acting.respondent, name)

    @property
    def version(self) -> str:
        """The id of the version that serves; empty for the robot's own ladder file."""
        return self._versions.acting.id

    @property
    def status(self) -> LadderStatus:
        return self._versions.status

    def has_room_for_replica(self, replicas: int) -> bool:
        """Not during a trial: the gates would not see what a replica serves."""
        versions = self._versions
        return not versions.is_on_trial and versions.acting.respondent.has_room_for_replica(
            replicas
        )

    def close(self) -> None:
        """End the processes that run the models."""
        self._versions.close()
        if self._was_ordinary:
            take_priority(0)

    def ask(self, /, *inputs: ArrayLike, **named: ArrayLike) -> Answer:
        """As `Respondent.ask`."""
        values = self.read(*inputs, **named)
        answer: Answer | None = self.recall(values)
        if answer is None:
            answer = self.ask_models(values)
            self.remember(values, answer)
        return answer

    def ask_as(self, caller: str, /, *inputs: ArrayLike, **named: ArrayLike) -> Answer:
        """As `Respondent.ask_as`."""
        return self.ask_models(self.read(*inputs, **named), caller)

    def reset(self, caller: str = '') -> None:
        """As `Respondent.reset`."""
        self._resets[caller] += 1

    def ask_models(self, values: tuple[Values, ...], caller: str = '') -> Answer:
        """As `Respondent.ask_models`."""
        # Under a new name, a caller starts from zeros in both versions at the same request.
        caller = f'{self._resets[caller]} {caller}'
        versions = self._versions
        with versions.lock:
            acting, began_at = versions.acting, time.monotonic()
            try:
                answer = acting.respondent.ask_models(values, caller)
            except InputError as error:
                versions.observe(acting, values, error, 0.0, caller)
                raise
            versions.observe(acting, values, answer, time.monotonic() - began_at, caller)
        return answer
