# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A model in the process that asks. Nobody has to be woken up for its answer, so it comes however
busy the computer is; but what ends or hangs this model does that to the robot's process, too."""

from __future__ import annotations

import time
from collections.abc import Callable

from muster.core.types import ConfigurationError
from muster.models.selection.state import RecurrentState
from muster.models.selection.verdict import Values
from muster.models.serving.messages import Loaded, Reply
from muster.models.serving.model import Model
from muster.models.serving.model_process import Call, without_state


class OwnModel:
    """To its callers, a `Seat` at a process that has always answered already.

    Parameters
    ----------
    opened : the model; it raises ConfigurationError when there is none.
    """

    def __init__(self, opened: Callable[[], Model]) -> None:
        self._opened = opened
        self.call: Call | None = None
        self.is_in_charge = False
        self.state: RecurrentState | None = None
        self._reply = Reply(0.0)

    def close(self) -> None:
        """There is nothing to end."""

    def load(self, within_s: float) -> Loaded:
        """Load the model, however long that takes, or tell why it cannot be."""
        try:
            self._model = self._opened()
        except ConfigurationError as error:
            return Loaded(trouble=str(error))
        with self._model.lock:
            return self._model.loaded()

    def is_ready(self) -> bool:
        return self.call is None

    def answer(self, question: tuple[Values, ...]) -> Reply:
        """`ask` and `reply` in one."""
        with self._model.lock:
            reply = self._model.answer(self.state.add_to(question) if self.state else question)
            self._model.look_after()
        return without_state(reply, self.state)

    def ask(self, question: tuple[Values, ...], patience_s: float = 0.0) -> None:
        whole = self.state.add_to(question) if self.state else question
        self.call = Call(whole, time.monotonic())
        self._reply = self.answer(question)

    def reply(self, until: float) -> Reply | None:
        self.call = None
        return self._reply
