# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is said between a robot's process and one that runs a model for it.

First comes a `Load`, with the descriptors of a socket for all that follows, and of the memory for
questions and for answers. Then each question is a packet with its `Layout`; the question itself is
in that memory. The process says `Loaded`, and `Answered` to each question.
"""

from __future__ import annotations

import struct
from dataclasses import dataclass, field
from enum import IntEnum
from pathlib import Path
from typing import NamedTuple

from muster.models.selection.latency import Timings
from muster.models.selection.signature import Signature
from muster.models.selection.verdict import Shapes, Values
from muster.models.serving.shared_arrays import Layout
from muster.models.vision.pipeline import PipelineSettings

PACKET_BYTES = 65536
"""At most."""


@dataclass(frozen=True)
class Load:
    """A model, and the checksum that its file must have, if any."""

    model: Path
    sha256: str = ''
    priority: int = 0
    """Real-time priority at which it answers."""
    providers: tuple[str, ...] = ()
    threads: int = 1
    deadline_s: float = 0.0
    """Of its ladder. Only ladders with equal deadlines share a process."""
    provider_options: tuple[tuple[str, str, str], ...] = ()
    """The provider, the name and the value of each."""
    sample: Path | None = None
    pipeline: PipelineSettings | None = None
    build_s: float = 0.0
    """[s] that the first call of each shape may take, since a provider may build an engine."""


@dataclass(frozen=True)
class Loaded:
    """The answer to it."""

    typical_s: float = 0.0
    """[s] that a call takes."""
    trouble: str = ''
    """Why the model cannot be used."""
    inputs: Shapes = ()
    outputs: Shapes = ()
    """Of its answer to a made-up question. Sizes may depend on what it is asked."""
    memory_bytes: int = 0
    """That its process takes and shares with no other."""
    signature: Signature = field(default_factory=Signature)
    has_names: bool = False
    """The signature is the model's own, and not the default for models that declare none."""
    timings: Timings = ()
    """Of inputs of growing size. The first is the one of `typical_s`."""
    is_batchable: bool = False
    """It takes any number of rows, and each row of its outputs depends on that input row alone."""
    provider: str = ''
    warning: str = ''
    """Why it does not run as its rung asks."""
    is_sampled: bool = False
    """It was timed on a real input."""


class Fault(IntEnum):
    """Whose fault a failed call is."""

    MODEL = 0
    INPUT = 1
    UNKNOWN = 2
    """A program raised an exception, yet still handles its probe: a bug, or a bad input."""


SAME = b'='
"""Begins a packet whose arrays have the layout of those before, which saves pickling: alone, it is
a question; followed by `ENDED_AT`, a good answer."""
ENDED_AT = struct.Struct('d')

Answered = tuple[float, str, int, Layout]
"""Like `Reply`, with the layout of the values. A plain tuple, since it is the quickest to send."""


class Reply(NamedTuple):
    """To a question, which is a tuple of arrays, one for each input of the model. The empty
    tuple stands for the model's own probe input."""

    ended_at: float
    """[s] steady clock, which all processes of a computer share."""
    values: tuple[Values, ...] = ()
    trouble: str = ''
    """Why there is no answer."""
    fault: int = Fault.MODEL
