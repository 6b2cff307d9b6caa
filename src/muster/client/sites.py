# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The values by which a client reads and changes its team's site, and its checks of a new file."""

from __future__ import annotations

import os
import tempfile
import warnings
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Protocol

import msgspec

from muster.client.errors import RefusedError
from muster.core.types import ConfigurationError
from muster.runtime.files.text_file import InputWarning, decode, read_bytes
from muster.runtime.site_listing import Difference

if TYPE_CHECKING:
    from muster.runtime.files.world_file import World

DEFAULT_NAME = 'world.yaml'
S_PER_MB = 10.0
"""[s] that a change may take longer for each megabyte of its file."""


class SiteRecord(msgspec.Struct, frozen=True, kw_only=True):
    """One version of the site. Version 1 is the file with which the team was started."""

    version: int
    name: str
    sha256: str
    by: str = ''
    at: float = 0.0
    """[s] team time at which it was applied; 0 for version 1."""


class SiteFile(SiteRecord, frozen=True, kw_only=True):
    """One version of the site, with its world file."""

    text: str


class SiteEdit(msgspec.Struct, frozen=True, kw_only=True):
    """A world file that is to replace the team's."""

    text: str
    name: str = DEFAULT_NAME
    renames: dict[str, str] = {}
    base: int = 0
    dry_run: bool = False


class SiteChange(msgspec.Struct, frozen=True, kw_only=True):
    """What a world file changes, and what speaks against it."""

    version: int
    """That the team has afterwards."""
    is_applied: bool = False
    """False after a dry run, and for the file that the team has already."""
    renames: dict[str, str] = {}
    """The new names of places by the old ones: those that were stated, and those found."""
    differences: tuple[Difference, ...] = ()
    conflicts: tuple[str, ...] = ()
    """Each of these prevents the change."""
    warnings: tuple[str, ...] = ()


class SiteSource(Protocol):
    """The part of a transport that reads the versions of the site."""

    async def site_file(self, version: int) -> SiteFile:
        """One version of the site; 0 is the present one."""

    async def site_versions(self) -> list[SiteRecord]: ...


async def rollback_edit(team: SiteSource, version: int, dry_run: bool) -> SiteEdit:
    """Return the edit that restores a version; 0 is the one before the present."""
    known = await team.site_versions()
    if not version and len(known) < 2:
        raise RefusedError('the site has not been changed, so there is no version to go back to')
    old, base = await team.site_file(version or known[-2].version), known[-1].version
    return SiteEdit(text=old.text, name=old.name, base=base, dry_run=dry_run)


def text_of(file: os.PathLike[str]) -> str:
    """Read a file in any encoding that muster takes; ConfigurationError says what is wrong."""
    try:
        return decode(read_bytes(Path(file)), os.fspath(file))
    except ConfigurationError as error:
        raise ConfigurationError(f'{os.fspath(file)}: {error}') from error


def world_of(text: str, name: str = DEFAULT_NAME) -> World:
    """Read the text of a world file; ConfigurationError lists every mistake in it."""
    from muster.runtime.files.world_file import read_stored_world

    with tempfile.TemporaryDirectory() as folder, warnings.catch_warnings():
        warnings.simplefilter('ignore', InputWarning)
        path = Path(folder, DEFAULT_NAME)
        path.write_bytes(text.encode(errors='replace'))
        try:
            return read_stored_world(path)
        except ConfigurationError as error:
            message = str(error).replace(str(path), path.name).replace(path.name, name)
            raise ConfigurationError(message) from None


def compare(
    current: SiteFile, edit: SiteEdit, former_names: Mapping[str, str], is_known: bool
) -> SiteChange:
    """Find the differences, and what `muster check` says about the new file by itself.

    Its errors are conflicts, unless the present site has them too, or the file `is_known` as an
    earlier version. So is a rule that an imported file lacks, unless only rules differ.
    """
    from muster.core.site.renames import find_renames
    from muster.runtime.world_difference import differences
    from muster.sites.dropped_rules import IMPORTED, RULES, dropped_rules
    from muster.sites.world_checks import PREVENT_RUN, Severity, check_world

    try:
        new = world_of(edit.text, edit.name)
    except ConfigurationError as error:
        mistakes = tuple(str(error).splitlines())
        if {f'{edit.name}: {field}: is missing' for field in ('bounds', 'places')} <= {*mistakes}:
            mistakes = (f'{edit.name}: it is no world file; `muster import` makes one of a map',)
        return SiteChange(version=current.version, conflicts=mistakes)
    old = world_of(current.text, current.name)
    poses = ({name: one.pose_of(name) for name in one.places} for one in (old, new))
    renames = find_renames(next(poses), next(poses), edit.renames, former_names)
    findings = check_world(new)
    fatal = [one for one in findings if one.rule in PREVENT_RUN and one.severity is Severity.ERROR]
    if fatal:
        fatal = [] if is_known else sorted({*fatal} - {*check_world(old)}, key=fatal.index)
    found, conflicts = tuple(differences(old, new, renames)), [one.message for one in fatal]
    is_import = edit.text.startswith(f'# {IMPORTED}') and not is_known
    if is_import and not RULES.issuperset(one.field for one in found):
        conflicts += (
            f'the new import lacks {rule}; copy it from `muster site get`, or first remove it in '
            'a change of its own'
            for rule in dropped_rules(old, new)
        )
    return SiteChange(
        version=current.version,
        renames=renames,
        differences=found,
        conflicts=tuple(conflicts),
        warnings=tuple(one.message for one in findings if one not in fatal),
    )
