# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A task's fields for type checkers. `python tools/reference` writes this file from `TaskSpec`."""

# ruff: noqa: RUF012

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any, TypedDict

from muster.client.base_models import Model, RoleModel


class WorkFields(Model):
    """Stands for the class that `models` derives."""

    priority: int = 100
    earliest_start: float | None = None
    earliest_start_in_s: float | None = None
    deadline: float | None = None
    deadline_in_s: float | None = None
    predecessors: list[str] = []
    deadline_is_soft: bool = False
    late_cost: float = 1.0
    starts_with: list[str] = []
    capabilities: list[str] = []
    robots_needed: int | None = None
    quantities: dict[str, float] = {}
    roles: list[RoleModel] = []
    is_critical: bool = False
    robot: str = ''
    duration_s: float = 0.0
    energy_j: float = 0.0
    duration_spread_s: float = 0.0
    exclusive: bool = True
    retries: int = 2
    labels: dict[str, str] = {}
    is_interruptible: bool = False
    any_order: bool = False
    load_kind: str = ''
    requester: str = ''


class Options(TypedDict, total=False):
    """Optional fields of a task or mission; `models.WorkOptions` describes them."""

    priority: int
    earliest_start: float | str | date | None
    earliest_start_in_s: float | str | None
    deadline: float | str | date | None
    deadline_in_s: float | str | None
    predecessors: Sequence[str]
    deadline_is_soft: bool
    late_cost: float
    starts_with: Sequence[str]
    capabilities: Sequence[str]
    robots_needed: int
    quantities: Mapping[str, float]
    roles: Sequence[Mapping[str, Any]]
    is_critical: bool
    robot: str
    duration_s: float | str
    energy_j: float
    duration_spread_s: float | str
    exclusive: bool
    retries: int
    labels: Mapping[str, str] | None
    is_interruptible: bool
    any_order: bool
    load_kind: str
    requester: str
