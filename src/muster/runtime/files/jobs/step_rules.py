# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rules that a step can have, as mission files, scenarios and the HTTP API state them."""

from __future__ import annotations

from typing import Annotated, Any, Literal

from pydantic import AfterValidator, BaseModel, BeforeValidator, ConfigDict, Field

from muster.core.types import StepCondition
from muster.runtime.files.yaml_values import ONE_OR_MORE


def _checked_operand(value: Any) -> Any:
    if not isinstance(value, str | bool | int | float):
        raise ValueError('compare with text, a number, true or false')
    return value


def _as_list(value: Any) -> Any:
    if isinstance(value, str):
        raise ValueError('a condition is data; write it as {step: gauge, value: bar, above: 5}')
    return [value] if isinstance(value, dict) else value


Operand = Annotated[Any, AfterValidator(_checked_operand)]
Word = Annotated[str, Field(max_length=256)]


class ConditionModel(BaseModel):
    """A test of an earlier step: of its status, or of one of its values."""

    model_config = ConfigDict(
        extra='forbid',
        strict=True,
        frozen=True,
        allow_inf_nan=False,
        use_attribute_docstrings=True,
    )

    step: Word
    """The name of that step, or `step_N`."""
    status: Literal['done', 'failed', 'skipped'] | None = None
    value: Word = ''
    """The name of a value. Dots lead into nested ones."""
    equals: Operand = None
    not_equals: Operand = None
    above: float | None = None
    below: float | None = None
    at_least: float | None = None
    at_most: float | None = None
    one_of: list[Operand] | None = None
    exists: bool | None = None

    def to_condition(self) -> StepCondition:
        """Return the condition as the ledger holds it."""
        choices = None if self.one_of is None else tuple(self.one_of)
        return StepCondition(**{**dict(self), 'status': self.status or '', 'one_of': choices})


class StepRules(BaseModel):
    """The fields that steps have in every kind of file."""

    model_config = ConfigDict(use_attribute_docstrings=True, defer_build=True)

    name: Word = ''
    """The name by which later steps and the result refer to this step."""
    once: bool = False
    """It never runs twice. If its outcome is unknown, the mission waits for a decision."""
    optional: bool = False
    """If it fails, the mission goes on."""
    retries: Annotated[int, Field(ge=0, le=255)] = 0
    """How often the robot repeats it after a failure, before the attempt fails."""
    when: Annotated[list[ConditionModel], ONE_OR_MORE, BeforeValidator(_as_list)] = []
    """It is skipped unless all these conditions hold."""
    inputs: dict[Word, Word] = {}
    """Parameters that are taken from earlier steps, each written as `STEP.VALUE`."""
    station: Word = ''
    """A station or group that the step has to itself."""
    command: Word = ''
    """For the kind `command`: what that station is to do."""
    into: Word = ''
    """For a drop: the container at its stop into which the loads go. Give the container's name, or
    the `name` of the step that picked it."""
    transfer: Literal['', 'to_robot', 'from_robot', 'first_picked', 'none'] = ''
    """For a command: whether the machine puts a load on the waiting robot, or takes one off it.
    The commands `dispense` and `ingest` do by default. For a drop, `first_picked` sets down only
    the load that the robot has held longest."""
    may_stay: bool = False
    """For a command: the mission's robot need not leave the machine's
    [reach](docs/reference/stations.md#reach), because this command cannot harm it."""

    def rules(self) -> dict[str, Any]:
        """Return these fields as `Step` takes them."""
        fields = {name: getattr(self, name) for name in StepRules.model_fields}
        return fields | {'when': tuple(one.to_condition() for one in self.when)}
