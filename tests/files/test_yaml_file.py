# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is said to people whose files have mistakes."""

from __future__ import annotations

from pathlib import Path

import pytest
from pydantic import Field

from muster.core.types import ConfigurationError
from muster.runtime.files.yaml_file import Strict, read_yaml


class Wheel(Strict):
    radius_m: float
    is_driven: bool = False


class Cart(Strict):
    name: str
    wheels: tuple[Wheel, ...] = Field(default=(), min_length=1)
    spares: dict[str, Wheel] | None = None


@pytest.mark.parametrize(
    ('text', 'words'),
    [
        ('nam: a', 'name: is missing|nam: there is no such field; did you mean name? (line 1)'),
        ('name: a\n\nxyz: 1', 'xyz: there is no such field (line 3)'),
        (
            '{name: a, wheels: [{radius_m: 1, driven: true}]}',
            'wheels[0].driven: there is no such field; did you mean is_driven? (line 1)',
        ),
        (
            '{name: a, spares: {left: {radius: 1, radius_m: 1}}}',
            'spares.left.radius: there is no such field; did you mean radius_m? (line 1)',
        ),
        ('{name: a, wheels: 4}', 'wheels: must be a list (line 1)'),
        ('', 'the file: must have fields, such as `name: value`'),
    ],
)
def test_mistakes_are_told_in_the_terms_of_the_file(tmp_path: Path, text: str, words: str) -> None:
    path = tmp_path / 'cart.yaml'
    path.write_text(text, 'utf-8')
    with pytest.raises(ConfigurationError) as caught:
        read_yaml(path, Cart)
    assert str(caught.value).splitlines() == [f'cart.yaml: {one}' for one in words.split('|')]
