# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Digests of the code that a campaign's runs execute, so that a change of it is noticed.

A plug-in's digest covers its whole package, and all packages that this imports. Other installed
distributions count by their version. No plug-in is imported for this.
"""

from __future__ import annotations

import ast
import hashlib
import json
import sys
from collections.abc import Iterator, Mapping
from functools import cache, cached_property
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path
from typing import Any

GROUPS = ('muster.allocators', 'muster.costs', 'muster.skills')
SUFFIXES = frozenset({'.py', '.so', '.onnx', '.npy', '.npz', '.pt', '.pkl'})
"""Of code and weights. A package's folder may also hold a campaign's own files and results."""
OWN = 'muster'


@cache
def own_digest() -> str:
    """Return the digest of muster itself, whose version stays while a checkout is edited."""
    return _digest([_read(file) for file in _files(OWN)])


class PluginCode:
    """Reads the installed plug-ins, each once."""

    def __init__(self) -> None:
        entries = (one for group in GROUPS for one in metadata.entry_points(group=group))
        self._entries = sorted(
            (one.name, one.value, package)
            for one in entries
            if (package := one.module.partition('.')[0]) != OWN
        )
        self._digests: dict[str, str] = {}

    def digest(self, settings: Any) -> str:
        """Return the digest of the plug-ins whose names occur in some settings."""
        text = json.dumps(settings) if self._entries else ''
        parts = []
        for name, value, package in (x for x in self._entries if json.dumps(x[0]) in text):
            if package not in self._digests:
                self._digests[package] = _digest(list(self._contents(package, set())))
            parts.append(f'{name}={value}:{self._digests[package]}'.encode())
        return _digest(parts)

    def _contents(self, package: str, seen: set[str]) -> Iterator[bytes]:
        seen.add(package)
        imported: set[str] = set()
        for file in _files(package):
            yield (content := _read(file))
            imported.update(_imports(content) if file.suffix == '.py' else ())
        for name in sorted(imported - sys.stdlib_module_names - {OWN}):
            if name in seen:
                continue
            if any({'site-packages', 'dist-packages'} & {*one.parts} for one in _roots(name)):
                owners = sorted({*self._distributions.get(name, ())})
                if owners:
                    yield from (f'{one}=={metadata.version(one)}'.encode() for one in owners)
                    continue
            yield from self._contents(name, seen)

    @cached_property
    def _distributions(self) -> Mapping[str, list[str]]:
        return metadata.packages_distributions()


def _roots(package: str) -> list[Path]:
    """Return the folders of a top-level package, or the file of a module."""
    try:
        spec = find_spec(package)
    except (ImportError, ValueError):
        return []
    places = (spec.submodule_search_locations or [spec.origin or '']) if spec else ()
    return [Path(one) for one in places if one]


def _files(package: str) -> list[Path]:
    found = (x for root in _roots(package) for x in (root, *sorted(root.rglob('*'))))
    return [one for one in found if one.suffix in SUFFIXES and one.is_file()]


def _read(file: Path) -> bytes:
    """A file that cannot be read is left to the run, which says why it needs it."""
    try:
        return file.read_bytes()
    except OSError:
        return b''


def _imports(source: bytes) -> Iterator[str]:
    try:
        tree = ast.parse(source)
    except (SyntaxError, ValueError):
        return
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (one.name.partition('.')[0] for one in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            yield node.module.partition('.')[0]


def _digest(parts: list[bytes]) -> str:
    whole = hashlib.sha256()
    for part in parts:
        whole.update(hashlib.sha256(part).digest())
    return whole.hexdigest()[:20]
