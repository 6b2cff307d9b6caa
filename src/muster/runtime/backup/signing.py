# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Signs backups with the team's keys, which the computer that makes a backup need not have.

With each copy of its ledger, the leader hands out a random nonce and, for each key, a secret that
is derived from the key, the nonce and that copy. The client signs the manifest with these secrets
and forgets them. A restore derives them again. So a backup cannot be changed without a team key,
and its ledger is one that a leader has handed out.
"""

from __future__ import annotations

import hmac
from collections.abc import Iterable, Mapping

from muster.core.trust.keys import Key

NONCE_BYTES = 16


def secrets_for(keys: Iterable[Key], nonce: str, ledger_sha256: str) -> dict[str, bytes]:
    """Return one backup's secrets by key name. A key that a revoked robot knows gives none."""
    text = f'muster backup 1\n{nonce}\n{ledger_sha256}'.encode()
    return {key.name: hmac.digest(key.secret, text, 'sha256') for key in keys if not key.revoked}


def signatures(secrets: Mapping[str, bytes], content: bytes) -> dict[str, str]:
    """Return the signatures of a manifest's content by key name."""
    return {name: hmac.digest(one, content, 'sha256').hex() for name, one in secrets.items()}
