# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Evacuations, paused robots and acknowledgements on the page, and the page behind a proxy."""

# ruff: noqa: F811

from __future__ import annotations

import contextlib
import os
import shutil
import socket
import subprocess
import time
from datetime import datetime
from pathlib import Path

import pytest
import requests
from msgspec.structs import replace
from tests.waiting import wait_until

from muster.client.team_state import alert_of
from muster.core.alerts import Cause, OpenAlert, Subject
from muster.core.coordinator.base.views import Controls
from muster.core.remedies import Remedy
from muster.core.types import (
    AcknowledgeAlert,
    Acknowledgement,
    ChargeNow,
    ClearFloor,
    OrderTasks,
    Pause,
    PauseRobot,
    SavedJob,
    SetEvacuation,
    SetInOrder,
    Submit,
)

from .page_hands import assert_accessible, open_tab, playwright
from .page_stage import KEY, PageStage
from .test_help_page import STUCK, ask
from .test_page import Show, browser, complaints, page, stage  # noqa: F401
from .test_site_page import Hand

expect = playwright.expect
NGINX = shutil.which('nginx', path=f'{os.environ["PATH"]}:/usr/sbin')
PUBLIC = 'https://ops.example'


def asked(stage, kind):
    return [one for one in stage.contact.asked if isinstance(one, kind)]


@pytest.mark.browser
def test_an_evacuation_is_started_shown_and_ended(page, stage):
    show = Show(stage)
    page.locator('#evacuate').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_have_count(1)
    show.team.pause = Pause.HOLDING
    show.team.controls = Controls(is_evacuating=True)
    show.go_on()
    expect(page.locator('#notice')).to_contain_text('evacuated')
    expect(page.locator('#resume')).to_be_hidden()
    page.locator('#end-evacuation').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_have_count(2)
    assert [one.is_evacuating for one in asked(stage, SetEvacuation)] == [True, False]


@pytest.mark.browser
def test_a_robot_is_paused_and_resumed(page, stage):
    show = Show(stage)
    page.keyboard.press('2')
    page.locator('.robot-row', has_text='g1_3').click()
    page.get_by_text('Pause robot').click()
    show.team.controls = Controls(paused=('g1_3',))
    show.go_on()
    page.get_by_text('Resume robot').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_have_count(2)
    orders = [(one.robot, one.is_paused) for one in asked(stage, PauseRobot)]
    assert orders == [('g1_3', True), ('g1_3', False)]
    for text in ('Charge now', 'Work in order of arrival'):
        with page.expect_response('**/requests'):
            page.get_by_text(text).click()
    assert [one.robot for one in asked(stage, ChargeNow | SetInOrder)] == ['g1_3', 'g1_3']


def show_down(show, names, at, seen=(), remedies=()):
    causes = (Cause(Subject('robot', name), f'{name} has fallen', remedies) for name in names)
    alerts = (OpenAlert('robot_down', one, 'g1_1', 1, at, at) for one in causes)
    show.team.told_alerts = tuple(alert_of(x, Controls(acknowledgements=seen)) for x in alerts)
    show.go_on()


@pytest.mark.browser
def test_alerts_lead_with_their_subjects_on_every_tab_and_are_acknowledged_apart(page, stage):
    show, names = Show(stage), ['g1_3', 'g1_4']
    show_down(show, names, at := show.team.now)
    expect(page.locator('.alert .headline')).to_contain_text(names)
    page.locator('.alert summary').first.click()
    expect(page.get_by_text('g1_3 has fallen')).to_be_visible()
    for tab in ('Robots', 'Events', 'Help', 'Tasks'):
        page.get_by_role('tab', name=tab).click()
        expect(page.locator('.alert').first).to_be_in_viewport()
    buttons = page.get_by_role('button', name='Acknowledge')
    buttons.first.click()
    expect(page.locator('.message')).to_have_count(1)
    (request,) = asked(stage, AcknowledgeAlert)
    seen = (Acknowledgement(request.robot, request.code, '<b>anna', at + 1.0),)
    show_down(show, names, at, seen)
    expect(page.locator('.alert', has_text='g1_3')).to_contain_text('<b>anna')
    expect(buttons).to_have_count(1)
    show_down(show, names, at + 2.0, seen)
    expect(buttons).to_have_count(2)


def test_whoever_may_only_stop_robots_neither_starts_nor_ends_an_evacuation(stage):
    def post(is_evacuating):
        body = {'type': 'set_evacuation', 'request_id': 'a', 'is_evacuating': is_evacuating}
        url, headers = f'{stage.address}api/v1/requests', {'Muster-Dashboard': '1'}
        return requests.post(
            url, json={'requests': [body]}, headers=headers, timeout=30
        ).status_code

    assert [post(True), post(False)] == [403, 403] and not stage.contact.asked


