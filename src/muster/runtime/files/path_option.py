# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The type of every argument and option of a command line that names a file or a folder."""

from __future__ import annotations

import os
from typing import Any

import click

from muster.runtime.paths import user_path


class UserPath(click.Path):
    """Checks and returns the path that `user_path` gives."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        return super().convert(os.fspath(user_path(value)) if value else value, param, ctx)
