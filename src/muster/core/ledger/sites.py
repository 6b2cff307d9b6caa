# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies a new version of the site, and carries renamed places over to all that names them.

The ledger records each version's hash. The client serves the file as it does a model, and asks for
the switch only when all robots that are heard have it, or after 5 s a majority. While the switch
is being recorded, the leader holds other requests back, so none is judged by the wrong map.
"""

from __future__ import annotations

from muster.core.ledger.commands import SetSite
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.section import SHARED, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.site_versions import SiteHistory, SiteVersion
from muster.core.types import asked_by


def set_site(state: LedgerState, command: SetSite) -> Applied:
    """Record the next version, if the present one is still that which the leader compared."""
    history = state.duty.sites or SiteHistory((SiteVersion(1, command.replaces),))
    number = history.current.number
    if command.base != number:
        return reject(state, command.request_id, changed_meanwhile(command.base, number))
    version = SiteVersion(number + 1, command.file, asked_by(command.request_id), command.at)
    state.change_duty(sites=history.extended(version, command.renames, command.in_use))
    carry_renames_over(state)
    data = {'version': version.number, 'sha256': command.file.sha256, 'renames': command.renames}
    change = Change('site_changed', detail=f'version {version.number}', data=data)
    return accept(state, command.request_id, '', change)


def changed_meanwhile(base: int, number: int) -> str:
    """Say why a change that was made for another version is refused."""
    return (
        f'the change was made for version {base} of the site, but the team has version {number}; '
        'get that with `muster site get`, and make the change again'
    )


def carry_renames_over(state: LedgerState) -> None:
    """Replace former names of places in every section."""
    names = state.duty.sites.former_names if state.duty.sites is not None else {}
    for section in state.sections if names else ():
        if section.renamed is not None:
            section.renamed(state, names)


SECTION = Section(
    'site',
    Scope.TEAM,
    fields=fields(SHARED, 'duty.sites'),
    rules={SetSite: set_site},
    renamed=None,
    time_stepped=None,
    restored=None,
)
