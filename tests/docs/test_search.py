# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The documentation can be searched on a computer that has it on its disk, and no network."""

from __future__ import annotations

from pathlib import Path

import pytest
from dashboard.page_hands import open_browser, playwright

pytestmark = pytest.mark.browser
PATIENCE_MS = 60_000


@pytest.mark.sweep
@pytest.mark.parametrize('page', ['index.html', 'reference/files.html'])
def test_a_site_on_a_disk_is_searched_without_a_network(site: Path, page: str) -> None:
    asked: list[str] = []
    with open_browser() as browser:
        tab = browser.new_page(viewport={'width': 1280, 'height': 720})
        tab.set_default_timeout(PATIENCE_MS)
        tab.on('request', lambda request: asked.append(request.url))
        tab.goto((site / page).as_uri())
        tab.get_by_role('textbox', name='Search').fill('revoked robot')
        found = tab.locator('.md-search-result__item', has_text='Revoke a robot')
        playwright.expect(found.first).to_be_visible(timeout=PATIENCE_MS)
    assert asked and not [url for url in asked if not url.startswith('file://')]


def test_the_old_address_of_a_section_opens_its_new_page(site: Path) -> None:
    with open_browser() as browser:
        tab = browser.new_page()
        tab.goto(f'{(site / "deploying.html").as_uri()}#connect-the-body', wait_until='commit')
        new = f'{(site / "guides/robot.html").as_uri()}#2-connect-the-body'
        playwright.expect(tab).to_have_url(new, timeout=PATIENCE_MS)
        tab.goto(f'{(site / "deploying.html").as_uri()}#name-the-addresses', wait_until='commit')
        new = f'{(site / "reference/deploying.html").as_uri()}#name-the-addresses'
        playwright.expect(tab).to_have_url(new, timeout=PATIENCE_MS)
