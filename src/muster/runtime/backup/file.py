# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The backup file: a ZIP archive whose manifest has the version and each member's SHA-256.

manifest.json
ledger                          a snapshot of the whole team's ledger
archive.json                    ended tasks, operators' actions and events
sites/SHA256, results/SHA256    files, as the robots keep them
"""

from __future__ import annotations

import hashlib
import hmac
import lzma
import zipfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from itertools import chain, repeat
from pathlib import Path

import msgspec

from muster.core.formats import BACKUP, version_of
from muster.core.ledger.history import Archive
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.receipts import task_number
from muster.core.model_versions import ModelFile
from muster.core.trust.keys import Key
from muster.core.types import UNREADABLE, ConfigurationError, ProtocolError
from muster.runtime.backup.signing import secrets_for, signatures
from muster.runtime.files.limits import MAX_BYTES
from muster.runtime.whole_file import replacing

MANIFEST, LEDGER, ARCHIVE = 'manifest.json', 'ledger', 'archive.json'
SITES, RESULTS = 'sites', 'results'
PIECE_BYTES, SMALL_READ_BYTES = 2**20, 64
_DAMAGE = (zipfile.BadZipFile, zlib.error, lzma.LZMAError, EOFError, KeyError, RuntimeError)


class Manifest(msgspec.Struct, kw_only=True):
    """What a backup is of, and what it holds."""

    format_version: int = BACKUP.version
    team: str = ''
    made_at: float = 0.0
    """[s] since 1970, on the operator's computer."""
    index: int = 0
    term: int = 0
    """Of the last log entry that the ledger includes."""
    missing: list[str] = []
    """What could not be saved, and why."""
    sha256: dict[str, str] = {}
    """By member."""
    nonce: str = ''
    signatures: dict[str, str] = {}
    """Of `signed_content`, by the name of a team key; see `signing`."""

    def signed_content(self) -> bytes:
        """Return the bytes that the signatures cover."""
        where = self.team, self.made_at, self.index, self.term
        return msgspec.json.encode((*where, self.missing, sorted(self.sha256.items())))


class Backup:
    """An open backup file."""

    def __init__(self, path: Path, members: zipfile.ZipFile, manifest: Manifest) -> None:
        self.path, self.manifest, self._members = path, manifest, members
        self.secrets: dict[str, bytes] = {}
        """With these, `writing` signs the manifest. They are not stored."""

    def add(self, name: str, data: bytes) -> None:
        """Write a member."""
        self._members.writestr(_entry(name), data)
        self.manifest.sha256[name] = hashlib.sha256(data).hexdigest()

    def read(self, name: str) -> bytes:
        """Return a member. Like the next methods, it raises ConfigurationError on damage."""
        return b''.join(self._pieces(name))

    def check(self) -> None:
        """Compare every member with its checksum, without holding one in memory."""
        for name in self.manifest.sha256:
            for _ in self._pieces(name):
                pass

    def distrust(self, keys: Iterable[Key]) -> str:
        """Say why these team keys do not vouch for the backup; empty if one does."""
        manifest = self.manifest
        if not manifest.signatures:
            return 'it is not signed, as no backup of release 0.7.0 or earlier is'
        secrets = secrets_for(keys, manifest.nonce, manifest.sha256.get(LEDGER, ''))
        right = signatures(secrets, manifest.signed_content())
        if not (shared := right.keys() & manifest.signatures.keys()):
            return 'it is signed with a key that is retired, revoked or of another team'
        if any(
            hmac.compare_digest(right[x].encode(), manifest.signatures[x].encode()) for x in shared
        ):
            return ''
        return 'it was changed after it was signed'

    def _pieces(self, name: str) -> Iterator[bytes]:
        digest = hashlib.sha256()
        with _errors(self.path):
            for piece in _unpacked(self._members, name):
                digest.update(piece)
                yield piece
            if digest.hexdigest() != self.manifest.sha256[name]:
                raise zipfile.BadZipFile(f'{name} has a wrong checksum')

    def ledger(self) -> Ledger:
        """Return the ledger as it was saved."""
        ledger = Ledger()
        try:
            ledger.restore(self.read(LEDGER))
        except ProtocolError as error:
            raise ConfigurationError(f'{self.path}: {error}') from error
        return ledger

    def history(self) -> list[Archive]:
        """Return all records of the archive at once."""
        return list(self.batches())

    def batches(self) -> Iterator[Archive]:
        """Yield the records of the archive. Only a backup before release 0.6 is read whole."""
        unread, has_lines = bytearray(), False
        with _errors(self.path):
            for piece in self._pieces(ARCHIVE):
                unread += piece
                has_lines = has_lines or unread.startswith(b'[\n{"')
                if has_lines:
                    *lines, unread = unread.split(b'\n')
                    for line in (one for one in lines if one != b'['):
                        yield msgspec.json.decode(line.rstrip(b','), type=Archive)
            if not has_lines:
                yield from msgspec.json.decode(unread, type=list[Archive])

    @contextmanager
    def adding_history(self) -> Iterator[Callable[[Archive], None]]:
        """Yield a function that writes records. They make a JSON list with one on each line."""
        digest, separators = hashlib.sha256(), chain([b'\n'], repeat(b',\n'))

        def put(data: bytes) -> None:
            member.write(data)
            digest.update(data)

        with self._members.open(_entry(ARCHIVE), 'w', force_zip64=True) as member:
            put(b'[')
            yield lambda batch: put(next(separators) + msgspec.json.encode(batch))
            put(b'\n]')
        self.manifest.sha256[ARCHIVE] = digest.hexdigest()

    def count(self, store: str) -> int:
        """Return the number of files of `SITES` or of `RESULTS`."""
        return sum(name.startswith(f'{store}/') for name in self.manifest.sha256)


