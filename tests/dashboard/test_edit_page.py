# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Changing and copying work on the page: nothing typed is lost, and nothing is sent twice."""

# ruff: noqa: F811

import json

import pytest
from msgspec.structs import replace

from muster.core.coordinator.base.views import Controls
from muster.core.ledger.task import Task
from muster.core.patches import revision_of, revision_of_schedule
from muster.core.stations import StationStatus
from muster.core.task_fields import SETTINGS
from muster.core.types import (
    MISSION,
    Pose2D,
    Role,
    SavedJob,
    Schedule,
    ScheduleStatus,
    Step,
    Stop,
    TaskSpec,
)

from .page_hands import assert_accessible, click_map, open_tab, playwright
from .test_page import WORLD, Show, browser, complaints, page, stage  # noqa: F401
from .test_site_page import Hand

pytestmark = pytest.mark.browser
expect = playwright.expect
TURNED = Stop(pose=Pose2D(1.23456789, -2.0, 1.5))
STEPS = (
    Step(kind='pick', stops=(Stop('pick_north'),), parameters='{"parcel":"x"}', name='get'),
    Step(kind='command', station='press', command='run', once=True),
    Step(kind='inspect', stops=(TURNED,), parameters='{"id":9007199254740993}', retries=1),
)
RICH = TaskSpec(
    kind=MISSION,
    steps=STEPS,
    on_failure=(Step(kind='drop'),),
    priority=7,
    earliest_start_s=0.1,
    deadline_s=90.5,
    quantities={'payload_kg': 8.0},
    roles=(Role(name='front'),),
    labels={'to': 'a, b=c'},
    robot='gone',
    requester='wms',
    exclusive=False,
)


def press(page, name, within='#details'):
    page.locator(within).get_by_role('button', name=name).first.click()


def send(page, stage, button='Save changes'):
    with page.expect_response('**/requests'):
        press(page, button)
    return stage.contact.asked[-1]


def with_job(page, stage, spec=RICH):
    show = Show(stage)
    show.team.jobs = (SavedJob('round', spec),)
    show.go_on()
    open_tab(page, 'schedules')
    return show


def test_an_edit_of_a_job_changes_only_what_was_retyped(page, stage):
    with_job(page, stage)
    press(page, 'Edit', '.job')
    last = page.get_by_role('list', name='Steps').locator('> li').last
    last.get_by_label('Takes').fill('4')
    assert_accessible(page)
    asked = send(page, stage)
    *kept, changed = asked.spec.steps
    assert (asked.name, asked.if_match) == ('round', (revision_of(RICH),))
    assert replace(asked.spec, steps=STEPS) == RICH and kept == list(STEPS[:2])
    assert json.loads(changed.parameters) == {'id': 9007199254740993}
    assert replace(changed, parameters='') == replace(STEPS[2], parameters='', duration_s=4.0)


@pytest.mark.parametrize('button', ['Edit', 'Copy'])
def test_a_schedule_gets_another_time_and_keeps_the_rest(page, stage, button):
    show, old = Show(stage), Schedule(name='night', spec=RICH, cron='0 1 * * *', skips_missed=True)
    show.team.schedules = (ScheduleStatus(schedule=old),)
    show.go_on()
    open_tab(page, 'schedules')
    press(page, button, '.schedule')
    page.get_by_role('textbox', name='Cron').fill('0 2 * * *')
    if button == 'Edit':
        asked = send(page, stage)
        assert asked.schedule == replace(old, cron='0 2 * * *')
        assert asked.if_match == (revision_of_schedule(old),)
    else:
        page.get_by_label('Schedule name').fill('dawn')
        asked, spec = send(page, stage, 'Ask the team'), replace(RICH, requester='owner')
        assert asked.schedule == replace(old, name='dawn', cron='0 2 * * *', spec=spec)
        assert not asked.if_match