def test_behind_a_proxy_only_the_public_origin_is_taken_and_nobody_is_local():
    with PageStage(public_url=f'{PUBLIC}:443/robots/') as stage:

        def post(path, body, origin=PUBLIC):
            headers = {'Origin': origin, 'Host': 'ops.example', 'Muster-Dashboard': '1'}
            return requests.post(stage.address + path, json=body, headers=headers, timeout=30)

        assert post('sign-in', {'token': KEY.token}, 'https://other.example').status_code == 403
        assert 'Secure' in post('sign-in', {'token': KEY.token}).headers['Set-Cookie']
        assert post('api/v1/estop', {}).status_code == 403
        assert stage.contact.stopped == []


@pytest.mark.browser
@pytest.mark.skipif(not NGINX, reason='nginx is not installed')
def test_the_page_works_behind_nginx_as_the_manual_configures_it(browser, tmp_path):
    with socket.socket() as probe:
        probe.bind(('127.0.0.1', 0))
        port = probe.getsockname()[1]
    url = f'http://127.0.0.1:{port}/robots/'
    manual = (Path(__file__).parents[2] / 'docs/guides/network.md').read_text()
    with PageStage(public_url=url) as stage, contextlib.ExitStack() as stack:
        location = 'location /robots/' + manual.split('location /robots/')[1].partition('```')[0]
        kinds = ('client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi')
        (tmp_path / 'nginx.conf').write_text(
            f'daemon off; master_process off; pid {tmp_path}/pid; events {{}} http {{ '
            f'access_log off; {"".join(f"{one}_temp_path {tmp_path};" for one in kinds)} '
            f'server {{ listen 127.0.0.1:{port}; {location.replace("6878", str(stage.port))} }} }}'
        )
        proxy = subprocess.Popen([NGINX, '-e', 'stderr', '-c', tmp_path / 'nginx.conf'])
        stack.enter_context(proxy)
        stack.callback(proxy.kill)
        wait_until((tmp_path / 'pid').exists, 'the start of nginx', 30.0)
        show = Show(stage)
        page = stack.enter_context(browser.new_context()).new_page()
        page.goto(f'{url}#{KEY.token}')
        expect(page.locator('#who')).to_have_text('owner')
        expect(page.locator('#team-name')).to_have_text('invented')
        page.locator('#stop-all').click()
        expect(page.locator('.message')).to_have_count(1)
        assert stage.contact.stopped == [(set(), True)]
        hand = Hand(page)
        hand.press('Add place')
        assert hand.submit(name='desk') == 200
        ask(show, replace(STUCK, helper='owner'))
        page.locator('#tab-help').click()
        expect(page.locator('.request canvas')).to_be_visible()
        page.locator('.pad button').first.focus()
        page.keyboard.down('ArrowUp')
        expect(page.locator('.pad p')).to_contain_text('driven by owner')


@pytest.mark.browser
def test_floor_is_freed_from_an_alert_and_from_a_lost_robot(page, stage):
    show = Show(stage)
    show.team.silent.add('g1_3')
    show.go_on(7.0)
    remedy = Remedy('I have carried <b>g1_2 away', 'clear_floor', {'robot': 'g1_2'})
    show_down(show, ['g1_2'], show.team.now, remedies=(remedy,))
    page.get_by_role('tab', name='Events').click()
    page.get_by_role('button', name=remedy.label).click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_have_count(1)
    page.get_by_role('tab', name='Robots').click()
    page.locator('#robot-row-g1_1').click()
    expect(page.locator('#details .remedy')).to_be_hidden()
    page.locator('#robot-row-g1_3').click()
    page.locator('#details .remedy').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_have_count(2)
    assert [one.robot for one in asked(stage, ClearFloor)] == ['g1_2', 'g1_3']


@pytest.mark.browser
def test_a_job_is_saved_and_started_at_a_time_in_the_name_of_the_operator(page, stage):
    show = Show(stage)
    page.locator('#new-task').click()
    page.locator('select[name=kind]').select_option('go_to')
    page.get_by_label('Stop 1').fill('station_1')
    page.get_by_label('Done within').fill('600')
    page.get_by_text('Save as a job').click()
    page.get_by_label('Job name').fill('<b>Round')
    page.keyboard.press('Enter')
    expect(page.locator('.message')).to_have_count(1)
    (saved,) = stage.contact.asked
    show.team.jobs = (SavedJob(saved.name, saved.spec),)
    show.go_on()
    open_tab(page, 'schedules')
    page.locator('.job', has_text='<b>Round').get_by_role('button', name='Start').click()
    for hours in (-2, 2):
        start = datetime.fromtimestamp(time.time() + 3600 * hours)
        page.get_by_label('Start at').fill(f'{start:%Y-%m-%dT%H:%M}')
        page.get_by_role('button', name='Ask the team').click()
    expect(page.locator('.message')).to_have_count(2)
    (spec,) = (one.spec for one in asked(stage, Submit))
    assert (spec.stops, spec.requester) == (saved.spec.stops, 'owner')
    assert spec.earliest_start_s == pytest.approx(show.team.now + 7170, abs=60)
    assert spec.deadline_s == pytest.approx(spec.earliest_start_s + 600)


