# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries out the remedies that are commands, each only if somebody agrees."""

from __future__ import annotations

import shlex
import subprocess
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

from muster.dashboard.output import echo
from muster.doctor.findings import Finding


def mend(
    findings: Iterable[Finding],
    is_agreed: Callable[[str], bool],
    run: Callable[[Sequence[str]], int] = subprocess.call,
) -> bool:
    """Whether anything was mended, so that it is worth checking again.

    Parameters
    ----------
    is_agreed : asked with what is about to be done.
    run : carries out a command; its exit status.
    """
    is_changed = False
    done: set[Sequence[str]] = set()
    for one in findings:
        if not one.mend or one.mend in done:
            continue
        command = shlex.join(one.mend)
        if not is_agreed(f'{one.name}: run `{command}`?'):
            continue
        done.add(one.mend)
        status = run(one.mend)
        if status:
            echo(f'{one.name}: `{command}` has failed with status {status}', err=True)
        is_changed = is_changed or not status
    return is_changed


def set_up(*targets: str) -> tuple[str, ...]:
    """The command that sets a checkout up, or that completes an installation."""
    root = Path(__file__).parents[3]
    is_checkout = (root / 'tools/bootstrap').is_dir() and (root / 'Makefile').is_file()
    return (
        ('make', '-C', str(root), *targets, 'setup') if is_checkout else (sys.argv[0], 'prepare')
    )
