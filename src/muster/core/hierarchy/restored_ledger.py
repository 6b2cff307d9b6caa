# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the ledger of a backup into the ledger with which a restored team begins.

The team went on after the backup. So what was asked for and what had ended is kept, and nothing is
kept about who was where, held what or did what at that moment.

A mission resumes from the step that the backup recorded. Its remaining `once` steps and commands
may have run since, so each raises `outcome_unknown` first: answer `done`, or `repeat` if it has
not run. Tasks that set out together, and the parts of a hand-over, resume together. A cancellation
has its usual effects: a begun mission runs its `on_cancel` steps, and successors fail unless you
amend them.
"""

from __future__ import annotations

from collections.abc import Collection

from msgspec.structs import replace

from muster.core.ledger.commands import EnableFeatures
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.jobs.review import with_jobs
from muster.core.ledger.ledger import FIELDS, Ledger
from muster.core.ledger.robots import TURNS_APART, enable_features
from muster.core.ledger.section import DUTY, KEPT, SHARED, Backup, Restore
from muster.core.ledger.state import Applied
from muster.core.types import Duty, RobotId


def restored_ledger(saved: Ledger, walkers: Collection[RobotId], now: float) -> Ledger:
    """Return the ledger of the whole team, without members.

    Parameters
    ----------
    walkers : the robots of the team file that have a body.
    now : [s] since 1970.
    """
    ledger = _with_fields(saved, KEPT, SHARED)
    for section in ledger.sections:
        if section.restored is not None:
            section.restored(ledger, Backup(saved, walkers, now))
    with_jobs(ledger, Applied())
    return ledger


def ledger_beneath(saved: Ledger) -> Ledger:
    """Return what the ledger of a restored team's squad begins with."""
    return _with_fields(saved, SHARED)


def _with_fields(saved: Ledger, *kinds: Restore) -> Ledger:
    ledger, contents = Ledger(), saved.contents()
    names = [one.name for one in FIELDS if one.restore in kinds]
    of_duty = [name.removeprefix(DUTY) for name in names if name.startswith(DUTY)]
    kept = {name: getattr(contents, name) for name in names if not name.startswith(DUTY)}
    duty = Duty(**{name: getattr(saved.duty, name) for name in of_duty})
    ledger.become(replace(ledger.contents(), duty=duty, **kept))
    enable_features(ledger, EnableFeatures(SUPPORTED, ledger.last_stamp))
    # The team has used later numbers since the backup.
    ledger.turns_taken += TURNS_APART
    ledger.adjust_duty(number=duty.number + TURNS_APART)
    return ledger
