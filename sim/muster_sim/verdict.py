# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The answer to a request: whether it was accepted, whether it took effect, and how that shows."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from muster.core.types import ConfigurationError


class NotYetError(ConfigurationError):
    """A failure cannot begin at this moment, but perhaps later."""


@dataclass(frozen=True)
class Verdict:
    """What became of a request."""

    accepted: bool
    has_bitten: bool
    detail: str
    evidence: Mapping[str, float] = field(default_factory=dict)
    """The numbers behind the sentence, by name; units are in the names unless SI."""
    is_temporary: bool = False
    """The request was refused, but may be accepted later."""


def refusal(reason: str | ConfigurationError) -> Verdict:
    """A request that was not accepted, and why."""
    return Verdict(False, False, str(reason), is_temporary=isinstance(reason, NotYetError))
