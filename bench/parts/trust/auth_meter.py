# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures, inside a robot's process, what its coordinator spends on the tags of envelopes.

`install` runs before the robot does. All envelopes are signed and judged on the thread that spins
the coordinator, so that thread's own clock gives both the part and the whole.
"""

from __future__ import annotations

import functools
import hmac
import json
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, TypedDict

from muster.core.coordinator.peers.doorkeeper import Doorkeeper
from muster.core.trust import keyring
from muster.core.trust.keyring import Cover, Keyring, Refusal, all_of

WRITE_EVERY_S = 0.01
"""[s] of the thread's own time, so that writing does not become its main work."""


class Reading(TypedDict):
    """Since the process began."""

    thread_s: float
    """[s] of a processor that the coordinator's thread has had."""
    auth_s: float
    """Of them, for tags."""
    signed: int
    judged: int


def install(path: Path) -> None:
    """From now on, keep the newest reading in a file."""
    reading = Reading(thread_s=0.0, auth_s=0.0, signed=0, judged=0)
    due = 0.0

    def metered(call: Callable[..., Any], count: str) -> Callable[..., Any]:
        @functools.wraps(call)
        def measured(*arguments: Any) -> Any:
            nonlocal due
            began = time.thread_time()
            result = call(*arguments)
            ended = time.thread_time()
            reading['auth_s'] += ended - began
            reading[count] += 1  # type: ignore[literal-required]
            if ended >= due:
                due = ended + WRITE_EVERY_S
                reading['thread_s'] = ended
                fresh = path.with_suffix('.new')
                fresh.write_text(json.dumps(reading), encoding='utf-8')
                fresh.replace(path)
            return result

        return measured

    Keyring.sign = metered(Keyring.sign, 'signed')  # type: ignore[method-assign]
    Doorkeeper.judge = metered(Doorkeeper.judge, 'judged')  # type: ignore[method-assign]


def sign_with_hmac() -> None:
    """From now on, tags are made by HMAC-SHA256."""

    def digest(secret: bytes, text: bytes) -> bytes:
        return hmac.digest(secret, text, 'sha256')[:16]

    keyring._digest = digest


def sign_with_ed25519() -> None:
    """From now on, envelopes bear signatures in place of tags: what robots would do if each had a
    key pair. All have the same one here, which costs as much."""
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

    private = Ed25519PrivateKey.from_private_bytes(bytes(32))
    public = private.public_key()

    def sign(_: Keyring, cover: Cover, payload: bytes) -> bytes:
        return private.sign(all_of(cover, payload))

    def refusal(_: Keyring, cover: Cover, payload: bytes, tag: bytes) -> Refusal | None:
        try:
            public.verify(tag, all_of(cover, payload))
        except InvalidSignature:
            return Refusal.FORGED
        return None

    Keyring.sign = sign  # type: ignore[method-assign]
    Keyring.refusal = refusal  # type: ignore[method-assign]


def read(path: Path) -> Reading:
    """The newest reading."""
    reading: Reading = json.loads(path.read_text(encoding='utf-8'))
    return reading


def spent(before: Sequence[Reading], after: Sequence[Reading]) -> Reading:
    """By all robots together, between two moments."""

    def grown(name: str) -> Any:
        pairs = zip(before, after, strict=True)
        return sum(new[name] - old[name] for old, new in pairs)  # type: ignore[literal-required]

    return Reading(
        thread_s=grown('thread_s'),
        auth_s=grown('auth_s'),
        signed=grown('signed'),
        judged=grown('judged'),
    )
