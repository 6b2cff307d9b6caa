# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rows of `breadth.py` for the archive, backups and the page."""

from __future__ import annotations

import time
from contextlib import closing

import msgspec
from month_member import Member
from month_plant import Plant
from parts.breadth.meter import Meter
from tests.dashboard.invented_team import InventedTeam

from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.dashboard.web.merge_patch import patch_between
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.storage.archive import Query

UPDATES = 15


def measure_history(meter: Meter, size: int) -> None:
    """One voter's real log and archive after so many delivered totes, without any transport."""
    folder = meter.folder / f'history_{size}'
    folder.mkdir()
    with closing(Member(folder)) as member:
        plant = Plant(member, size // 4)
        with meter.timed('record finished orders', size):
            for _ in range(size // 4):
                plant.play_round(100.0)
            member.write()
        with meter.timed('one task from the archive', size):
            (_,) = member.archive.find(Query(task_ids=('task_0007',))).tasks
        with meter.timed('restart from the log', size):
            plant.restart()
        with meter.timed('backup', size):
            file = member.back_up()
        with meter.timed('restore', size):
            member.restore(file)


def measure_feed(meter: Meter, size: int) -> None:
    """The page's document and its patches, for 20 robots and so many open tasks."""
    model, world = read_team(find_config('warehouse', 'teams'))
    team = InventedTeam(world, 20, open_tasks=100)
    document, before, spent = TeamDocument(lambda name: Floor(model, world)), {}, []
    for count in (size - 100, *[1] * UPDATES):
        for _ in range(count):
            team._submit()
        team.step(0.2)
        began = time.process_time()
        while team.records:
            document.hear(team.records.popleft())
        shown = document.write(team)
        msgspec.json.encode(patch_between(before, shown))
        before = shown
        spent.append(time.process_time() - began)
    meter.note('feed: the first document', size, spent[0])
    meter.note('feed: an update with one new task', size, sum(spent[1:]) / UPDATES)


def measure_page(meter: Meter, size: int) -> None:
    """The time until each view is painted, with so many archived tasks and a tenth waiting."""
    from operators import WORLD, open_page
    from playwright.sync_api import sync_playwright
    from view_times import view_times

    with sync_playwright() as tools:
        sizes = size, size // 10, meter.repeats
        for view, ms in view_times(lambda url: open_page(tools, url), WORLD, *sizes).items():
            meter.note(f'page: {view} (elapsed)', size, ms / 1000)
