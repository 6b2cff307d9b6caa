# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The command that draws the manual's pictures still works, and the manual shows each of them."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from PIL import Image

from .pages import DOCS, ROOT, links

sys.path.insert(0, str(ROOT / 'tools'))

from reference.pictures import PICTURES, draw


@pytest.mark.parametrize('name', sorted(PICTURES.keys() - {'campaign'}))  # That takes minutes.
def test_a_picture_can_be_drawn(name: str, tmp_path: Path) -> None:
    with Image.open(draw(name, tmp_path)) as picture:
        assert len(picture.getcolors()) > 2


def test_every_picture_is_on_a_page() -> None:
    shown = {target.removeprefix('../') for page in DOCS.rglob('*.md') for target in links(page)}
    assert {f'images/{name}.png' for name in PICTURES} <= shown
