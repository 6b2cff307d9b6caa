# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads and changes a team's site.

A change has two phases. A check makes every robot fetch the file from the client or from each
other, and read it. The request itself follows when the robots have the file, so that no single
robot is needed for it afterwards.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from msgspec.structs import asdict, replace

from muster.client.errors import NoTeamError, NotFoundError, OutcomeUnknownError, RefusedError
from muster.client.identity import new_request_id
from muster.client.jobs.link import Job, Link
from muster.client.jobs.runner import JobRunner
from muster.client.sites import S_PER_MB, SiteChange, SiteEdit, SiteFile, SiteRecord, compare
from muster.core.model_versions import ModelFile
from muster.core.transfer.messages import describe_bytes
from muster.core.types import ApplySite, ConfigurationError, RequestId, Response
from muster.runtime.files.local_time import with_local_zone
from muster.runtime.files.text_file import decode

ALL_S = 5.0
"""[s] after the leader's answer for which all robots are awaited. Then a majority is enough."""
LARGE_CHARACTERS = 200_000
"""Longer world files are compared in a child process. For shorter ones its start costs more."""


def versions(link: Link) -> Job[list[SiteRecord]]:
    """List the versions that the ledger knows, oldest first."""
    history = (yield from link.controls()).sites
    if history is None:
        listing = yield from link.site()
        return [SiteRecord(version=1, name=listing.name, sha256=listing.sha256)]
    return [
        SiteRecord(version=x.number, name=x.file.name, sha256=x.file.sha256, by=x.by, at=x.at)
        for x in history.versions
    ]


def site_file(link: Link, version: int) -> Job[SiteFile]:
    """Read one version; 0 is the present one."""
    known = yield from versions(link)
    record = next((one for one in reversed(known) if version in (0, one.version)), None)
    if record is None:
        numbers = ', '.join(str(one.version) for one in known)
        raise NotFoundError(f'the site has no version {version}; the team keeps {numbers}')
    listing, history = (yield from link.site()), link.observer.controls.sites
    if listing.sha256 == record.sha256 or history is None:
        return SiteFile(**asdict(record), text=listing.text)
    file = next(one.file for one in history.versions if one.number == record.version)
    return SiteFile(**asdict(record), text=decode((yield from link.fetch(file)), file.name))


async def change_site(
    team: JobRunner[Any], edit: SiteEdit, request_id: RequestId, timeout: float
) -> SiteChange:
    """Check a world file, and apply it unless this is a dry run; RefusedError on a conflict."""
    history = (await team.run(lambda link: link.controls())).sites
    known = {one.file.sha256 for one in history.versions} if history is not None else set()
    edit, file, data = await team.compute(partial(_as_stored, edit, known))
    timeout += S_PER_MB * file.size / 1e6
    try:
        current = await team.run(lambda link: site_file(link, 0))
    except NotFoundError:  # no robot has the team's file any more, which this change may mend
        current = SiteFile(**asdict((await team.run(versions))[-1]), text=edit.text)
    former_names = history.former_names if history is not None else {}
    change = await team.compute(
        partial(compare, current, edit, former_names, file.sha256 in known),
        in_child=len(current.text) + len(edit.text) > LARGE_CHARACTERS,
    )
    if not change.conflicts:
        is_current = file.sha256 == current.sha256
        request = ApplySite(request_id, file)
        if not is_current:
            request = replace(request, renames=edit.renames, base=edit.base or current.version)
        holders: set[str] = set()
        serving = await team.start(lambda link: link.serve(file, data, holders))
        try:
            change = await _ask(team, request, change, holders, edit.dry_run, is_current, timeout)
        finally:
            serving.cancel()
    if change.conflicts and not edit.dry_run:
        raise RefusedError('refused: ' + '\n'.join(change.conflicts))
    return change


def _as_stored(edit: SiteEdit, known: set[str]) -> tuple[SiteEdit, ModelFile, bytes]:
    """A new file gets this computer's time zone. An earlier version keeps its meaning."""
    data = edit.text.encode(errors='replace')
    file = describe_bytes(edit.name, data)[0]
    try:
        text = edit.text if file.sha256 in known else with_local_zone(edit.text)
    except ConfigurationError as error:
        raise RefusedError(f'refused: {edit.name}: {error}') from error
    if text != edit.text:
        data = text.encode(errors='replace')
        edit, file = replace(edit, text=text), describe_bytes(edit.name, data)[0]
    return edit, file, data


async def _ask(
    team: JobRunner[Any],
    request: ApplySite,
    change: SiteChange,
    holders: set[str],
    is_dry_run: bool,
    is_current: bool,
    timeout: float,
) -> SiteChange:
    async def answer_to(one: ApplySite) -> Response | None:
        return (await team.request_all([one], lambda response: None, timeout))[0]

    checked = await answer_to(replace(request, request_id=new_request_id(), is_check=True))
    if checked is None:
        raise NoTeamError(
            f'no leader has read the file within {timeout:.0f} s, so nothing changed; a very '
            'large site needs a longer timeout'
        )
    said = tuple(checked.reason.splitlines())
    if not checked.accepted:
        return replace(change, conflicts=said)
    change = replace(change, warnings=(*change.warnings, *said))
    if is_dry_run:
        return change
    await team.run(lambda link: _await_copies(link, holders, timeout))
    if is_current:
        return change
    applied = await answer_to(request)
    if applied is None:
        raise OutcomeUnknownError(
            f'no answer within {timeout:.0f} s: the outcome of request {request.request_id} is '
            'unknown. It is safe to apply the same file again',
            request.request_id,
        )
    if not applied.accepted:
        return replace(change, conflicts=tuple(applied.reason.splitlines()))
    return replace(change, version=request.base + 1, is_applied=True)


def _await_copies(link: Link, holders: set[str], timeout: float) -> Job[None]:
    began = link.monotonic()
    while True:
        robots = (yield from link.found()).robots
        alive, waited_s = sum(one.is_alive for one in robots), link.monotonic() - began
        alive = max(alive, len(link.observer.robots)) if waited_s < ALL_S else alive
        count = len(holders)
        if count >= (alive if waited_s < ALL_S else len(robots) // 2 + 1):
            return
        if waited_s > timeout:
            raise NoTeamError(
                f'only {count} robots have fetched the file within {timeout:.0f} s, so nothing '
                'changed; see `muster alerts list`'
            )
        yield
