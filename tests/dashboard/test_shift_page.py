# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a shift operator reads on the page: waits, ends, stops, places, levels and history."""

# ruff: noqa: F811

from __future__ import annotations

import csv
import json
import os
from pathlib import Path
from urllib.request import urlopen

import pytest

from muster.core.coordinator.base.views import Controls
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED
from muster.core.ledger.task import Task
from muster.core.types import Pose2D, Severity, Stop, TaskSpec, TaskState
from muster.core.waits import Wait, WaitKind
from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.runtime.brake import STOPPED

from . import test_traffic
from .invented_team import InventedTeam
from .page_hands import assert_accessible, open_tab, playwright
from .test_page import WORLD, Show, browser, complaints, page, stage, unconfirmed_mission  # noqa: F401

pytestmark = pytest.mark.browser
expect = playwright.expect
DAY_S = 86_400.0
AXE = os.environ.get('AXE_CORE', '')
"""The path of axe.min.js, from `npm install axe-core`."""
RECORD_NAMES = """
  window.names = {};
  const fill = CanvasRenderingContext2D.prototype.fillText;
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    if (this.canvas.id === 'map-floor') names[text] = [x, y, this.measureText(text).width];
    fill.call(this, text, x, y);
  };
"""


def task(number, place='station_1', spec=None, **fields):
    wanted = TaskSpec(kind='inspect', stops=(Stop(place),), **(spec or {}))
    fields = {'submitted_at': 990.0, **fields}
    return Task(id=f'task_{number:04d}', request_id=f'r{number}', spec=wanted, **fields)


def waiting_tasks(stage):
    """A running task, one behind it, one with a start time, one cut off and one unconfirmed."""
    show = Show(stage, open_tasks=0)
    team, held = show.team, {'robot': 'g1_1', 'crew': ('g1_1',)}
    team.at_home = set(team.robots) - {'g1_1'}
    team.put(task(1, state=TaskState.EXECUTING, started_at=995.0, **held))
    team.put(task(2, state=TaskState.AWARDED, **held))
    team.put(task(3, spec={'earliest_start_s': 4000.0}))
    team.put(task(4, 'pick_north'))
    team.put(unconfirmed_mission())
    for name in team.robots:
        team.change(name, pose=WORLD.pose_of('station_2'))
    team.change('g1_1', task_id='task_0001', schedule=('task_0002',))
    team.say(ENDS_EXPECTED, Severity.DEBUG, data={'ends': {'task_0001': 1040, 'task_0002': 1300}})
    closed = (ends for ends in WORLD.roadmap().lanes if 'pick_north' in ends)
    team.controls = Controls(closed_lanes=tuple(sorted(closed)))
    team._live = lambda name, seconds: None  # the robots stay as they are
    show.go_on()
    return show


def stop_all(show, request_id='anna/1'):
    """The events of a stop, in an order in which they might arrive."""
    team = show.team
    for number, robot in enumerate(team.robots, 1):
        about = {'robot': robot, 'subject': robot}
        task_id = f'task_{number:04d}'
        team.say('execution_ended', robot=robot, task_id=task_id, detail=STOPPED)
        team.say(
            'robot_stopped',
            Severity.WARNING,
            data={'by': '<b>anna', 'request_id': request_id},
            **about,
        )
        team.say(
            'task_released', Severity.WARNING, task_id=task_id, subject=robot, detail='refused'
        )
        team.say('auction_closed')
        team.say('task_awarded', task_id=task_id, subject='g1_5')
        team.say('robot_unfit', Severity.WARNING, detail=STOPPED, **about)
        team.say('leader_lost', Severity.WARNING, robot=robot, subject='g1_1')
        team.say('task_given_back', Severity.WARNING, task_id=task_id, subject='alpha')
    team.say('parcel_left', Severity.WARNING, task_id='task_0001', subject='g1_1')
    show.go_on()


def fill_archive(stage, team):
    """Every 500 s for eight days a task waits for 20 s and takes 250 s; each tenth fails."""
    team.now = 1.8e9
    stage.contact.archive.fill(team, int(8 * DAY_S / 500), 500.0)
    return stage.contact.archive


def history(stage, period):
    with urlopen(f'{stage.address}history?period={period}', timeout=30) as answer:
        return json.load(answer)


def test_tasks_say_why_they_wait_and_when_they_should_end(page, stage):
    show = waiting_tasks(stage)
    row = {n: page.locator(f'#task-row-task_{n:04d} .outlook') for n in (1, 2, 3, 4, 100)}
    expect(row[1]).to_contain_text('40 s')
    expect(row[2]).to_contain_text('1 ahead of it on g1_1')
    expect(row[2]).to_contain_text('5 min')
    expect(row[3]).to_contain_text('1:06:40')
    expect(row[4]).to_contain_text('closed')
    expect(row[100]).to_contain_text('confirmation')
    row[2].click()
    expect(page.locator('#details .facts')).to_contain_text('21:40')
    show.team.controls = Controls()
    show.team.say(ENDS_EXPECTED, Severity.DEBUG, data={'ends': {}})
    show.go_on()
    expect(page.locator('#details .facts')).not_to_contain_text('21:40')
    page.keyboard.press('Escape')
    expect(row[4]).not_to_contain_text('closed')


def test_a_task_says_that_it_waits_for_its_turn_at_a_dead_end(page, stage):
    show = waiting_tasks(stage)
    show.team.change('g1_1', task_id='', wait=Wait(WaitKind.TURN, 'pick_north'))
    show.go_on()
    expect(page.locator('#task-row-task_0002 .outlook')).to_contain_text('turn at pick_north')


