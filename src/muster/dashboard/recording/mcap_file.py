# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One MCAP file: written so that a recorder may be killed at any moment, and read whether or not
it was.

Messages are written in chunks, one at each `flush`. The index that other programs want comes last:
a file whose recorder was killed lacks it, and `mend` writes it.
"""

from __future__ import annotations

import io
import struct
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import Any, BinaryIO

import yaml
import zstandard
from mcap.exceptions import EndOfFile, McapError
from mcap.records import Channel as ChannelRecord
from mcap.records import DataEnd, McapRecord, Message, Metadata, Schema
from mcap.stream_reader import StreamReader
from mcap.writer import MCAP0_MAGIC, CompressionType, Writer

from muster.core.formats import FIELD, RECORDING
from muster.core.types import ConfigurationError
from muster.dashboard.recording.channel import Channel, offered
from muster.dashboard.recording.definitions import definition
from muster.runtime.whole_file import open_replacement

METADATA = 'muster'
"""Name of the metadata record that states the format version."""
FRAME = 9
"""Bytes before the content of a record: one for its kind, eight for its length."""

DAMAGE = (
    McapError,
    zstandard.ZstdError,
    struct.error,
    yaml.YAMLError,
    LookupError,
    ValueError,
    TypeError,
    AttributeError,
    OverflowError,
    MemoryError,
)
"""What comes of reading a damaged file: the library checks little before it uses it."""


@dataclass(frozen=True)
class Said:
    """One message."""

    channel: Channel
    at_ns: int
    """[ns] since the epoch, when it was recorded; for one that is repeated at the beginning of a
    file, when that began."""
    said_ns: int
    """[ns] since the epoch, when it was heard first."""
    data: bytes
    """As it came from the network (CDR)."""

    @property
    def is_repeated(self) -> bool:
        """It was in an earlier file already, and is here as the last word of its topic."""
        return self.said_ns < self.at_ns


class McapFile:
    """A new file.

    Raises
    ------
    FileExistsError
        if there is one of that name.
    """

    def __init__(self, path: Path) -> None:
        self.messages = 0
        self._file: BinaryIO = path.open('xb')
        self._writer = _writer(self._file)
        self._schemas: dict[str, int] = {}
        self._channels: dict[Channel, int] = {}

    @property
    def size(self) -> int:
        """[bytes] written up to the last `flush`."""
        return self._file.tell()

    def add(self, said: Said) -> None:
        """Write one message.

        Raises
        ------
        ConfigurationError
            if the definition of its type is not installed here.
        """
        if said.channel not in self._channels:
            self._channels[said.channel] = self._register(said.channel)
        self._writer.add_message(
            self._channels[said.channel], said.at_ns, said.data, publish_time=said.said_ns
        )
        self.messages += 1

    def _register(self, channel: Channel) -> int:
        if channel.kind not in self._schemas:
            text = definition(channel.kind).encode()
            self._schemas[channel.kind] = self._writer.register_schema(
                channel.kind, 'ros2msg', text
            )
        return self._writer.register_channel(
            channel.topic, 'cdr', self._schemas[channel.kind], channel.metadata
        )

    def flush(self) -> None:
        """From here on, what was added outlives this process."""
        self._writer.flush()

    def close(self) -> None:
        """Write the index, and close the file."""
        self._writer.finish()
        self._file.close()


def is_whole(path: Path) -> bool:
    """Whether a file was closed by its recorder."""
    with path.open('rb') as file:
        file.seek(max(path.stat().st_size - len(MCAP0_MAGIC), len(MCAP0_MAGIC)))
        return file.read() == MCAP0_MAGIC


def read(path: Path) -> Iterator[Said]:
    """The messages of a file, in the order in which they were written.

    Raises
    ------
    ConfigurationError
        if it is damaged otherwise than by having been cut off.
    """
    kinds: dict[int, str] = {}
    channels: dict[int, Channel] = {}
    with _damage_told(path):
        for record in _records(path):
            match record:
                case Schema():
                    kinds[record.id] = record.name
                case ChannelRecord():
                    channels[record.id] = offered(
                        record.topic, kinds[record.schema_id], record.metadata
                    )
                case Message():
                    channel = channels[record.channel_id]
                    yield Said(channel, record.log_time, record.publish_time, record.data)


def refuse_newer(path: Path) -> None:
    """Raise ConfigurationError if a newer release wrote it. The version follows the header."""
    with suppress(OSError, *DAMAGE):
        list(islice(_records(path), 2))


def mend(path: Path) -> None:
    """Write a file that was cut off anew, with its index.

    Raises
    ------
    ConfigurationError
        if it is damaged otherwise.
    """
    refuse_newer(path)
    schemas: dict[int, int] = {}
    channels: dict[int, int] = {}
    with open_replacement(path) as file, _damage_told(path):
        writer = _writer(file)
        for record in _records(path):
            match record:
                case Schema():
                    schemas[record.id] = writer.register_schema(
                        record.name, record.encoding, record.data
                    )
                case ChannelRecord():
                    channels[record.id] = writer.register_channel(
                        record.topic,
                        record.message_encoding,
                        schemas[record.schema_id],
                        record.metadata,
                    )
                case Message():
                    writer.add_message(
                        channels[record.channel_id],
                        record.log_time,
                        record.data,
                        publish_time=record.publish_time,
                    )
        writer.finish()


def _writer(file: BinaryIO) -> Writer:
    writer = Writer(file, compression=CompressionType.ZSTD)
    writer.start(profile='ros2', library='muster')
    writer.add_metadata(METADATA, {FIELD: str(RECORDING.version)})
    return writer


@contextmanager
def _damage_told(path: Path) -> Iterator[None]:
    try:
        yield
    except DAMAGE as error:
        raise ConfigurationError(f'{path}: is damaged, or no recording: {error!r}') from error


def _records(path: Path) -> Iterator[McapRecord]:
    """All before the index."""
    with path.open('rb') as file:
        try:
            for record in StreamReader(_WholeRecords(file), validate_crcs=True).records:
                if isinstance(record, DataEnd):
                    return
                if isinstance(record, Metadata) and record.name == METADATA:
                    RECORDING.check(int(record.metadata[FIELD]), path)
                yield record
        except EndOfFile:
            return


class _WholeRecords(io.RawIOBase):
    """A file up to the end of its last whole record: the reader must not see half of one."""

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        size = file.seek(0, io.SEEK_END)
        end = min(len(MCAP0_MAGIC), size)
        while end + FRAME <= size:
            file.seek(end)
            after = end + FRAME + int.from_bytes(file.read(FRAME)[1:], 'little')
            if after > size:
                break
            end = after
        self._left = end
        file.seek(0)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        data = self._file.read(min(len(buffer), self._left))
        buffer[: len(data)] = data
        self._left -= len(data)
        return len(data)
