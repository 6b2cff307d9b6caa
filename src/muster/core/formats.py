# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The version of every format that muster stores, and the refusal of newer data.

Data without a version was written by release 0.1.0 and has version 1. To change a format, raise
its version here, migrate older data in its reader, and add a sample to `tests/formats/samples`.

The formats and their migrations:

- Log and checkpoints, version 3. A log in format 2 continues in a new segment when the robot first
  starts; a kill at any point loses nothing.
- Ledger snapshot, version 2. Fields that version 1 lacks are empty.
- Operators file, version 2. It is rewritten atomically at the next change.
- Archive, version 3. Tables for labels, events and times are added when the robot starts.
- Site and result stores, version 1. A folder without `format.json` gets one when the robot starts.
- All others have version 1: key files, the signer list, the webhooks file, recordings, event logs,
  the model store, YAML files, `located.json`, `stops.json`, learning records, campaign results,
  `limits.json`, backups and `generation.json`.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any

import msgspec

from muster.core.types import UNREADABLE, ConfigurationError, MusterError

FIELD = 'format_version'


@dataclass(frozen=True)
class Format:
    """A stored format, and the version of it that this release writes."""

    name: str
    version: int

    def check(
        self, found: int, where: object, error: type[MusterError] = ConfigurationError
    ) -> None:
        """Raise `error` if the data at `where` has a newer version than this release reads."""
        if found > self.version:
            raise error(
                f'{where}: has {self.name} format {found}, but this muster reads up to format '
                f'{self.version}. It was written by a newer release: install that release'
            )


LOG = Format('log', 3)
"""Version 3 has the framing of version 2, and records that release 0.1.0 would misread."""
SNAPSHOT = Format('ledger snapshot', 2)
"""Snapshots also travel between robots. Write a new version only once every member can read it."""
KEYS = Format('key file', 1)
OPERATORS = Format('operators file', 2)
WEBHOOKS = Format('webhooks file', 1)
SIGNING = Format('signing key and signer list', 1)
RECORDING = Format('recording', 1)
EVENT_LOG = Format('event log', 1)
MODEL_STORE = Format('model store', 1)
SITE_STORE = Format('site store', 1)
RESULT_STORE = Format('result store', 1)
LOCATED = Format('location file', 1)
LIMITS = Format('limits file', 1)
STOPS = Format('stops file', 1)
CAMPAIGN = Format('campaign results', 1)
BACKUP = Format('backup', 1)
GENERATION = Format('generation file', 1)
YAML = Format('YAML file', 1)


class _Versioned(msgspec.Struct):
    format_version: Any = 1


_DECODERS = {
    'json': msgspec.json.Decoder(_Versioned).decode,
    'msgpack': msgspec.msgpack.Decoder(_Versioned).decode,
}


def version_of(data: bytes, encoding: str = 'json') -> int:
    """The version that an encoded mapping states, whatever else it holds; 1 if it states none."""
    try:
        if encoding == 'json' and (found := json.detect_encoding(data)) != 'utf-8':
            data = data.decode(found).encode()
        version = _DECODERS[encoding](data).format_version
    except UNREADABLE:
        return 1
    return version if isinstance(version, int) else 1
