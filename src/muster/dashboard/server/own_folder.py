# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where an account keeps what the page needs: operators, its own key, and what was done."""

from __future__ import annotations

from pathlib import Path

import click

from muster.runtime.paths import user_path

OPERATORS = 'operators.json'
WEBHOOKS = 'webhooks.json'
DEEDS = 'deeds.jsonl'
REFUSALS = 'refusals.jsonl'
SIGNED_OUT = 'signed_out'


def own_folder() -> Path:
    """`~/.config/muster`, or where XDG_CONFIG_HOME has it; it need not exist."""
    return user_path(click.get_app_dir('muster'))
