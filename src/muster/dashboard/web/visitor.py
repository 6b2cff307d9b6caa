# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whoever sent a request."""

from __future__ import annotations

from dataclasses import dataclass

from muster.api.tokens import request_key
from muster.runtime.access.operators import Right


@dataclass(frozen=True)
class Visitor:
    """Somebody who looks at the page."""

    name: str = ''
    """Empty: has not signed in."""
    right: Right | None = None
    is_here: bool = False
    """Whether at the computer that serves the page."""


VISITOR = request_key('visitor', Visitor)
