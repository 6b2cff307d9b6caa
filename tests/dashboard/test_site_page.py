# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The site on the page: its editor, its rules and its versions."""

# ruff: noqa: F811

from __future__ import annotations

import re
from datetime import datetime

import pytest
import requests
from msgspec.structs import replace

from muster.client.sites import world_of
from muster.core.coordinator.base.views import Controls
from muster.core.site_versions import SiteHistory, SiteVersion
from muster.core.transfer.messages import describe_bytes
from muster.runtime.files.world_file import read_world

from .page_hands import assert_accessible, click_map, pixel_of, playwright
from .test_editor import BUILDING
from .test_page import WORLD, Show, browser, complaints, page, stage  # noqa: F401

pytestmark = pytest.mark.browser
expect = playwright.expect


class Hand:
    """An operator in the editor."""

    def __init__(self, page, file=None):
        self.page, self.bounds = page, (read_world(file) if file else WORLD).bounds
        page.keyboard.press('9')
        if file:
            page.locator('input[type=file]').set_input_files(file)
        else:
            self.press('Edit the site')
        expect(page.locator('.editor')).to_be_visible()

    def press(self, name):
        self.page.get_by_role('button', name=name, exact=True).click()

    def click(self, *points):
        for point in points:
            click_map(self.page, self.bounds, *point)

    def drag(self, start, end):
        self.page.mouse.move(*pixel_of(self.page, self.bounds, *start))
        self.page.mouse.down()
        self.page.mouse.move(*pixel_of(self.page, self.bounds, *end), steps=3)
        with self.page.expect_response('**/site/edit'):
            self.page.mouse.up()
        self.settle()

    def submit(self, **values):
        for name, value in values.items():
            control = self.page.locator(f'.entry [name={name}]')
            is_choice = control.evaluate('node => node.matches("select")')
            (control.select_option if is_choice else control.fill)(str(value))
        with self.page.expect_response('**/site/edit') as answered:
            self.page.locator('.entry [type=submit]').press('Enter')
        self.settle()
        return answered.value.status

    def settle(self):
        expect(self.page.locator('.editor')).to_have_attribute('aria-busy', 'false')

    def select(self, label):
        self.page.get_by_label('Selected').select_option(label=label)

    def downloaded(self):
        with self.page.expect_download() as download:
            self.press('Download')
        return read_world(download.value.path())


def test_places_and_lanes_are_edited_with_the_pointer_and_undone(page, stage):
    Show(stage)
    hand = Hand(page)
    hand.press('Add place')
    hand.click((-2.2, 4.2))
    expect(page.locator('.site-findings li')).to_contain_text(['place_1'])
    assert_accessible(page)
    hand.submit(name='<b>desk')
    hand.press('Add lane')
    hand.click((-4.8, 3.4), (-2.2, 4.2), (-2.2, 0.4))
    expect(page.locator('.site-findings li')).to_contain_text(['runs through'])
    page.locator('.site-findings button').click()
    hand.drag((-2.2, 1.35), (0.2, 3.4))
    expect(page.locator('.site-findings li')).to_have_count(0)
    hand.drag((-2.2, 4.2), (-1.0, 4.3))
    world = hand.downloaded()
    desk = world.places['<b>desk']
    assert (desk.x, desk.y) == pytest.approx((-1.0, 4.3), abs=0.05)
    assert world.lanes[-2:] == (('north_west', '<b>desk'), ('<b>desk', 'north_mid'))
    page.keyboard.press('Delete')
    assert hand.downloaded() == WORLD
    page.keyboard.press('Control+z')
    assert hand.downloaded() == world
    for _ in range(6):
        page.keyboard.press('Control+z')
    expect(page.get_by_role('button', name='Undo')).to_be_disabled()
    assert hand.downloaded() == WORLD
    hand.press('Redo')
    hand.press('Close')
    hand.press('Discard them')
    expect(page.locator('.editor')).to_have_count(0)


