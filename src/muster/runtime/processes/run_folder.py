# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a user's processes keep files that need not outlast a reboot."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Mapping
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.paths import user_path


def run_folder(environment: Mapping[str, str] = os.environ) -> Path:
    """The folder for this user's run files: in XDG_RUNTIME_DIR, or in the temporary folder.

    Raises
    ------
    ConfigurationError
        if that folder belongs to somebody else.
    """
    runtime = environment.get('XDG_RUNTIME_DIR', '')
    if runtime and os.access(user_path(runtime), os.W_OK):
        return user_path(runtime) / 'muster'
    folder = Path(tempfile.gettempdir()) / f'muster-{os.getuid()}'
    if folder.exists() and folder.stat().st_uid != os.getuid():
        raise ConfigurationError(
            f'{folder} belongs to another user; set XDG_RUNTIME_DIR to a folder of your own'
        )
    return folder
