# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What of a task can be changed once it is in the ledger.

Whatever may be asked for at submission may be asked for later, but for two things: a task must not
come to wait for itself, and the tasks that set out with one another are a company for good.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.requests.company import Robots, all_before, company_of, count_missing
from muster.core.ledger.ledger import Ledger
from muster.core.types import Amend


def reason_to_refuse_change(
    request: Amend,
    ledger: Ledger,
    skills: Mapping[str, SkillProfile],
    squads: Iterable[Robots],
) -> str:
    """Why a task cannot become what is asked for, though it might have been submitted so; empty
    when it can.

    Parameters
    ----------
    squads : the robots of each; tasks that set out with one another take those of one.
    """
    task = ledger.tasks.get(request.task_id)
    if task is None:
        return ''  # the ledger refuses it
    if task.id in all_before(request.spec.predecessors, ledger):
        return (
            f'predecessors: {task.id} would have to be done before itself; leave out what waits '
            'for it'
        )
    if set(request.spec.starts_with) != set(task.spec.starts_with):
        return (
            'starts_with: cannot be changed; cancel the task and submit another that sets out '
            'with those'
        )
    return _reason_of_company(request, ledger, skills, squads)


def _reason_of_company(
    request: Amend,
    ledger: Ledger,
    skills: Mapping[str, SkillProfile],
    squads: Iterable[Robots],
) -> str:
    """Others may set out with the task that it does not name itself."""
    others = sorted(company_of((request.task_id,), ledger) - {request.task_id})
    if not others:
        return ''
    specs = (*(ledger.tasks[one].spec for one in others), request.spec)
    counts = [count_missing(specs, skills, robots) for robots in squads]
    taken, missing = min(counts, key=lambda one: one[1], default=(0, 0))
    if not missing:
        return ''
    return (
        f'robots_needed: with {", ".join(others)}, which sets out with it, it would take {taken} '
        f'robots at one moment, {missing} more than there are that can do it; ask for less'
    )
