# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks this account's operator key, and recommends signed requests where it has none."""

from __future__ import annotations

from muster.core.types import ConfigurationError
from muster.doctor.findings import Finding
from muster.runtime.access.signing_key import own_key, own_key_path

NAME = 'operator key'
ADVICE = (
    'on real robots, set `operators` in the team file, or any process in the domain can give '
    'orders and release an emergency stop'
)


def check_operator_key() -> Finding:
    """A missing key is no fault: simulations need none."""
    path = own_key_path()
    if not path.exists():
        return Finding(NAME, True, f'none; {ADVICE} (`muster operators keygen --help`)')
    try:
        return Finding(NAME, True, f'signs as {own_key().name}; {ADVICE}')
    except ConfigurationError as error:
        return Finding(NAME, False, str(error), f'repair or remove {path}')
