# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The Traffic tab and its heat map in a browser."""

import pytest

from muster.core.types import Pose2D
from muster.core.waits import Wait, WaitKind
from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor

from .invented_team import InventedTeam
from .page_hands import playwright
from .test_page import browser, complaints, page, stage  # noqa: F401
from .test_traffic import SITE, TEAM, ZONE

pytestmark = pytest.mark.browser
expect = playwright.expect
IS_PAINTED = """([x, y]) => {
  const canvas = document.getElementById('map-team');
  const scale = Math.min((canvas.width - 56) / 12, (canvas.height - 56) / 8);
  const at = [canvas.width / 2 + (x - 6) * scale, canvas.height / 2 - (y - 4) * scale];
  const [red, , blue, alpha] = canvas.getContext('2d').getImageData(...at, 1, 1).data;
  return alpha > 200 && red > 3 * blue;
}"""


def test_the_tab_shows_throughput_causes_and_each_levels_heat(page, stage):  # noqa: F811
    team = InventedTeam(SITE, robots=2, open_tasks=0)
    document = TeamDocument(lambda name: Floor(TEAM, SITE))

    def run(seconds):
        for _ in range(seconds):
            team.step(1.0)
            shown = document.write(team)
        stage.show(shown)

    def expect_heat(x, y, *, is_hot):
        page.wait_for_function(f'at => ({IS_PAINTED})(at) === {str(is_hot).lower()}', arg=[x, y])

    run(3)
    expect(page.locator('#team-name')).to_have_text('invented')
    page.keyboard.press('5')
    tab = page.locator('.traffic')
    expect(tab).to_contain_text('No robot has waited.')
    team.change('g1_1', pose=Pose2D(3.1, 6.1, 0), wait=Wait(WaitKind.OTHER, ZONE))
    team.change('g1_2', pose=Pose2D(8.1, 3.1, 0, 'top'), wait=Wait(WaitKind.TURN))
    team.say('task_done', task_id='t', subject='g1_1')
    document.hear(team.records.pop())
    run(20)
    for robot in team.robots:
        team.change(robot, pose=Pose2D(11, 7, 0), wait=None)
    run(14)
    expect(tab).to_contain_text('100 tasks per hour')
    expect(tab.locator('.wait-row', has_text=ZONE)).to_contain_text('20 s')
    expect(tab.locator('.wait-row', has_text='aisle').first).to_contain_text('50.0 %')
    expect_heat(3.4, 6.1, is_hot=True)
    expect_heat(8.4, 3.1, is_hot=False)
    page.select_option('#map-level', 'top')
    expect_heat(8.4, 3.1, is_hot=True)
    expect_heat(3.4, 6.1, is_hot=False)
    page.locator('#past input').fill('0')
    expect(tab).to_contain_text('No robot has waited.')
    expect_heat(8.4, 3.1, is_hot=False)
    page.get_by_text('Back to now').click()
    expect_heat(8.4, 3.1, is_hot=True)
    page.locator('#tab-tasks').click()
    expect_heat(8.4, 3.1, is_hot=False)