def test_a_job_that_a_colleague_changes_is_started_as_it_is_shown(page, stage):
    shown = TaskSpec(kind='go_to', stops=(Stop('station_1'),))
    show = with_job(page, stage, shown)
    press(page, 'Start', '.job')
    expect(page.locator('.kept')).to_be_hidden()
    show.team.jobs = (SavedJob('round', replace(shown, stops=(Stop('station_2'),))),)
    show.go_on()
    expect(page.locator('.kept')).to_be_visible()
    assert send(page, stage, 'Ask the team').spec.stops == shown.stops


def test_a_task_is_given_a_kind_of_load(page, stage):
    show = Show(stage, open_tasks=0)
    show.team.put(Task(id='task_0001', request_id='r', spec=TaskSpec(kind='inspect')))
    show.team._live = lambda name, seconds: None
    show.go_on()
    page.locator('#task-row-task_0001').click()
    press(page, 'Edit')
    page.get_by_text('More settings').click()
    page.get_by_label('Load kind').fill('glass')
    page.get_by_label('Stop 1').fill('station_2')
    assert send(page, stage).spec.load_kind == 'glass'


def test_an_amendment_offers_every_setting_and_sends_those_that_changed(page, stage):
    show = Show(stage, open_tasks=0)
    show.team.put(Task(id='task_0001', request_id='r', spec=TaskSpec(kind='inspect')))
    show.team._live = lambda name, seconds: None
    show.go_on()
    page.locator('#task-row-task_0001').click()
    press(page, 'Edit')
    page.get_by_text('More settings').click()
    offered = page.locator('.composer :is(.pair > label, .pair > div > label) :is(input, select)')
    assert offered.count() >= sum(one.amending != 'refused' for one in SETTINGS)
    page.get_by_label('Quantities').fill('payload_kg=12')
    page.get_by_label('Deadline', exact=True).fill('')
    page.get_by_label('Stop 1').fill('station_2')
    assert_accessible(page)
    asked = send(page, stage)
    assert asked.fields == ('deadline_s', 'quantities', 'stops') and len(asked.if_match) == 1
    assert asked.spec == TaskSpec(
        kind='', stops=(Stop('station_2'),), quantities={'payload_kg': 12.0}
    )


def test_a_draft_survives_escape_and_a_reload_until_it_is_sent(page, stage):
    Show(stage)
    expect(page.locator('.task-row').first).to_be_visible()
    press(page, 'New task', 'header')
    page.select_option('select[name=kind]', MISSION)
    page.locator('[name=step]').select_option('go_to')
    page.get_by_label('Stop 1').fill('station_1')
    page.get_by_label('Labels').fill('half')
    page.keyboard.press('Escape')
    press(page, 'New task', 'header')
    expect(page.locator('.composer input:invalid')).to_have_value('half')
    page.get_by_label('Labels').fill('half=done')
    page.reload()
    expect(page.locator('.task-row').first).to_be_visible()
    press(page, 'New task', 'header')
    spec = send(page, stage, 'Ask the team').spec
    assert spec.steps == (Step(kind='go_to', stops=(Stop('station_1'),)),)
    assert spec.labels == {'half': 'done'}
    expect(page.locator('.composer')).to_be_hidden()
    press(page, 'New task', 'header')
    expect(page.get_by_label('Labels')).to_have_value('')


def test_a_form_without_an_answer_is_sent_again_as_the_same_request(page, stage, complaints):
    Show(stage)
    stage.contact.is_deaf = True
    expect(page.locator('.task-row').first).to_be_visible()
    press(page, 'New task', 'header')
    page.get_by_label('Stop 1').fill('station_1')
    page.get_by_label('Done within').fill('600')
    first = send(page, stage, 'Ask the team')
    page.reload()
    expect(page.locator('.task-row').first).to_be_visible()
    press(page, 'New task', 'header')
    assert send(page, stage, 'Ask the team') == first and len(stage.contact.asked) == 2


