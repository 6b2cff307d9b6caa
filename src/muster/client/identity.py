# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Names the user of a client, and makes request ids."""

from __future__ import annotations

import getpass
import os
import uuid


def new_request_id() -> str:
    """One that nobody else uses, and that tells who asked."""
    return f'{account()}/{uuid.uuid4().hex}'


def account() -> str:
    """The name of whoever runs this; their number, where the system has no name for it."""
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return f'user_{os.getuid()}'
