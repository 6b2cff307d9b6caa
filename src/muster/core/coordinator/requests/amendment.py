# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What of a task can be changed once it is in the ledger.

Whatever may be asked for at submission may be asked for later, but for two things: a task must not
come to wait for itself, and the tasks that set out with one another are a company for good.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.requests.company import Robots, all_before, company_of, count_missing
from muster.core.coordinator.requests.job_checks import label_flaws
from muster.core.ledger.ledger import Ledger
from muster.core.patches import (
    CHANGEABLE,
    NO_FIELDS,
    UNOBTRUSIVE,
    differences,
    patched,
    reason_if_stale,
)
from muster.core.task_fields import FIELDS
from muster.core.types import HAND_OVER, Amend, Patch

_FIXED = [name for name, one in FIELDS.items() if one.amending == 'refused']


def as_amendment(patch: Patch, ledger: Ledger) -> Amend:
    """The replacement that a patch amounts to at present."""
    task, spec = ledger.tasks.get(patch.task_id), patch.spec
    if task is not None:
        spec = patched(task.amended or task.spec, spec, patch.fields, patch.keeps_labels)
    return Amend(patch.request_id, patch.task_id, spec)


def patch_flaws(patch: Patch, ledger: Ledger) -> Iterator[str]:
    """Why a patch is refused, whatever the team can do."""
    if not patch.fields:
        yield 'nothing to change: give at least one field'
    for name in sorted(set(patch.fields) - CHANGEABLE):
        yield f'fields: a task has no field {name[:64]!r} that can be changed'
    for name in sorted(differences(NO_FIELDS, patch.spec) - set(patch.fields)):
        if name != 'stops' or patch.spec.stops:
            yield f'{name}: has a value, but is not named in fields; add it there, or leave it out'
    task = ledger.tasks.get(patch.task_id)
    if task is None or task.state.is_final:
        return
    if stale := stale_reason(patch, ledger):
        yield stale
    spec = as_amendment(patch, ledger).spec
    if 'stops' in patch.fields and spec.steps:
        yield f'stops: {task.id} is a mission, whose stops are those of its steps; change those'
    if not 0 <= spec.priority <= 255:
        yield f'priority: {spec.priority}, but must be within 0 to 255'
    yield from label_flaws(spec)


def needs_review(patch: Patch, ledger: Ledger) -> bool:
    """The patched task must pass the checks of a new one. A task whose deadline has passed can
    still get a label, and the ledger itself refuses changes of a task that is over."""
    task = ledger.tasks.get(patch.task_id)
    return task is not None and not task.state.is_final and not set(patch.fields) <= UNOBTRUSIVE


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
    if task.hand_over or (request.spec.kind == HAND_OVER and HAND_OVER not in skills):
        return f'kind: a {HAND_OVER} cannot be changed or made by a change; cancel and submit anew'
    if task.id in all_before(request.spec.predecessors, ledger):
        return (
            f'predecessors: {task.id} would have to be done before itself; leave out what waits '
            'for it'
        )
    for name in _FIXED:
        if _unordered(getattr(request.spec, name)) != _unordered(getattr(task.spec, name)):
            return f'{name}: cannot be changed; cancel the task and submit another'
    return _reason_of_company(request, ledger, skills, squads)


def _unordered(value: object) -> object:
    return set(value) if isinstance(value, tuple) else value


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


def stale_reason(patch: Patch, ledger: Ledger) -> str:
    """Why the task is not the one that a patch expects; empty if it is, or does not exist."""
    task = ledger.tasks.get(patch.task_id)
    return reason_if_stale(task.id, task.amended or task.spec, patch.if_match) if task else ''
