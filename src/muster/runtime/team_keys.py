# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Creates and finds the key files that a team file names.

Beside the list of operators lies the key with which the team's equipment links sign. A person's
key is not among these files: it stays in that person's account.
"""

from __future__ import annotations

import re
import secrets
import shlex
import time
from pathlib import Path

from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.core.types import ConfigurationError
from muster.runtime.access.key_file import write_keys
from muster.runtime.access.signers import Role, Signer, write_signers
from muster.runtime.access.signing_key import SigningKey, create_key, own_key, own_key_path
from muster.runtime.files.team_file import Team
from muster.runtime.paths import path_beside

LINK = 'equipment'
"""The operator name of equipment links."""


def path_of(name: str, team_file: Path) -> Path:
    """Return the file that `keys` or `operators` names."""
    return path_beside(team_file.parent, name)


def link_key_path(team: Team, team_file: Path) -> Path | None:
    """Return the key of the team's equipment links, if it has one."""
    path = path_of(team.operators, team_file).with_name(f'{LINK}.key') if team.operators else None
    return path if path is not None and path.exists() else None


def missing_keys(team: Team, team_file: Path) -> str:
    """Name the key files that are not there, with the remedy; empty if all are."""
    paths = (path_of(name, team_file) for name in (team.keys, team.operators) if name)
    if not (missing := [str(path) for path in paths if not path.exists()]):
        return ''
    return (
        f'the keys of team {team.team} are missing ({", ".join(missing)}). If the team has keys '
        'elsewhere, copy them here with `scp -rp`. For a team of your own, run '
        f'`muster keys setup {shlex.quote(str(team_file))}`'
    )


def account_key(account: str) -> SigningKey:
    """Return this account's key, which is created if there is none."""
    if own_key_path().exists():
        return own_key()
    name = re.sub('^[^a-z]+|[^a-z0-9_-]', '', account.lower())[:32]
    return create_key(own_key_path(), name if name not in ('', LINK) else 'owner')


def create_missing(team: Team, team_file: Path, owner: SigningKey) -> list[Path]:
    """Write the key files that are not there, and return them. A new list has `owner` as admin.

    A folder that is made for them is private, and git ignores it.

    Raises
    ------
    ConfigurationError
        a file cannot be written.
    """
    written = []
    if team.keys and not (path := path_of(team.keys, team_file)).exists():
        _make_folder(path.parent)
        write_keys(
            path, TeamKeys(team.team, (Key(secrets.token_bytes(SECRET_BYTES), time.time()),))
        )
        written.append(path)
    if team.operators and not (path := path_of(team.operators, team_file)).exists():
        _make_folder(path.parent)
        link_path = path.with_name(f'{LINK}.key')
        if not link_path.exists():
            create_key(link_path, LINK)
            written.append(link_path)
        link = own_key(link_path)
        signers = {link.name: Signer(Role.DISPATCHER, link.public_key)}
        write_signers(path, signers | {owner.name: Signer(Role.ADMIN, owner.public_key)})
        written.append(path)
    return written


def _make_folder(folder: Path) -> None:
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not any(folder.iterdir()):
            (folder / '.gitignore').write_text('*\n')
    except OSError as error:
        raise ConfigurationError(f'{folder} cannot be made ({error.strerror})') from error
