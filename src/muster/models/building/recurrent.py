# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs a recurrent model over a sequence of samples.

The samples of a recurrent model are one sequence. Its first half calibrates, and its second half
is measured.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.models.building.samples import Sample
from muster.models.selection.state import RecurrentState
from muster.models.serving.onnx_network import OnnxNetwork


def with_state(model: Path, state: Mapping[str, str], feeds: Sequence[Sample]) -> list[Sample]:
    """The samples of one sequence, each with the state that the model has before it."""
    network = OnnxNetwork(model.read_bytes(), model.name, model.parent)
    names = [one.name for one in network.signature.inputs]
    if unknown := [name for name in state if name not in names]:
        raise ConfigurationError(
            f'--state names the input {unknown[0]!r}, but the model takes {", ".join(names)}'
        )
    whole: list[Sample] = []
    carried = RecurrentState(network.signature, state)
    carried.caller = ''
    for feed in feeds:
        inputs = carried.add_to(list(feed.values()))
        whole.append(dict(zip(names, inputs, strict=True)))
        try:
            carried.take_from(network(inputs))
        except Exception as error:  # the library's errors have no common base
            raise ConfigurationError(
                f'the model fails on a sample: {error}; check the samples and --state'
            ) from error
    return whole
