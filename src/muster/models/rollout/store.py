# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Model files on a robot's disk by their hash, and the versions that they make up."""

from __future__ import annotations

import hashlib
import os
import shutil
from collections.abc import Collection, Iterator
from pathlib import Path

from muster.core.model_versions import ModelFile, Version
from muster.core.transfer.downloader import Download
from muster.core.transfer.messages import PIECE_BYTES, index_bytes
from muster.core.types import StorageError
from muster.models.rollout.folder import ModelFolder
from muster.runtime.storage.reserve import NoRoomError

SYNC_BYTES = 4 * 1024 * 1024
"""Written between syncs. A large backlog would hold up the sync of the log."""


def pieces_of(path: Path) -> Iterator[bytes]:
    with path.open('rb') as file:
        while piece := file.read(PIECE_BYTES):
            yield piece


def describe(path: Path, name: str) -> tuple[ModelFile, bytes]:
    """A file as a version lists it, and its index."""
    whole, index, size = hashlib.sha256(), bytearray(), 0
    for piece in pieces_of(path):
        whole.update(piece)
        index += hashlib.sha256(piece).digest()
        size += len(piece)
    return ModelFile(name, size, whole.hexdigest(), hashlib.sha256(index).hexdigest()), bytes(
        index
    )


def read_range(path: Path, offset: int, length: int) -> bytes:
    """Nothing if the file cannot be read."""
    try:
        with path.open('rb') as file:
            return os.pread(file.fileno(), length, offset)
    except OSError:
        return b''


class ModelStore:
    """For one thread. Methods that write raise OSError, or StorageError with a remedy."""

    def __init__(self, folder: ModelFolder) -> None:
        folder.refuse_newer()
        self._folder = folder
        self._partial: dict[str, int] = {}
        """The verified bytes of files that are arriving."""

    def has(self, version: Version) -> bool:
        return self._folder.ladder_file(version.id).exists()

    def available(self, sha256: str) -> int:
        """The verified bytes of a file."""
        try:
            return (self._folder.files / sha256).stat().st_size
        except OSError:
            return self._partial.get(sha256, 0)

    def read(self, sha256: str, offset: int, length: int) -> bytes:
        path = self._part(sha256) if sha256 in self._partial else self._folder.files / sha256
        return read_range(path, offset, length)

    def fetched(self, version: Version) -> float:
        """[0..1] of a version's bytes."""
        return sum(self.available(file.sha256) for file in version.files) / version.size

    def next_download(self, version: Version) -> Download | None:
        """What is to be fetched next, resumed where it was left. None: the version is ready."""
        download = self.next_file(version)
        if download is None:
            self._assemble(version)
        return download

    def next_file(self, version: Version) -> Download | None:
        """The same, without making a folder of the version."""
        self._folder.create()
        for file in version.files:
            if self._is_whole(file.sha256):
                continue
            self._require_room(version)
            if not self._is_whole(file.index_sha256):
                digest = bytes.fromhex(file.index_sha256)
                download = Download(file.index_sha256, index_bytes(file.size), digest)
            else:
                index = (self._folder.files / file.index_sha256).read_bytes()
                download = Download(file.sha256, file.size, index)
            self._resume(download)
            if download.have < download.size:
                return download
            self.finish(download)
            return self.next_file(version)
        return None

    def append(self, download: Download, pieces: list[bytes]) -> None:
        try:  # the room that it began with may have gone to another store
            self._folder.require_room(sum(map(len, pieces)))
        except NoRoomError:
            self._part(download.sha256).unlink(missing_ok=True)
            self._partial.pop(download.sha256, None)
            raise
        with self._part(download.sha256).open('ab') as file:
            file.writelines(pieces)
            if download.have // SYNC_BYTES != self._partial[download.sha256] // SYNC_BYTES:
                file.flush()
                os.fdatasync(file.fileno())
        self._partial[download.sha256] = download.have

    def finish(self, download: Download) -> None:
        """Read back a file that has arrived whole, and give it its name."""
        part, whole = self._part(download.sha256), hashlib.sha256()
        for piece in pieces_of(part):
            whole.update(piece)
        del self._partial[download.sha256]
        if whole.hexdigest() != download.sha256:
            part.unlink()
            raise StorageError('a file is corrupt: it does not match its hash; roll it out again')
        with part.open('rb') as file:
            os.fsync(file.fileno())
        part.replace(self._folder.files / download.sha256)

    def discard_damaged(self, version: Version) -> bool:
        """Check a stored version again; if a file has changed, have it fetched anew."""
        paths = ((file, self._folder.files / file.sha256) for file in version.files)
        damaged = [at for file, at in paths if at.exists() and describe(at, file.name)[0] != file]
        for path in damaged:
            path.unlink()
        if damaged:
            shutil.rmtree(self._folder.versions / version.id, ignore_errors=True)
        return bool(damaged)

    def keep_only(self, versions: Collection[Version], in_use: Collection[str]) -> None:
        """Delete all but these versions, and the folders of those whose ids are in use."""
        ids = {*in_use, *(version.id for version in versions)}
        files = [file for version in versions for file in version.files]
        hashes = {one for file in files for one in (file.sha256, file.index_sha256)}
        for path in self._folder.versions.glob('*'):
            if path.name not in ids:
                shutil.rmtree(path, ignore_errors=True)
        for sha256 in self.hashes() - hashes:
            self.delete(sha256)

    def hashes(self) -> set[str]:
        """Of all files, whole or not."""
        return {path.stem for path in self._folder.files.glob('*')}

    def delete(self, sha256: str) -> None:
        for path in (
            self._folder.files / sha256,
            self._part(sha256),
            self._folder.files / f'{sha256}.new',
        ):
            path.unlink(missing_ok=True)
        self._partial.pop(sha256, None)

    def _is_whole(self, sha256: str) -> bool:
        return (self._folder.files / sha256).exists()

    def _part(self, sha256: str) -> Path:
        return self._folder.files / f'{sha256}.part'

    def _require_room(self, version: Version) -> None:
        needed = 0
        for file in version.files:
            part = self._part(file.sha256)
            stored = part.stat().st_size if part.exists() else self.available(file.sha256)
            needed += file.size - stored
        self._folder.require_room(needed)

    def _resume(self, download: Download) -> None:
        """Keep the pieces that are right: the end may be torn by a power cut."""
        part = self._part(download.sha256)
        part.touch()
        for piece in pieces_of(part):
            if not download.is_right(piece):
                break
            download.have += len(piece)
        os.truncate(part, download.have)
        self._partial[download.sha256] = download.have

    def _assemble(self, version: Version) -> None:
        """Links, and no symbolic ones: ONNX Runtime refuses weights outside a model's folder."""
        draft = self._folder.versions / f'{version.id}.new'
        shutil.rmtree(draft, ignore_errors=True)
        draft.mkdir(parents=True)
        for file in version.files:
            try:
                os.link(self._folder.files / file.sha256, draft / file.name)
            except OSError:  # a file system without hard links
                self._folder.require_room(file.size)
                shutil.copyfile(self._folder.files / file.sha256, draft / file.name)
        shutil.rmtree(self._folder.versions / version.id, ignore_errors=True)
        draft.replace(self._folder.versions / version.id)
