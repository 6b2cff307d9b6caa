# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where an account keeps what the page needs: operators, its own key, and what was done."""

from __future__ import annotations

from pathlib import Path

import click

OPERATORS = 'operators.json'
WEBHOOKS = 'webhooks.json'
DEEDS = 'deeds.jsonl'
REFUSALS = 'refusals.jsonl'


def own_folder() -> Path:
    """`~/.config/muster`, or where XDG_CONFIG_HOME has it; it need not exist."""
    return Path(click.get_app_dir('muster'))