def named_files(ledger: Ledger, history: Iterable[Archive]) -> dict[str, ModelFile]:
    """Return the files that the records name, by their name in a backup; the newest first."""
    versions = ledger.duty.sites.versions if ledger.duty.sites else ()
    files = {f'{SITES}/{one.file.sha256}': one.file for one in reversed(versions)}
    tasks = chain((task for one in history for task in one.tasks), ledger.tasks.values())
    named = {task_number(x.id): x.result.files for x in tasks if x.result and x.result.files}
    for number in sorted(named, reverse=True):
        files |= {f'{RESULTS}/{file.sha256}': file for file in named[number]}
    return files


def may_replace(path: Path) -> bool:
    """Whether there is nothing at `path` but an empty file or an earlier backup."""
    try:
        if not path.is_file() or not path.stat().st_size:
            return path.is_file() or not path.exists()
        with zipfile.ZipFile(path) as members:
            return {MANIFEST, LEDGER} <= set(members.namelist())
    except (*_DAMAGE, OSError, ValueError):
        return False


@contextmanager
def writing(path: Path) -> Iterator[Backup]:
    """Make a backup. An earlier file stays until the block has ended well."""
    with replacing(path) as file, zipfile.ZipFile(file, 'w') as members:
        backup = Backup(path, members, Manifest())
        yield backup
        backup.manifest.signatures = signatures(backup.secrets, backup.manifest.signed_content())
        members.writestr(_entry(MANIFEST), msgspec.json.encode(backup.manifest))


@contextmanager
def reading(path: Path) -> Iterator[Backup]:
    """Open a backup and check all of it; ConfigurationError if it cannot be used."""
    with _errors(path):
        members = zipfile.ZipFile(path)
    with members:
        with _errors(path):
            data = _manifest_of(members, path.stat().st_size)
        BACKUP.check(version_of(data), path)
        with _errors(path):
            backup = Backup(path, members, msgspec.json.decode(data, type=Manifest))
        backup.check()
        yield backup


def _manifest_of(members: zipfile.ZipFile, size: int) -> bytes:
    """No checksum covers the manifest. It is smaller than the members that it lists."""
    most = max(MAX_BYTES, size)
    if members.getinfo(MANIFEST).file_size > most:
        raise zipfile.BadZipFile(f'its manifest is larger than the limit of {most // 10**6} MB')
    return b''.join(_unpacked(members, MANIFEST))


def _unpacked(members: zipfile.ZipFile, name: str) -> Iterator[bytes]:
    """Yield a member piece by piece. For bzip2 and LZMA, `zipfile` unpacks at once all that it
    has read, so only small reads keep the memory bounded."""
    is_bounded = members.getinfo(name).compress_type in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)
    with members.open(name) as member:
        assert isinstance(member, zipfile.ZipExtFile)
        member.MIN_READ_SIZE = SMALL_READ_BYTES
        while piece := member.read(PIECE_BYTES if is_bounded else SMALL_READ_BYTES):
            yield piece


def _entry(name: str) -> zipfile.ZipInfo:
    """An entry without the date, since ZIP has none before 1980."""
    entry = zipfile.ZipInfo(name)
    entry.compress_type = zipfile.ZIP_DEFLATED
    return entry


@contextmanager
def _errors(path: Path) -> Iterator[None]:
    try:
        yield
    except (*_DAMAGE, *UNREADABLE, OSError, ValueError) as error:
        raise ConfigurationError(
            f'{path} is damaged, unreadable or not made by `muster backup` ({error}): copy it '
            'again, or use another backup'
        ) from error
