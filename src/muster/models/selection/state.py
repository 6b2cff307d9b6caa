# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The state tensors of one recurrent network, carried from call to call for each caller.

Callers neither send nor receive the state. Each rung has its own, which starts from zeros and may
have any shape. Rungs without these inputs have none. Every recurrent fallback also gets each
input, so that it takes over warm: allow for that processor time. A better rung warms up during its
trial.

`ask_as('left_arm', inputs)` keeps a separate state for each of up to 64 callers, and
`reset('left_arm')` clears one. In the node's services, ask for the ladder `grasp#left_arm`, and
use a new name to start again. A recurrent ladder is not batched, cached or shared between robots.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TypeVar

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.signature import Signature
from muster.models.selection.verdict import Values, is_sound

MOST_CALLERS = 64
"""The state of the caller that has been silent longest is dropped first."""

Item = TypeVar('Item')


class RecurrentState:
    """Adds the state to a network's inputs, and takes it out of its outputs.

    Parameters
    ----------
    signature : of the network, with its state tensors.
    state : for each state input, the output that feeds it. Inputs that it lacks are ignored.
    """

    def __init__(self, signature: Signature, state: Mapping[str, str]) -> None:
        self.caller: str | None = None
        """Whose state the next call uses. With None it starts from zeros, and is not kept."""
        self._specs = signature.inputs
        outputs = [one.name for one in signature.outputs]
        self._feeds: dict[int, int] = {}
        """Positions of outputs, by the position of the input that each feeds."""
        for place, spec in enumerate(signature.inputs):
            if spec.name in state:
                if state[spec.name] not in outputs:
                    raise ConfigurationError(
                        f'state feeds {spec.name} from {state[spec.name]!r}, but the outputs are '
                        f'{", ".join(outputs)}'
                    )
                self._feeds[place] = outputs.index(state[spec.name])
        self.names = [signature.inputs[place].name for place in self._feeds]
        """Of the state inputs."""
        self._states: dict[str, tuple[int, dict[int, Values]]] = {}
        """By caller: the number of rows that it sends, and its tensors."""
        self._open: tuple[str | None, int] = None, 0

    def __bool__(self) -> bool:
        """Whether the network has any state."""
        return bool(self._feeds)

    def other_inputs(self, items: Sequence[Item]) -> tuple[Item, ...]:
        """What is listed for each input of the network, without the state."""
        return tuple(one for place, one in enumerate(items) if place not in self._feeds)

    def other_outputs(self, items: Sequence[Item]) -> tuple[Item, ...]:
        """What is listed for each output of the network, without the state."""
        return tuple(one for place, one in enumerate(items) if place not in self._feeds.values())

    def add_to(self, inputs: Sequence[Values]) -> tuple[Values, ...]:
        """Begin a call. A new caller, or another number of rows, starts from zeros."""
        rows = len(inputs[0]) if inputs and inputs[0].ndim else 1
        self._open, whole = (self.caller if inputs else None, rows), list(inputs)
        known_rows, tensors = self._states.get(self.caller, (0, {}))  # type: ignore[arg-type]
        for place in self._feeds if inputs else ():
            spec = self._specs[place]
            if known_rows == rows:
                whole.insert(place, tensors[place])
            else:
                whole.insert(place, np.zeros([size or rows for size in spec.shape], spec.dtype))
        return tuple(whole)

    def take_from(self, outputs: Sequence[Values]) -> tuple[Values, ...]:
        """End the call. A state that is not finite is dropped."""
        caller, rows = self._open
        if caller is not None and outputs:
            self.forget(caller)
            tensors = {place: outputs[source].copy() for place, source in self._feeds.items()}
            if is_sound(list(tensors.values())):
                self._states[caller] = rows, tensors
            if len(self._states) > MOST_CALLERS:
                del self._states[next(iter(self._states))]
        return self.other_outputs(outputs)

    def forget(self, caller: str) -> None:
        """Have a caller start from zeros, whatever a call that is under way returns."""
        self._states.pop(caller, None)
        if self._open[0] == caller:
            self._open = None, 0