def test_a_building_is_edited_with_forms_and_keys(page, stage, complaints, tmp_path):
    stage.show({'sight': {'state': 'nobody', 'advice': 'start a team'}})
    expect(page.locator('#nobody button')).to_be_visible()
    (tmp_path / 'building.yaml').write_text(BUILDING, encoding='utf-16')
    hand = Hand(page, tmp_path / 'building.yaml')
    hand.select('office')
    expect(page.locator('#map-level')).to_have_value('top')
    assert hand.submit(name='hall') == 409
    expect(page.locator('.said')).to_contain_text('hall')
    complaints.clear()
    hand.submit(name='study', heading=90)
    expect(page.locator('.entry [type=submit]')).to_be_focused()
    for _ in range(3):
        page.keyboard.press('Shift+ArrowRight')
    hand.settle()
    hand.press('Add place')
    hand.submit(name='attic', x=2, y=8, kind='dock')
    hand.press('Add lane')
    hand.submit(**{'from': 'study', 'to': 'attic'}, direction='back')
    assert_accessible(page)
    hand.press('Add access rule')
    page.get_by_label('Lift lift').check()
    page.get_by_label('Stairs steps').check()
    hand.submit(name='fit', requires='climb, arms', width=0.7)
    assert_accessible(page)
    world = hand.downloaded()
    study, attic = world.places['study'], world.places['attic']
    assert (study.x, study.yaw) == pytest.approx((2.3, 1.571), abs=1e-3)
    assert (attic.level, attic.kind) == ('top', 'dock')
    assert ('attic', 'study') in world.one_way
    assert world.restrictions['fit'].model_dump() == {
        'lanes': (('attic', 'study'),),
        'lifts': ('lift',),
        'stairs': ('steps',),
        'requires': ('climb', 'arms'),
        'max_width_m': 0.7,
    }


def test_an_area_is_drawn_reshaped_and_scheduled(page, stage):
    Show(stage)
    hand = Hand(page)
    hand.press('Add area')
    hand.click((-1, -1), (1.5, -1), (1.5, 1), (-1, 1), (-1, -1))
    expect(page.get_by_role('button', name='Delete')).to_be_visible()
    hand.drag((1.5, 1), (2, 1.2))
    hand.drag((-0.5, 0.7), (-0.5, 1.7))
    schedule = {'cron': '30 11 * * *', 'minutes': 90, 'zone': 'Europe/Berlin'}
    hand.submit(name='lunch', kind='slow', speed=0.2, until='2099-03-01T17:00', **schedule)
    assert_accessible(page)
    (area,) = hand.downloaded().areas.values()
    corners = [axis for corner in area.polygon for axis in corner]
    assert corners == pytest.approx([-1, 0, 1.5, 0, 2, 2.2, -1, 2], abs=0.05)
    assert (area.kind, area.speed, area.duration_s) == ('slow', 0.2, 5400)
    assert (area.cron, area.time_zone) == ('30 11 * * *', 'Europe/Berlin')
    end = page.evaluate('new Date("2099-03-01T17:00") / 1000')
    assert datetime.fromisoformat(area.until).timestamp() == end


def switch(show, **controls):
    """Have the invented team work with the newest file that was applied."""
    sites = show.stage.contact.robots.sites
    file = describe_bytes('warehouse.yaml', b'')[0]
    versions = tuple(SiteVersion(one.version, file, '<b>anna', 1000.0) for one in sites)
    show.team.controls = Controls(sites=SiteHistory(versions), **controls)
    show.document.hear_world('invented', world_of(sites[-1].text), {})
    show.go_on()


