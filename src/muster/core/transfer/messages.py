# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots say to each other about files, and how a file is cut into pieces."""

from __future__ import annotations

import hashlib
import re
from typing import Annotated, TypeAlias

import msgspec

from muster.core.model_versions import ModelFile
from muster.core.types import UNREADABLE, ProtocolError

PIECE_BYTES = 256 * 1024
"""The unit of verification. Larger: a shorter index, and a longer delay at each robot."""
MAX_SEGMENT_BYTES = 32 * 1024
"""The most that one message carries. A datagram holds 64 kB."""
HASH_BYTES = 32
MAX_NAME_LENGTH = 128

Sha256: TypeAlias = Annotated[str, msgspec.Meta(pattern=r'\A[0-9a-f]{64}\Z')]
Offset: TypeAlias = Annotated[int, msgspec.Meta(ge=0, le=2**40)]


class _Message(msgspec.Struct, frozen=True, array_like=True, tag=True):
    sha256: Sha256


class Query(_Message, frozen=True):
    """To everybody: who has more of this file?"""

    have: Offset


class Offer(_Message, frozen=True):
    """The sender has more, and serves nobody."""


class Busy(_Message, frozen=True):
    """The sender serves another robot."""


class Fetch(_Message, frozen=True):
    offset: Offset
    length: Annotated[int, msgspec.Meta(ge=1, le=MAX_SEGMENT_BYTES)]


class Data(_Message, frozen=True):
    """The reply to a `Fetch`; without data if the sender does not have them yet."""

    offset: Offset
    available: Offset
    """[B] of the file that the sender has."""
    sent_at: Annotated[float, msgspec.Meta(ge=-1e11, le=1e11)]
    """[s] on the sender's steady clock."""
    data: bytes


Message: TypeAlias = Query | Offer | Busy | Fetch | Data
Outgoing: TypeAlias = tuple[str, Message]
"""The recipient, or '' for everybody, and the message."""
_DECODER = msgspec.msgpack.Decoder(Message)


def decode_file_message(payload: bytes | memoryview) -> Message:
    """ProtocolError if the payload is none."""
    try:
        message: Message = _DECODER.decode(payload)
    except UNREADABLE as error:
        raise ProtocolError(f'not a message about a file: {error}') from error
    return message


def describe_bytes(name: str, data: bytes) -> tuple[ModelFile, bytes]:
    """Return the description of a file that is in memory, and its index."""
    starts = range(0, len(data), PIECE_BYTES)
    index = b''.join(hashlib.sha256(data[at : at + PIECE_BYTES]).digest() for at in starts)
    hashes = hashlib.sha256(data).hexdigest(), hashlib.sha256(index).hexdigest()
    return ModelFile(name, len(data), *hashes), index


def file_flaw(file: ModelFile, most_bytes: int) -> str:
    """Say why a file cannot be fetched as it is described; empty if it can."""
    if not all(re.fullmatch('[0-9a-f]{64}', one) for one in (file.sha256, file.index_sha256)):
        return 'its hashes must have 64 hexadecimal digits in lower case'
    if not 1 <= file.size <= most_bytes:
        return f'it has {file.size:,} bytes, but must have 1 to {most_bytes:,}'
    if not (1 <= len(file.name) <= MAX_NAME_LENGTH and file.name.isprintable()):
        return f'its name must have 1 to {MAX_NAME_LENGTH} printable characters'
    return ''


def index_bytes(size: int) -> int:
    """The size of a file's index."""
    return -(-size // PIECE_BYTES) * HASH_BYTES
