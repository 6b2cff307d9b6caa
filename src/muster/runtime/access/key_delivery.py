# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Brings a key file to where robots look for it, on this computer or, over ssh, on another."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

from muster.core.formats import FIELD, KEYS
from muster.core.types import ConfigurationError
from muster.runtime.access.key_file import read_keys, write_keys

PATIENCE_S = 30.0
"""For one computer."""


def deliver(path: Path, place: str) -> str:
    """Bring a key file to a place; there, too, only its owner can read it.

    Parameters
    ----------
    place : a path, or `HOST:PATH` as ssh and scp take it.

    Returns
    -------
    why it could not be brought there; empty when it was.

    Raises
    ------
    ConfigurationError
        `path` is no key file.
    """
    keys = read_keys(path)
    host, colon, target = place.partition(':')
    if not colon or '/' in host:
        try:
            write_keys(Path(place), keys)
        except ConfigurationError as error:
            return str(error)
        return ''
    fresh, target = shlex.quote(f'{target}.new'), shlex.quote(target)
    stated = shlex.quote(rf's/.*"{FIELD}" *: *\([0-9][0-9]*\).*/\1/p')
    refusal = shlex.quote(f'{place} was written by a newer release: install that release')
    guard = (
        f'v=$(sed -n {stated} 2>/dev/null < {target}); '
        f'if [ "${{v:-1}}" -gt {KEYS.version} ]; then echo {refusal} >&2; exit 1; fi'
    )
    # A file that is left over could have been opened up to others.
    command = f'{guard}; umask 077 && rm -f {fresh} && cat > {fresh} && mv {fresh} {target}'
    try:
        done = subprocess.run(
            ['ssh', '-o', 'BatchMode=yes', '--', host, f'sh -c {shlex.quote(command)}'],
            input=path.read_bytes(),
            capture_output=True,
            timeout=PATIENCE_S,
            check=False,
        )
    except FileNotFoundError:
        return 'there is no `ssh` on this computer'
    except subprocess.TimeoutExpired:
        return f'{host} did not answer within {PATIENCE_S:.0f} s'
    if done.returncode == 0:
        return ''
    said = done.stderr.decode(errors='replace').strip()
    return said or f'ssh ended with status {done.returncode}'
