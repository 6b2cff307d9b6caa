# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The key of an account on this computer: whoever started the page may steer from it.

The key is a file of the account's own, made when it is first needed. The page's address carries
what follows from it, so a click on the address signs in; and it seals what browsers bring back, so
that they stay signed in when the page is served anew.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import os
import secrets
import tempfile
from pathlib import Path

LENGTH = 32
"""Bytes of a key."""


class HouseKey:
    """What can be done with the key.

    Parameters
    ----------
    key : `LENGTH` bytes.
    """

    def __init__(self, key: bytes) -> None:
        self._key = key

    @property
    def token(self) -> str:
        """What the address of the page carries for its owner."""
        return self.seal('the owner signs in')

    def seal(self, text: str) -> str:
        """Proof that a text is from whoever has the key."""
        digest = hashlib.blake2b(text.encode(), key=self._key, digest_size=24).digest()
        return base64.urlsafe_b64encode(digest).decode()


def house_key(folder: Path) -> HouseKey:
    """The key in a folder; one that ends with this process if nothing can be kept there."""
    path = folder / 'page.key'
    try:
        if not path.exists():
            _make(path)
        return HouseKey(path.read_bytes())
    except OSError:
        return HouseKey(secrets.token_bytes(LENGTH))


def _make(path: Path) -> None:
    """Two processes that need it at once end up with the same one."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    descriptor, draft = tempfile.mkstemp(dir=path.parent)
    try:
        with os.fdopen(descriptor, 'wb') as file:
            file.write(secrets.token_bytes(LENGTH))
        with contextlib.suppress(FileExistsError):
            os.link(draft, path)
    finally:
        Path(draft).unlink()