def test_a_change_is_shown_applied_followed_and_rolled_back(page, stage):
    show, robots = Show(stage), stage.contact.robots
    hand = Hand(page)
    hand.select('station_1')
    hand.submit(name='first', y=2.4)
    hand.submit(name='<b>packing')
    hand.select('station_2')
    hand.submit(x=-2.2, y=-1.7)
    hand.press('Apply …')
    expect(page.locator('#review .refused')).to_contain_text('shelf_c')
    expect(page.locator('#review .primary')).to_be_disabled()
    assert_accessible(page)
    page.keyboard.press('Escape')
    hand.press('Undo')
    hand.press('Apply …')
    expect(page.locator('#review')).to_contain_text('<b>packing')
    assert robots.applied == []
    hand.press('Apply')
    expect(page.locator('.editor')).to_have_count(0)
    ((edit, request_id),) = robots.applied
    assert (edit.renames, edit.base) == ({'station_1': '<b>packing'}, 1)
    assert request_id.startswith('owner/')

    switch(show, closed_lanes=(('<b>packing', 'north_west'),))
    expect(page.locator('.version')).to_contain_text(['<b>anna', '1'])
    assert_accessible(page)
    hand.click((-5.4, 2.9))
    expect(page.locator('#details')).to_contain_text(re.compile('<b>packing.*Closed'))
    page.keyboard.press('Escape')
    hand.press('Roll back … version 1')
    hand.press('Roll back')
    expect(page.locator('#review')).to_be_hidden()
    assert robots.sites[2].text == robots.sites[0].text


def test_a_draft_survives_a_refusal(page, stage, complaints):
    Show(stage)
    hand, sites = Hand(page), stage.contact.robots.sites
    hand.select('station_1')
    hand.submit(y=2.4)
    hand.press('Apply …')
    expect(page.locator('#review .primary')).to_be_enabled()
    sites.append(replace(sites[0], version=2))
    hand.press('Apply')
    expect(page.locator('.message.refused')).to_contain_text('version 2')
    assert hand.downloaded().places['station_1'].y == 2.4
    complaints[:] = [one for one in complaints if '409' not in one]


def test_the_live_page_says_which_areas_are_in_force(page, stage):
    show, sites = Show(stage), stage.contact.robots.sites
    hour = 500_000 * 3600.0  # in 2027: a team time of 1970 is a simulator's, and has today's date
    show.go_on(hour)
    area = "{kind: keep_out, polygon: [[0, 0], [1, 0], [1, 1]], cron: '0 * * * *', duration_s: 60}"
    sites.append(replace(sites[0], version=2, text=f'{sites[0].text}areas: {{spill: {area}}}'))
    switch(show)
    page.keyboard.press('9')
    line = page.locator('.site p', has_text='spill')
    expect(line).to_contain_text('not in force')
    show.go_on(hour + 3610.0 - show.team.now)
    expect(line).not_to_contain_text('not in force')


def test_a_file_in_a_code_page_opens_once_that_is_certain(page, stage, complaints, tmp_path):
    stage.show({'sight': {'state': 'nobody', 'advice': 'start a team'}})
    expect(page.locator('#nobody button')).to_be_visible()
    text, path = BUILDING.replace('office', 'Київ'), tmp_path / 'building.yaml'
    path.write_text(text, encoding='cp1251')
    page.keyboard.press('9')
    page.locator('input[type=file]').set_input_files(path)
    expect(page.locator('body')).to_contain_text('# encoding: ')
    complaints.clear()
    path.write_text(f'# encoding: cp1251\n{text}', encoding='cp1251')
    assert 'Київ' in Hand(page, path).downloaded().places


@pytest.mark.parametrize('path', ['site/edit', 'site/change'])
def test_whoever_is_no_operator_changes_nothing(stage, path):
    body = {'text': BUILDING}
    assert requests.post(stage.address + path, json=body, timeout=30).status_code == 403
    assert stage.contact.robots.applied == stage.contact.robots.driven == []


@pytest.mark.parametrize(
    'path', ['site/versions/0', 'help/g1_1/picture', 'tasks/t/result', 'tasks/t/result/a.png']
)
def test_strangers_behind_a_proxy_get_no_files(stage, path):
    headers = {'X-Forwarded-For': '192.0.2.7'}
    assert requests.get(stage.address + path, headers=headers, timeout=30).status_code == 403
