# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Requests for help, driving, and the results of tasks on the page."""

# ruff: noqa: F811

from __future__ import annotations

import pytest
import requests
from msgspec.structs import replace

from muster.client.transport import DriveCommand
from muster.core.coordinator.base.views import Controls
from muster.core.types import AnswerHelp, HelpRequest

from .page_hands import assert_accessible, open_tab, playwright
from .page_stage import picture
from .test_page import Show, browser, complaints, page, stage  # noqa: F401
from .test_shift_page import DAY_S, fill_archive, history

pytestmark = pytest.mark.browser
expect = playwright.expect
STUCK = HelpRequest(
    id='task_0001.1.1',
    robot='g1_1',
    task_id='task_0001',
    attempt=1,
    number=1,
    cause='stuck',
    reason='a <b>trolley is in the way',
    step=2,
    asked_at=950.0,
)


def ask(show, *open_requests):
    show.team.controls = Controls(help=open_requests)
    show.go_on()


def button(page, name):
    return page.get_by_role('button', name=name)


def test_requests_are_listed_taken_and_answered(page, stage):
    show = Show(stage)
    ask(show, STUCK)
    page.locator('.figure', has_text='to help').click()
    card = page.locator('.request')
    expect(card).to_contain_text(STUCK.reason)
    expect(card.locator('canvas')).to_have_attribute('width', '320')
    expect(page.locator('.pad')).to_be_hidden()
    button(page, 'Take and drive').click()
    expect(page.locator('.message')).to_have_count(1)
    ask(show, replace(STUCK, helper='owner'))
    expect(button(page, 'Ahead')).to_be_focused()
    assert_accessible(page)
    for name in ('Retry', 'Skip the step', 'Release', 'Mark done', 'Give up'):
        with page.expect_response('**/requests'):
            button(card, name).click()
            if name in ('Mark done', 'Give up'):
                page.locator('#confirm .primary').click()
    ask(show, replace(STUCK, helper='anna'))
    expect(card).to_contain_text('anna')
    expect(card.locator('.button:visible')).to_have_count(1)
    with page.expect_response('**/requests'):
        button(page, 'Take over').click()
        page.locator('#confirm .primary').click()
    answers = [one for one in stage.contact.asked if isinstance(one, AnswerHelp)]
    actions = ['take', 'retry', 'skip', 'release', 'done', 'give_up', 'take_over']
    assert [(one.action, one.help_id) for one in answers] == [(one, STUCK.id) for one in actions]
    stage.contact.robots.has_camera = False
    ask(show, replace(STUCK, id='task_0001.1.2', step=0))
    expect(card).to_contain_text('has no camera')
    expect(button(page, 'Skip')).to_have_count(0)
    ask(show)
    expect(card).to_have_count(0)


def test_the_pad_stays_in_place_when_the_first_picture_arrives(page, stage):
    stage.contact.robots.has_camera = False
    ask(Show(stage), replace(STUCK, helper='owner'))
    page.keyboard.press('h')
    before = button(page, 'Ahead').bounding_box()
    stage.contact.robots.has_camera = True
    expect(page.locator('.camera canvas')).to_be_visible()
    assert button(page, 'Ahead').bounding_box() == before


