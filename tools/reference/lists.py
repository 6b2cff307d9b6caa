# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes pictures for docs/images of the dashboard's lists that say most when something is wrong:
`python tools/reference/lists.py`. The team is the invented one of the page's tests."""

from __future__ import annotations

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2]))

from page import open_tab, save
from tests.dashboard.invented_team import InventedTeam
from tests.dashboard.page_hands import open_browser
from tests.dashboard.page_stage import PageStage

from muster.core.types import Severity
from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team


def main() -> None:
    warehouse, world = read_team(find_config('warehouse', 'teams'))
    document = TeamDocument(lambda name: Floor(warehouse, world))
    team = InventedTeam(world, robots=9, old_tasks=3)
    for second in range(48):
        if second == 40:
            team.silent.add('g1_3')
        if second == 46:
            detail = 'not heard for 3.7 s'
            team.say('robot_lost', Severity.WARNING, subject='g1_3', detail=detail)
        team.step(1.0)
        while team.records:
            document.hear(team.records.popleft())
        shown = document.write(team)
    with PageStage() as stage, open_browser() as browser:
        stage.show(shown)
        size = {'width': 1280, 'height': 560}
        page = browser.new_page(viewport=size, device_scale_factor=1.5, color_scheme='light')
        page.goto(stage.address)
        page.locator('.task-row').first.wait_for()
        for tab in ('Consensus', 'Events'):
            open_tab(page, tab)
            page.wait_for_timeout(500)
            save(page.locator('.panel').screenshot(), f'dashboard_{tab.lower()}')


if __name__ == '__main__':
    main()
