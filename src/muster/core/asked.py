# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the declaration of a task's field says beyond its name, type and default."""

from __future__ import annotations

from typing import Literal

import msgspec

Scalar = Literal['text', 'flag', 'count', 'amount', 'duration', 'moment', 'json']
Kind = Literal[Scalar, 'names', 'amounts', 'labels', 'stops', 'roles', 'steps']
"""The kinds of value. Each form of a task knows how it reads each kind that it can hold."""
Section = Literal['work', 'time', 'robots', 'effort', 'other', 'origin']
"""The parts of a form, in their order. Each form has its own way to state the `work`, and only
programs state the `origin`."""


class Asked(msgspec.Struct, frozen=True):
    """Marks a field of `TaskSpec` that users state. `muster.core.task_fields` collects them."""

    help: str
    """Whole sentences that fit every form, so they name no option or key."""
    section: Section = 'other'
    unit: str = ''
    least: int = 0
    most: float = 0
    """Of a number; by default 255 for a count, and otherwise 1e12."""
    kind: Kind | None = None
    """By default, the type and the unit decide."""
    refers_to: Literal['', 'skill', 'robot', 'task'] = ''
    """What its text names."""
    short: str = ''
    """Its name as an option and as a column, if that is not the field's."""
    qualifies: str = ''
    """The field without which it means nothing."""
    amending: Literal['describes', 'keeps_running', 'restarts', 'refused'] = 'restarts'
    """What a change does. With `describes`, no plan depends on it. With `keeps_running`, robots
    that have begun go on. With `restarts`, they stop, and the task is awarded again."""