def test_a_double_click_does_a_task_again_once(page, stage):
    Show(stage, old_tasks=3)
    page.locator('.task-row', has_text='0001').click()
    page.get_by_text('Do it again').click()
    expect(page.locator('.message')).to_have_count(1)
    page.mouse.down(click_count=2)
    page.mouse.up(click_count=2)
    press(page, 'Copy')
    expect(page.locator('.composer')).to_be_visible()
    assert len(stage.contact.asked) == 1


def test_a_standing_order_is_composed_from_what_stations_report(page, stage):
    show = Show(stage)
    belt = StationStatus(name='pick_north', state='ready', count=1, loads=('tote 7',))
    show.team.controls = Controls(stations=(belt,))
    show.go_on()
    open_tab(page, 'schedules')
    press(page, 'Add a schedule', '#views')
    page.select_option('select[name=kind]', 'pick')
    page.get_by_label('Stop 1').fill('pick_north')
    page.get_by_role('combobox', name='parcel').select_option('tote 7')
    page.get_by_label('Repeat').select_option('whenever')
    page.get_by_label('Schedule name').fill('totes')
    page.get_by_role('combobox', name='Station').select_option('pick_north')
    order = send(page, stage, 'Ask the team').schedule
    assert (order.whenever, order.every_s) == ('pick_north', 0)
    assert json.loads(order.spec.parameters) == {'parcel': 'tote 7'}


def test_a_lane_is_closed_by_a_click_beside_it(page, stage):
    Show(stage)
    expect(page.locator('.task-row').first).to_be_visible()
    press(page, 'Close a lane', '#map')
    assert_accessible(page)
    a, b = (WORLD.places[name] for name in ('north_west', 'middle_west'))
    click_map(page, WORLD.bounds, (a.x + b.x) / 2 + 0.4, (a.y + b.y) / 2)
    page.get_by_label('For how long').fill('20')
    asked = send(page, stage, 'Close it')
    assert ({asked.a, asked.b}, asked.for_s) == ({'north_west', 'middle_west'}, 1200)


@pytest.mark.parametrize('elsewhere', ['map', 'list', 'button'])
def test_a_value_in_the_site_editor_is_kept_after_a_click_elsewhere(page, stage, elsewhere):
    Show(stage)
    hand = Hand(page)
    hand.select('station_1')
    page.get_by_label('Heading').fill('90')
    if elsewhere == 'map':
        hand.click((WORLD.places['station_2'].x, WORLD.places['station_2'].y))
    elif elsewhere == 'list':
        hand.select('station_2')
    places = hand.downloaded().places
    assert places['station_1'].yaw == pytest.approx(1.5708)
    assert places['station_2'] == WORLD.places['station_2']


def test_an_area_is_copied_with_what_was_retyped(page, stage):
    Show(stage)
    hand = Hand(page)
    hand.press('Add area')
    hand.submit(name='spill', corners='0, 0\n1, 0\n1, 1')
    page.get_by_label('Corners').fill('2, 0\n3, 0\n3, 1')
    hand.press('Copy')
    areas = hand.downloaded().areas
    assert [areas[name].polygon[0] for name in ('spill', 'spill_1')] == [(0, 0), (2, 0)]


def test_work_is_made_due_after_its_success_and_listed_when_it_is_overdue(page, stage):
    show = Show(stage)
    open_tab(page, 'schedules')
    press(page, 'Add a schedule', '#views')
    page.get_by_label('Stop 1').fill('station_1')
    page.get_by_text('More settings').click()
    page.get_by_label('Any order').select_option('true')
    page.get_by_label('Repeat').select_option('success')
    page.get_by_label('Schedule name').fill('check')
    page.get_by_label('Due after').fill('90')
    made = send(page, stage, 'Ask the team').schedule
    assert (made.after_success_s, made.every_s, made.spec.any_order) == (5400, 0, True)
    show.team.schedules = (ScheduleStatus(schedule=made, due_by=show.team.now + 1),)
    show.go_on()
    expect(page.locator('.schedule')).to_be_visible()
    expect(page.locator('.overdue')).to_be_hidden()
    show.go_on(3)
    expect(page.locator('.overdue li')).to_contain_text('check')
    assert_accessible(page)
