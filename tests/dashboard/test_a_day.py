# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A shift leader's work on the page, with walking robots, a linked machine and two levels."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest
import yaml
from tests.equipment.press import PASSWORD, Press
from tests.equipment.test_machine_job import write_project
from tests.forking import MUSTER

from muster.runtime.files.team_file import read_team

from .page_hands import assert_accessible, click_map, open_browser, open_tab, playwright
from .test_site_page import Hand
from .test_steering_a_team import PATIENCE_MS, team_up

pytestmark = [
    pytest.mark.browser,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.physics,
    pytest.mark.soak,
    pytest.mark.timeout(900),
]
expect = playwright.expect


def open_page(browser, address):
    page = browser.new_page(viewport={'width': 1280, 'height': 800})
    page.set_default_timeout(PATIENCE_MS)
    expect.set_options(timeout=PATIENCE_MS)
    page.goto(address)
    expect(page.locator('#team-leader')).to_have_text(re.compile('leads'))
    return page


def press(page, *names):
    for name in names:
        page.get_by_role('button', name=name, exact=True).last.click()


def picture(page, name):
    assert_accessible(page)
    if folder := os.environ.get('MUSTER_PICTURES'):
        page.screenshot(path=Path(folder) / f'{name}.png')


def test_a_saved_job_guards_its_places_and_becomes_a_standing_order(tmp_path, monkeypatch):
    monkeypatch.setenv('PRESS_PASSWORD', PASSWORD)
    machine = Press(tmp_path)
    monkeypatch.setenv('XDG_CONFIG_HOME', str(tmp_path))
    _, world = read_team(write_project(tmp_path, machine.port))
    mission = yaml.safe_load((tmp_path / 'mission.yaml').read_text())
    with (
        machine,
        team_up(tmp_path, 'team.yaml') as serve,
        serve(0) as address,
        open_browser() as web,
    ):
        page = open_page(web, address)
        request = {'type': 'save_job', 'request_id': 'a', 'name': 'part', 'spec': mission}
        url, headers = address.partition('#')[0] + 'api/v1/requests', {'Muster-Dashboard': '1'}
        assert page.request.post(url, data={'requests': [request]}, headers=headers).ok

        hand = Hand(page)
        hand.select('blank_2')
        page.get_by_label('y (m)').fill('-1')
        hand.select('waiting_bay')
        hand.settle()
        press(page, 'Delete', 'Apply …')
        conflicts = page.locator('#review .refused li')
        expect(conflicts).to_contain_text([re.compile('part.*waiting_bay'), 'blank_2'])
        picture(page, 'site_conflicts')
        press(page, 'Go back', 'Undo', 'Undo')
        page.reload()

        press(page, 'Close a lane …')
        click_map(page, world.bounds, 3.6, -1.2)
        page.get_by_label('For how long').fill('0.2')
        press(page, 'Close it')
        expect(page.locator('#details')).to_contain_text('until')
        picture(page, 'closure')
        expect(page.locator('#details')).not_to_contain_text('Closed')

        open_tab(page, 'schedules')
        press(page, 'Copy …')
        page.get_by_label('Repeat').select_option('whenever')
        page.get_by_label('Schedule name').fill('parts')
        page.get_by_role('combobox', name='Station').select_option('blanks')
        page.keyboard.press('Escape')
        page.reload()
        open_tab(page, 'schedules')
        press(page, 'Copy …')
        expect(page.get_by_label('Stop 1').first).to_have_value('blanks')
        picture(page, 'standing_order')
        page.get_by_role('button', name='Ask the team').dblclick()
        expect(page.locator('.schedule')).to_contain_text('task_000')

        page.locator('#tab-tasks').click()
        page.locator('#task-row-task_0001').click()
        expect(page.locator('#details [aria-current=step]')).to_contain_text('waiting_bay')
        machine.set(Parts=1)
        page.locator('#tab-stations').click()
        page.locator('.station', has_text='press').click()
        expect(page.locator('.station-details')).to_contain_text(re.compile('cycle.*sent'))
        picture(page, 'machine')
        machine.set(finish='Done')
        expect(page.locator('.station-details')).to_contain_text(re.compile('cycle.*done'))
        assert (machine['Cycles'], machine['Program']) == (1, 7)


def test_a_task_on_another_level_is_made_by_a_click_and_done_again_once(tmp_path):
    levels, xs = ('low', 'top'), {'hall': 0, 'cabin': 4}
    world = {
        'name': 'tower',
        'bounds': [-3, -3, 7, 3],
        'levels': {'low': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': {
            f'{k}_{y}': {'x': x, 'y': 0, 'level': y} for k, x in xs.items() for y in levels
        },
        'lanes': [[f'hall_{level}', f'cabin_{level}'] for level in levels],
        'lifts': {'lift': {'places': ['cabin_low', 'cabin_top']}},
    }
    robot = {'name': 'r1', 'start': [1, 0, 0], 'level': 'low', 'tier': 'kinematic'}
    team = {'team': 'lab', 'world': 'world.yaml', 'robots': [robot], 'skills': {'go_to': {}}}
    (tmp_path / 'world.yaml').write_text(json.dumps(world))
    (tmp_path / 'team.yaml').write_text(json.dumps(team))
    with team_up(tmp_path, 'team.yaml') as serve, serve(0) as address, open_browser() as web:
        page = open_page(web, address)
        press(page, 'New task')
        page.locator('#map-level').select_option('top')
        click_map(page, world['bounds'], 0, 0)
        expect(page.get_by_label('Stop 1')).to_have_value('hall_top')
        press(page, 'Ask the team')
        page.get_by_role('button', name='Do it again').dblclick()
        expect(page.locator('.chip', has_text='Done').locator('b')).to_have_text('2')
        picture(page, 'two_levels')
        own = os.environ | dict.fromkeys(('XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'), str(tmp_path))
        own.pop('ROS_DOMAIN_ID', None)
        status = json.loads(subprocess.check_output([*MUSTER, 'status', '--json'], env=own))
        expect(page.locator('.task-row')).to_have_count(2)
        assert '"level": "top"' in json.dumps(status)
