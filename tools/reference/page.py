# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes pictures of the dashboard for docs/images, of a team that runs and is given some tasks.

    muster up three_squads --dashboard
    python tools/reference/page.py $(muster operators link) dashboard

`dashboard_consensus`, `dashboard_events` and `dashboard_history` show one tab each.
`dashboard_why` and `dashboard_robot` show the selected task or robot; `warehouse` has more to say
there.
"""

from __future__ import annotations

import os
import shutil
import sys
import uuid
from io import BytesIO
from pathlib import Path
from urllib.parse import urljoin

from PIL import Image
from playwright.sync_api import Page, sync_playwright

IMAGES = Path(__file__).parents[2] / 'docs' / 'images'
TASKS = (
    ('inspect', 'shelf_b_south'),
    ('carry_parcel', 'pick_north', 'station_1'),
    ('go_to', 'station_2', 'north_mid'),
    ('inspect', 'shelf_c_south'),
    ('carry_parcel', 'pick_south', 'station_2'),
    ('inspect', 'shelf_a_north'),
    ('inspect', 'shelf_d_north'),
    ('go_to', 'pick_middle'),
)
WALKING_S = 9
"""[s] of the team's clock, which is slow where the computer is."""
PATIENCE_MS = 300_000
CHOSEN = {
    'dashboard_why': ('Tasks', '.task-row:has-text("carry parcel")', '.why'),
    'dashboard_robot': ('Robots', '.robot-row:has-text("g1_3")', '#details :text("Send home")'),
}
"""The tab, what is chosen there, and what then appears."""
TABS = {
    'dashboard_consensus': 'Consensus',
    'dashboard_events': 'Events',
    'dashboard_history': 'History',
}


def main(address: str, *names: str) -> None:
    with sync_playwright() as tools:
        arguments = ['--no-sandbox'] if os.geteuid() == 0 else []
        browser = tools.chromium.launch(executable_path=shutil.which('chromium'), args=arguments)
        page = browser.new_page(viewport={'width': 1280, 'height': 720}, device_scale_factor=1.5)
        page.set_default_timeout(PATIENCE_MS)
        page.goto(address)
        page.wait_for_selector("body[data-sight='led']")
        page.locator('#who:not(:empty)').wait_for()
        for kind, *places in TASKS:
            submit(page, kind, places)
        page.locator('.task-row', has_text='0001').get_by_text(f'{WALKING_S} s').wait_for()
        for name in names:
            if name in CHOSEN:
                tab, row, has_come = CHOSEN[name]
                page.get_by_role('tab', name=tab).click()
                page.locator(row).last.click()
                page.locator(has_come).wait_for()
                save(page.locator('#details').screenshot(), name)
            elif name in TABS:
                page.get_by_role('tab', name=TABS[name]).click()
                page.get_by_role('tab', name=TABS[name], selected=True).wait_for()
                page.locator('.view:visible :is(.row, .group)').first.wait_for()
                save(page.locator('.panel').screenshot(), name)
            else:
                save(page.screenshot(), name)


def submit(page: Page, kind: str, places: list[str]) -> None:
    """As whoever has signed in on the page."""
    spec = {'kind': kind, 'stops': [{'place': place} for place in places]}
    body = {'type': 'submit', 'request_id': uuid.uuid4().hex, 'spec': spec}
    answer = page.request.post(urljoin(page.url, '/requests'), data=body)
    assert answer.ok, answer.text()


def save(picture: bytes, name: str) -> None:
    """With as many colours as the page has, in a third of the bytes."""
    image = Image.open(BytesIO(picture)).convert('RGB')
    image.quantize(192, dither=Image.Dither.NONE).save(IMAGES / f'{name}.png', optimize=True)


if __name__ == '__main__':
    main(*sys.argv[1:])