def test_one_stop_is_one_line_and_its_events_are_a_click_away(page, stage):
    show = Show(stage, open_tasks=0)
    stop_all(show)
    page.locator('#tab-events').click()
    rows = page.locator('.event-row:visible')
    expect(rows).to_have_count(1)
    expect(rows).to_contain_text('5 robots by <b>anna; 5 tasks given back; 1 parcel')
    rows.click()
    expect(rows.filter(has_text='robot unfit').first).to_be_visible()
    rows.first.click()
    expect(rows).to_have_count(1)
    show.go_on(60.0)
    stop_all(show, 'anna/2')
    show.team.say('robot_unfit', Severity.WARNING, subject='other', detail='it has fallen')
    show.go_on()
    expect(rows).to_have_count(3)
    page.locator('.chip', has_text='Everything').click()
    expect(rows.filter(has_text='auction closed').first).to_be_visible()


def test_places_have_names_on_the_fitted_map(page, stage):
    page.evaluate(f'() => {{ {RECORD_NAMES} }}')
    Show(stage)
    places = [name for name, place in WORLD.places.items() if place.kind != 'waypoint']
    page.wait_for_function('all => all.every((name) => name in names)', arg=places)
    boxes = page.evaluate('all => all.map((name) => names[name])', places)
    for index, (x, y, width) in enumerate(boxes):
        for left, top, other in boxes[:index]:
            assert abs(y - top) >= 11 or x + width <= left or left + other <= x


def test_robots_on_other_levels_are_found(page, stage):
    team = InventedTeam(test_traffic.SITE, robots=3, open_tasks=0)
    for name, level in zip(team.robots, ('', '', 'top'), strict=True):
        team.change(name, pose=Pose2D(3.0, 3.0, 0.0, level))
    document = TeamDocument(lambda name: Floor(test_traffic.TEAM, test_traffic.SITE))
    stage.show(document.write(team))
    elsewhere = page.locator('#map-elsewhere')
    expect(elsewhere).to_contain_text('1 robot')
    elsewhere.click()
    expect(page.locator('#map-level')).to_have_value('top')
    expect(elsewhere).to_contain_text('2 robots')
    page.locator('#tab-robots').click()
    page.locator('input[type=search]:visible').fill('top')
    expect(page.locator('.robot-row:visible')).to_contain_text(['g1_3'])


@pytest.mark.parametrize('size', [(1280, 720), (360, 740)], ids=['desktop', 'phone'])
def test_the_account_of_several_days_is_shown_and_exported(page, stage, size):
    page.set_viewport_size({'width': size[0], 'height': size[1]})
    team = Show(stage).team
    fill_archive(stage, team).off.add('g1_5')
    open_tab(page, 'history')

    def row(title, name):
        group = page.locator('.history .group', has=page.get_by_role('heading', name=title))
        return group.locator('.wait-row', has_text=name).locator('.number').last

    for period, done, failed in (('24 hours', 155, 18), ('7 days', 1089, 121)):
        page.locator('.chip', has_text=period).click()
        expect(row('Tasks', 'done')).to_have_text(str(done))
        expect(row('Failures', 'blocked')).to_have_text(str(failed))
        expect(row('Waiting for a start', 'longest')).to_have_text('20 s')
        expect(row("The robots' time", 'unknown')).to_have_text('20%')
        expect(row("The robots' time", 'walking loaded')).to_have_text('2%')
        expect(row('Waiting by cause', '<b>press')).to_have_text('5%')
        expect(page.locator('.history .limit')).to_contain_text('station <b>press')
        expect(page.locator('.history .late').first).to_contain_text(
            'waiting for station <b>press'
        )
    expect(page.get_by_role('img', name='idle 50%')).to_have_count(1)
    expect(page.locator('.robot-time', has_text='g1_5')).to_contain_text('unknown')
    assert page.locator('.history').evaluate('node => node.scrollWidth <= node.clientWidth')
    assert_accessible(page)
    with page.expect_download() as download:
        page.get_by_role('link', name='CSV').click()
    rows = list(csv.reader(download.value.path().read_text('utf-8-sig').splitlines()))
    assert ['tasks', '', 'done', '', '1089', '', '', ''] in rows


def test_the_history_says_when_it_cannot_be_read(page, stage, complaints):
    Show(stage)
    open_tab(page, 'history')
    expect(page.locator('.history')).to_contain_text('no team was found')
    complaints[:] = [one for one in complaints if '409' not in one]


@pytest.mark.sweep
@pytest.mark.skipif(not AXE, reason='set AXE_CORE to the path of axe.min.js')
@pytest.mark.parametrize('scheme', ['light', 'dark'])
def test_axe_finds_no_violation(page, stage, scheme):
    page.emulate_media(color_scheme=scheme, reduced_motion='reduce')
    show = waiting_tasks(stage)
    stop_all(show)
    fill_archive(stage, InventedTeam(WORLD))
    page.evaluate(Path(AXE).read_text(encoding='utf-8'))
    page.locator('#task-row-task_0002').click()
    expect(page.locator('.offers')).to_be_visible()
    found = {}
    for tab in page.get_by_role('tab', include_hidden=True).all():  # More reveals the last ones.
        tab.click()
        if tab.inner_text() == 'History':
            expect(page.locator('.history .group').first).to_be_visible()
        for one in page.evaluate('axe.run()')['violations']:
            found[tab.inner_text(), one['id']] = [node['html'][:120] for node in one['nodes'][:3]]
        page.keyboard.press('Escape')
    assert found == {}, '\n'.join(map(str, found.items()))
