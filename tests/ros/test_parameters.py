# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parameters that ship with muster are those that the nodes declare."""

from __future__ import annotations

import pytest
import yaml

from muster.ros.base.parameters import Number, Switch, Text
from muster.ros.coordinator import coordinator_node
from muster.ros.skills import skills_node
from muster.runtime.files.share import find_config


@pytest.mark.parametrize(
    ('node', 'declared'),
    [
        ('/**/coordinator', coordinator_node.PARAMETERS),
        ('/**/skills', skills_node.PARAMETERS),
    ],
)
def test_the_shipped_file_holds_every_parameter_at_its_default(
    node: str, declared: tuple[Number | Switch | Text, ...]
) -> None:
    shipped = yaml.safe_load(find_config('robot', 'parameters').read_text())
    defaults = {one.name: one.default for one in declared if not isinstance(one, Text)}
    assert shipped[node]['ros__parameters'] == defaults


def test_every_number_says_its_unit_and_lies_in_its_range() -> None:
    numbers = [
        one
        for one in (*coordinator_node.PARAMETERS, *skills_node.PARAMETERS)
        if isinstance(one, Number)
    ]
    for one in numbers:
        assert one.least <= one.default <= one.most
        assert one.description.startswith('['), one.name
