# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How long each view of the page takes to open, for a team with a long past and for an empty one.

The five robots' archives are real, but in the server's process: no network takes part, and they
answer one after another. The server reuses no account.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from typing import Any

from tests.dashboard.invented_team import InventedTeam
from tests.dashboard.page_stage import PageStage

from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World

KEPT_S = 30 * 86_400.0
MOST_BETWEEN_S = 60.0
PAINTED = """async (condition) => {
  const painted = () => new Promise((then) => requestAnimationFrame(() => setTimeout(then)));
  do await painted(); while (!condition());
  return performance.now();
}"""
LOAD = f"({PAINTED})(() => document.getElementById('team-name')?.textContent === 'invented')"
OPEN = f"""async (id) => {{
  const painted = {PAINTED};
  await new Promise((then) => requestIdleCallback(then));
  await painted(() => true);
  const began = performance.now();
  document.getElementById(id).click();
  const isShown = () => id !== 'tab-history' || document.querySelector('.history .group');
  return (await painted(isShown)) - began;
}}"""


def view_figures(
    open_page: Callable[[str], Any], world: World, archived: int, waiting: int, rounds: int
) -> dict[str, float]:
    """[ms] at best, for each tab and for loading the page, and the worst ratio of a tab."""
    empty = view_times(open_page, world, 0, 0, rounds)
    full = view_times(open_page, world, archived, waiting, rounds)
    figures = {'view_vs_empty': max(full[x] / empty[x] for x in full if x != 'load')}
    for name, ms in full.items():
        figures |= {f'view_{name}_ms': ms, f'view_{name}_ms_empty': empty[name]}
    return figures


def view_times(
    open_page: Callable[[str], Any], world: World, archived: int, waiting: int, rounds: int
) -> dict[str, float]:
    """[ms] at best, for each tab and for loading the page."""
    model, _ = read_team(find_config('warehouse', 'teams'))
    team = InventedTeam(world, open_tasks=waiting, old_tasks=min(archived, 500))
    team.now = 1.8e9
    team.step(0.0)
    document = TeamDocument(lambda name: Floor(model, world))
    for record in team.records:
        document.hear(record)
    found = defaultdict(list)
    with PageStage() as stage:
        stage.contact.archive.fill(team, archived, min(KEPT_S / (archived or 1), MOST_BETWEEN_S))
        stage.show(document.write(team))
        page = open_page(stage.address)
        for _ in range(rounds):
            page.reload(wait_until='commit')
            found['load'].append(page.evaluate(LOAD))
            tabs = page.evaluate("[...document.querySelectorAll('[role=tab]')].map((x) => x.id)")
            for tab in reversed([one for one in tabs if one != 'tab-more']):
                found[tab.removeprefix('tab-')].append(page.evaluate(OPEN, tab))
        page.context.browser.close()
    return {name: min(times) for name, times in found.items()}