@pytest.mark.browser
def test_rows_and_the_traffic_tab_say_who_waits_for_what(page, stage):
    show = Show(stage)
    show.team.controls = Controls(paused=('g1_3',))
    shown = show.document.write(show.team)
    wait = {'kind': 'zone', 'words': 'aisle_a', 'by': 'aisle_a'}
    held = [{'line': [[0, 0]], 'radius': 0.5}]
    shown['robots']['g1_1'] |= {'wait': wait, 'waits_for': 'g1_2', 'held': held, 'route': []}
    shown['robots']['g1_2'] |= {'wait': wait, 'waits_for': 'g1_3', 'route': [[0, 0], [1, 1]]}
    pending = {'kind': 'go_to', 'stops': [], 'state': 'PENDING', 'priority': 100, 'submitted': 0}
    tasks = {'task_0001': pending, 'task_0002': pending | {'for_robot': 'g1_3'}}
    waits = {'task_0001': [{'kind': 'area', 'words': 'the end of the spill'}]}
    doors = {'#exit': {'state': 'unknown', 'doubt': 'its controller is silent'}}
    stage.show(shown | {'tasks': tasks, 'waits': waits, 'doors': doors})
    expect(page.locator('#task-row-task_0001')).to_contain_text('spill')
    expect(page.locator('#task-row-task_0002')).to_contain_text('paused')
    page.get_by_role('tab', name='Robots').click()
    expect(page.locator('#robot-row-g1_1')).to_contain_text('aisle_a (behind g1_2)')
    expect(page.locator('#robot-row-g1_3')).to_contain_text('paused')
    open_tab(page, 'traffic')
    expect(page.locator('.traffic')).to_contain_text('g1_1 → g1_2 → g1_3: paused')
    expect(page.locator('.traffic')).to_contain_text('exit door, unknown')


@pytest.mark.browser
def test_behind_a_proxy_the_team_appears_after_the_sign_in(browser):
    with PageStage(public_url=PUBLIC) as stage, browser.new_context() as context:
        Show(stage)
        page = context.new_page()
        page.goto(stage.address)
        expect(page.locator('.message')).to_contain_text('sign in')
        expect(page.locator('#team-name')).not_to_have_text('invented')
        page.locator('#who').click()
        page.locator('#sign-in input').fill(KEY.token)
        page.keyboard.press('Enter')
        expect(page.locator('#team-name')).to_have_text('invented')


@pytest.mark.browser
def test_waiting_tasks_are_ordered_by_keyboard_on_a_phone(page, stage):
    page.set_viewport_size({'width': 390, 'height': 800})
    show = Show(stage)
    shown = show.document.write(show.team)
    a, b, c = ids = ['task_0101', 'task_0102', 'task_0103']
    task = {'kind': 'go_to', 'stops': ['dock'], 'state': 'AWARDED', 'crew': ['g1_3']}
    waiting = {
        'tasks': shown['tasks'] | dict.fromkeys(ids, task | {'priority': 100, 'submitted': 1}),
        'robots': shown['robots'] | {'g1_3': shown['robots']['g1_3'] | {'queue': ids}},
    }
    show.go_on(**waiting)
    open_tab(page, 'robots')
    page.locator('.robot-row', has_text='g1_3').click()
    page.get_by_label('Move 0103 up').focus()
    page.keyboard.press('Enter')
    page.keyboard.press('Enter')
    expect(page.locator('.queue li').first).to_contain_text('0103')
    expect(page.get_by_label('Move 0101 down')).to_be_in_viewport(ratio=1)
    assert_accessible(page)
    with page.expect_response('**/requests'):
        page.get_by_text('Use this order').click()
    show.team.controls = Controls(sequences={'g1_3': (c, a, b)})
    show.go_on(**waiting)
    expect(page.locator('.queue li', has_text='by hand')).to_have_count(3)
    with page.expect_response('**/requests'):
        page.get_by_text('Let the team order them').click()
    assert [one.tasks for one in asked(stage, OrderTasks)] == [(c, a, b), ()]