def test_the_robot_is_driven_only_while_a_control_is_held(page, stage, complaints):
    show, robots = Show(stage), stage.contact.robots
    ask(show, replace(STUCK, helper='owner'))
    page.keyboard.press('h')
    box = button(page, 'Ahead').bounding_box()
    x, y = box['x'] + 10, box['y'] + 10
    touch = page.context.new_cdp_session(page)

    def key():
        button(page, 'Back').focus()
        page.keyboard.down('ArrowUp')

    def release():
        page.keyboard.up('ArrowUp')

    def mouse():
        page.mouse.move(x, y)
        page.mouse.down()

    def finger(kind='touchStart', down=0):
        points = [] if kind == 'touchEnd' else [{'x': x, 'y': y + down}]
        touch.send('Input.dispatchTouchEvent', {'type': kind, 'touchPoints': points})

    def fire(target, kind):
        return lambda: page.evaluate(f'{target}.dispatchEvent(new Event("{kind}"))')

    for hold, interrupt in (
        (key, release),
        (key, fire('window', 'blur')),
        (key, fire('document', 'visibilitychange')),
        (key, lambda: page.locator('#theme').focus()),
        (key, lambda: page.keyboard.press('Meta')),
        (mouse, page.mouse.up),
        (mouse, lambda: page.mouse.move(5, 300)),
        (finger, lambda: finger('touchEnd')),
        (finger, lambda: (finger('touchMove', -100), finger('touchEnd'))),
        (key, lambda: setattr(robots, 'is_reachable', False)),
        (key, lambda: ask(show, replace(STUCK, helper='anna'))),
    ):
        robots.is_reachable, before = True, len(robots.driven)
        with page.expect_response(lambda one: 'drive' in one.url and one.json()['is_obeyed']):
            hold()
        assert robots.driven[before][0] == DriveCommand(0.4, 0, 0, '')
        assert robots.driven[before + 1][1:] == (True, 'owner')
        with page.expect_response(lambda one: one.request.post_data == '{}'):
            interrupt()
        expect(page.locator('.pad .primary')).to_have_count(0)
        if hold is key and interrupt is not release:
            page.keyboard.down('ArrowUp')  # a key that repeats is not pressed anew
            expect(page.locator('.pad .primary')).to_have_count(0)
        release()
        page.mouse.up()
    complaints[:] = [one for one in complaints if '503' not in one]


def test_requests_for_help_are_counted_for_a_day_and_a_week(page, stage):
    archive = fill_archive(stage, Show(stage).team)

    def happen(days, kind, number, **data):
        at, data = archive.team.now - days * DAY_S, {'id': str(number), 'cause': 'stuck', **data}
        archive.add_event(kind, at, data)

    for number, days in enumerate((8, 3, 0.5)):
        happen(days, 'help_requested', number)
        happen(days, 'task_done', number)
        happen(days, 'help_answered', number, action='retry', waited_s=20.0 * number)
    assert history(stage, 'week')['help']['outcomes'] == {'retry': 2}
    happen(0.2, 'help_requested', 3, cause='fallen')
    happen(0.1, 'help_ended', 3, waited_s=900.0)
    happen(0.1, 'help_requested', 4)
    day, week = (history(stage, period)['help'] for period in ('day', 'week'))
    assert day['outcomes'] == {'retry': 1, 'unanswered': 1, 'open': 1}
    assert (week['causes'], week['median_s']) == ({'stuck': 3, 'fallen': 1}, 30.0)
    open_tab(page, 'history')
    expect(page.locator('.wait-row', has_text='stuck').locator('.number')).to_have_text('2')


def test_a_result_is_shown_and_only_pictures_are_inline(page, stage):
    robots = stage.contact.robots
    robots.values = {'gauge': 4.5, 'note': '<b>dry', 'seen': ['box', None]}
    robots.files = {'picture.png': picture('PNG'), 'a b#.html': b'<h1>report</h1>'}
    Show(stage, old_tasks=1)
    page.locator('.chip', has_text='Done').click()
    page.locator('#task-row-task_0001').click()
    expect(page.locator('.result dd')).to_have_text(['4.5', '<b>dry', '["box",null]'])
    expect(page.locator('.result img')).to_have_js_property('naturalWidth', 320)
    assert_accessible(page)
    with page.expect_download() as download:
        page.get_by_role('link', name='a b#.html').click()
    assert download.value.path().read_bytes() == robots.files['a b#.html']
    served = requests.get(download.value.url, timeout=30).headers
    assert served['Content-Type'] == 'application/octet-stream'
    assert served['Content-Disposition'].startswith('attachment')


@pytest.mark.parametrize(('width', 'height'), [(360, 640), (780, 360)])
def test_on_a_phone_a_driver_sees_the_whole_map_the_picture_and_the_pad(
    page, stage, width, height
):
    page.set_viewport_size({'width': width, 'height': height})
    show = Show(stage)
    ask(show, STUCK)
    expect(page.get_by_text('to help')).to_be_visible()
    before = page.locator('#map').bounding_box()
    page.get_by_role('tab', name='Help').click()
    button(page, 'Take and drive').click()
    ask(show, replace(STUCK, helper='owner'))
    for part in ('.camera canvas', '.pad .button >> nth=0', '.pad .button >> nth=5'):
        expect(page.locator(part)).to_be_in_viewport(ratio=0.95)
    assert page.locator('#map').bounding_box() == before
    assert before['height'] >= 200
