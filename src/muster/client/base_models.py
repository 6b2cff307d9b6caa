# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The strict base of the client's models, and the types on which a task's fields build."""

from __future__ import annotations

from typing import Annotated

import pydantic
from pydantic import AfterValidator, ConfigDict, Field

from muster.core.task_fields import MOST_AMOUNT


def _checked_text(text: str) -> str:
    if '\0' in text:
        raise ValueError('text cannot hold the character U+0000')
    return text


Text = Annotated[str, Field(max_length=1024), AfterValidator(_checked_text)]
Name = Annotated[str, Field(min_length=1, max_length=256), AfterValidator(_checked_text)]
Amount = Annotated[float, Field(ge=0, le=MOST_AMOUNT)]


class Model(pydantic.BaseModel):
    """Base of the strict models."""

    model_config = ConfigDict(
        strict=True,
        extra='forbid',
        frozen=True,
        allow_inf_nan=False,
        use_attribute_docstrings=True,
        defer_build=True,
    )


class RoleModel(Model):
    """One robot of a coalition, and what it needs beyond the rest of the task."""

    name: Name
    capabilities: list[Name] = []
    quantities: dict[Name, Amount] = {}
