# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why a request of RMF's is not honoured, in the form that RMF's tools show."""

from __future__ import annotations

import enum
from typing import Any

from muster.core.types import MusterError


class Fault(enum.Enum):
    """Codes and categories, as RMF's own nodes use them."""

    UNSUPPORTED = (4, 'Unsupported type')
    MALFORMED = (5, 'Invalid request format')
    UNKNOWN_TOKENS = (7, 'Unknown Tokens')
    REFUSED = (9, 'Not feasible')
    UNKNOWN = (255, 'unknown')


class RequestError(MusterError):
    """A request that cannot be honoured; the message says what could be."""

    def __init__(self, fault: Fault, detail: str) -> None:
        super().__init__(detail)
        self.fault = fault


def error_of(fault: Fault, detail: str) -> dict[str, Any]:
    code, category = fault.value
    return {'code': code, 'category': category, 'detail': detail}
