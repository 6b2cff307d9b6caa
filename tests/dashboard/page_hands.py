# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an operator has before the page: a browser, and a hand on the map."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

playwright = pytest.importorskip(
    'playwright.sync_api', reason='playwright is not installed: run `make setup`'
)
# The headless shell is the same engine without the browser's own interface, and starts sooner.
BROWSERS = ('chromium-headless-shell', 'chromium', 'chromium-browser')
CHROMIUM = next(filter(None, map(shutil.which, BROWSERS)), None)
if CHROMIUM is None:
    pytest.skip('there is no Chromium: `apt-get install chromium`', allow_module_level=True)

AXE = os.environ.get('AXE_CORE', '')
"""The path of axe.min.js."""


def assert_accessible(page: Any) -> None:
    """Have axe check the page as it is now, in both colour schemes; without AXE_CORE, nothing."""
    if not AXE:
        return
    page.evaluate(Path(AXE).read_text(encoding='utf-8'))
    for scheme in ('dark', 'light'):
        page.emulate_media(color_scheme=scheme, reduced_motion='reduce')
        found = page.evaluate('axe.run()')['violations']
        assert {one['id']: [node['html'] for node in one['nodes'][:3]] for one in found} == {}


@contextmanager
def open_browser(program: object = None) -> Iterator[Any]:
    with playwright.sync_playwright() as tools:
        # Chromium has no sandbox for root.
        arguments = ['--no-sandbox'] if os.geteuid() == 0 else []
        browser = tools.chromium.launch(executable_path=program or CHROMIUM, args=arguments)
        yield browser
        browser.close()


def open_tab(page: Any, name: str) -> None:
    """Open a view that is behind the tab More."""
    page.locator('#tab-more').click()
    page.locator(f'#tab-{name}').click()


def click_map(page: Any, bounds: tuple[float, float, float, float], x: float, y: float) -> None:
    """Click on a point of the floor."""
    page.mouse.click(*pixel_of(page, bounds, x, y))


def pixel_of(
    page: Any, bounds: tuple[float, float, float, float], x: float, y: float
) -> tuple[float, float]:
    """Where a point of the floor is; the whole floor is in view, and in the middle."""
    box = page.locator('#map-team').bounding_box()
    x_min, y_min, x_max, y_max = bounds
    scale = min((box['width'] - 56) / (x_max - x_min), (box['height'] - 56) / (y_max - y_min))
    return (
        box['x'] + box['width'] / 2 + (x - (x_min + x_max) / 2) * scale,
        box['y'] + box['height'] / 2 - (y - (y_min + y_max) / 2) * scale,
    )
