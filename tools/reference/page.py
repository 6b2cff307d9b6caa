# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes pictures of the dashboard for docs/images, of a team that runs and is given some tasks.

    muster up warehouse --dashboard
    python tools/reference/page.py $(muster operators link) dashboard

`dashboard_consensus` and `dashboard_events` show one tab each. The others are taken of the team
`warehouse` with `help: {when: [fallen]}`, in this order: `dashboard_why`, `dashboard_robot`,
`dashboard_editor`, `dashboard_history`, `dashboard_help`, `dashboard_stop`. `report` takes a
report's file URL.
"""

from __future__ import annotations

import os
import shutil
import subprocess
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
PATIENCE_MS = 300_000
CHOSEN = {
    'dashboard_why': ('Tasks', '#task-row-task_0001', '.why'),
    'dashboard_robot': ('Robots', '.robot-row:has-text("g1_3")', '#details :text("Send home")'),
}
"""The tab, what is chosen there, and what then appears."""
TABS = {
    'dashboard_consensus': 'Consensus',
    'dashboard_events': 'Events',
    'dashboard_history': 'History',
}


def open_tab(page: Page, name: str) -> None:
    page.get_by_role('tab', name='More').click()
    page.get_by_role('tab', name=name).click()


def edit_site(page: Page) -> None:
    open_tab(page, 'Site')
    page.get_by_role('button', name='Edit the site').click()
    page.get_by_role('button', name='Add access rule').wait_for()


def finish_tasks(page: Page) -> None:
    page.reload()
    page.get_by_role('tab', name='Tasks').click()
    page.locator('.chip', has_text='Done').click()
    page.locator('.task-row').nth(len(TASKS) - 1).wait_for()


def knock_over(page: Page) -> None:
    muster = Path(sys.executable).with_name('muster')
    for words in (
        'submit go_to north_west south_east north_west --robot g1_2',
        'inject g1_2 push --severity 90',
    ):
        subprocess.run([muster, *words.split()], check=True)
    page.locator('.figure', has_text='to help').click()
    page.get_by_role('button', name='Take and drive').click()
    page.locator('.pad').wait_for()
    page.wait_for_timeout(WALKING_S * 1000)  # for the camera picture


def stop_all(page: Page) -> None:
    page.locator('#stop-all').click()
    page.locator('.banner', has_text='The stop is committed').wait_for()


PREPARED = {
    'dashboard_stop': stop_all,
    'dashboard_editor': edit_site,
    'dashboard_history': finish_tasks,
    'dashboard_help': knock_over,
}


def main(address: str, *names: str) -> None:
    with sync_playwright() as tools:
        arguments = ['--no-sandbox'] if os.geteuid() == 0 else []
        browser = tools.chromium.launch(executable_path=shutil.which('chromium'), args=arguments)
        page = browser.new_page(viewport={'width': 1280, 'height': 720}, device_scale_factor=1.5)
        page.set_default_timeout(PATIENCE_MS)
        page.goto(address)
        if names == ('report',):
            below = page.get_by_role('heading', name='Where they walked').bounding_box()
            page.set_viewport_size({'width': 1280, 'height': int(below['y'])})
            save(page.screenshot(), 'report')
            return
        page.wait_for_selector("body[data-sight='led']")
        page.locator('#who:not(:empty)').wait_for()
        for kind, *places in TASKS:
            submit(page, kind, places)
        page.wait_for_timeout(WALKING_S * 1000)
        for name in names:
            if name in PREPARED:
                PREPARED[name](page)
            if name in CHOSEN:
                tab, row, has_come = CHOSEN[name]
                page.get_by_role('tab', name=tab).click()
                page.locator(row).last.click()
                page.locator(has_come).wait_for()
                page.set_viewport_size({'width': 1280, 'height': 1200})  # Nothing is cut off.
                save(page.locator('#details').screenshot(), name)
                page.set_viewport_size({'width': 1280, 'height': 720})
                page.keyboard.press('Escape')
            elif name in TABS:
                open_tab(page, TABS[name])
                page.get_by_role('tab', name=TABS[name], selected=True).wait_for()
                page.locator('.view:visible :is(.row, .group)').first.wait_for()
                save(page.locator('.panel').screenshot(), name)
            else:
                save(page.screenshot(), name)


def submit(page: Page, kind: str, places: list[str]) -> None:
    """As whoever has signed in on the page."""
    spec = {'kind': kind, 'stops': [{'place': place} for place in places]}
    body = {'type': 'submit', 'request_id': uuid.uuid4().hex, 'spec': spec}
    answer = page.request.post(
        urljoin(page.url, '/api/v1/requests'),
        data={'requests': [body]},
        headers={'Muster-Dashboard': '1'},
    )
    assert answer.ok, answer.text()


def save(picture: bytes, name: str) -> None:
    """With as many colours as the page has, in a third of the bytes."""
    image = Image.open(BytesIO(picture)).convert('RGB')
    image.quantize(192, dither=Image.Dither.NONE).save(IMAGES / f'{name}.png', optimize=True)


if __name__ == '__main__':
    main(*sys.argv[1:])
