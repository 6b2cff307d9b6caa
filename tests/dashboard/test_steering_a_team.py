# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page before a team that is really there: simulator, robots, DDS, server, browser,
Prometheus."""

from __future__ import annotations

import json
import os
import re
import subprocess
import uuid
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urljoin, urlsplit

import pytest
from tests import forking
from tests.forking import MUSTER

from muster.runtime.files.team_file import read_team

from . import prometheus
from .page_hands import click_map, open_browser, open_tab, playwright

pytestmark = [
    pytest.mark.browser,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.physics,
    pytest.mark.slow,
    pytest.mark.timeout(900),
]
expect = playwright.expect
PATIENCE_MS = 120_000
HALL = """
name: hall
bounds: [-5, -3, 5, 3]
places:
  west: {x: -4.0, y: 0.0}
  middle: {x: 0.0, y: 0.0}
  east: {x: 4.0, y: 0.0}
lanes: [[west, middle], [middle, east]]
parcels: [{name: box, place: middle}]
"""
TRIO = """
team: trio
world: hall.yaml
coordination: {timing: wifi}
robots:
  - {name: r1, start: [-4.0, 2.0, 0.0], tier: kinematic}
  - {name: r2, start: [0.0, 2.0, 0.0], tier: kinematic}
  - {name: r3, start: [4.0, 2.0, 0.0], tier: kinematic}
skills:
  go_to: {stops: [1, 8]}
  pick: {}
  inspect: {duration_s: 0.5}
help: {when: [out_of_retries]}
"""
Serve = Callable[[int], AbstractContextManager[str]]


@pytest.fixture
def serve(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Serve]:
    """Serves the page of a team that is at work, at a port, 0 for any; gives its address with what
    signs in."""
    (tmp_path / 'hall.yaml').write_text(HALL)
    (tmp_path / 'trio.yaml').write_text(getattr(request, 'param', TRIO))
    with team_up(tmp_path, 'trio.yaml') as page_at:
        yield page_at


@contextmanager
def team_up(tmp_path: Path, *arguments: str) -> Iterator[Serve]:
    environment = {
        **os.environ,
        **dict.fromkeys(('XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'), str(tmp_path)),
    }
    environment.pop('ROS_DOMAIN_ID', None)

    @contextmanager
    def running(*arguments: str) -> Iterator[dict[str, Any]]:
        """What a command that goes on tells programs as soon as it is ready."""
        with forking.Popen(
            [*MUSTER, *arguments, '--json'],
            env=environment,
            cwd=tmp_path,
            text=True,
            stdout=subprocess.PIPE,
        ) as process:
            assert process.stdout is not None
            try:
                yield json.loads(process.stdout.readline())
            finally:
                process.terminate()

    @contextmanager
    def page_at(port: int) -> Iterator[str]:
        with running('dashboard', '--port', str(port)) as page:
            taken = str(urlsplit(page['address']).port)
            link = [*MUSTER, 'operators', 'link', '--port', taken]
            yield subprocess.check_output(link, env=environment, text=True).strip()

    with running('up', *arguments):
        yield page_at


def submit_by_click(page: Any, bounds: tuple[float, float, float, float], x: float) -> None:
    page.get_by_text('New task', exact=True).click()
    page.select_option('select[name=kind]', 'go_to')
    click_map(page, bounds, x, -1.5)
    page.get_by_text('Ask the team').click()


def test_an_operator_steers_a_team_whose_leader_and_server_die(
    serve: Serve, tmp_path: Path
) -> None:
    _, world = read_team(tmp_path / 'trio.yaml')
    with open_browser() as browser, ExitStack() as stack:
        page = browser.new_page(viewport={'width': 1280, 'height': 720})
        page.set_default_timeout(PATIENCE_MS)
        expect.set_options(timeout=PATIENCE_MS)
        done = page.locator('.chip', has_text='Done').locator('b')
        leader = page.locator('#team-leader')
        with serve(0) as address:
            scraper = None
            if prometheus.IS_INSTALLED:
                scraper = stack.enter_context(
                    prometheus.scraping(urlsplit(address).port or 0, tmp_path)
                )

            def measured(*conditions: str) -> None:
                for condition in conditions if scraper else ():
                    scraper.expect(condition)

            frames = []
            page.on(
                'websocket', lambda socket: socket.on('framereceived', lambda x: frames.append(x))
            )
            page.goto(address)
            expect(leader).to_have_text(re.compile('leads'))
            measured('count(0 < muster_robot_battery_ratio <= 1) == 3')
            submit_by_click(page, world.bounds, -2.0)
            expect(done).to_have_text('1')
            measured(
                'muster_tasks_ended_total{state="done"} == 1',
                'muster_task_wait_seconds_count{kind="go_to"} == 1',
                'muster_task_energy_joules_sum{kind="go_to"} > 0',
                'muster_commit_latency_seconds{percentile="99"} > 0',
            )

            assert any('"held":[{' in frame for frame in frames)
            first = leader.inner_text().split()[0]
            page.keyboard.press('2')
            page.locator('.robot-row', has_text=first).click()
            page.get_by_label('Break something').select_option('process_kill')
            page.locator('#confirm .primary').click()
            expect(leader).to_have_text(re.compile(f'^(?!{first} )\\w+ leads'))
            page.keyboard.press('1')
            expect(done).to_have_text('1')
            submit_by_click(page, world.bounds, 2.0)
            expect(done).to_have_text('2')
            measured(
                'delta(muster_elections_total[1h]) > 0',
                f'muster_leader_info{{robot!="{first}"}}',
                'muster_task_duration_seconds_count == 2',
            )

            # It comes back, and can be stopped like the others.
            expect(page.locator('.figure', has_text='in trouble').locator('b')).to_have_text('0')
            page.get_by_text('Stop all').click()
            expect(page.get_by_text('All robots: stopped.')).to_be_visible()
            page.get_by_text('Let all go on …').click()
            page.locator('#confirm .primary').click()
            expect(page.get_by_text('All robots: going on.')).to_be_visible()
        expect(page.locator('#notice')).to_contain_text('The page has lost its server.')
        expect(done).to_have_text('2')
        with serve(urlsplit(address).port or 0):
            expect(page.locator('body')).to_have_attribute('data-link', 'live')
            expect(page.locator('#notice')).to_be_hidden()
            expect(done).to_have_text('2')
            page.get_by_role('tab', name='Events').click()
            page.get_by_placeholder('Search by robot, task or word').fill('task done')
            expect(page.locator('.event-row:visible')).to_have_count(2)
            page.get_by_role('tab', name='Tasks').click()

            page.get_by_text('New task', exact=True).click()
            page.select_option('select[name=kind]', 'mission')
            click_map(page, world.bounds, 0.0, -1.5)
            page.get_by_role('button', name='Add a step').first.click()
            page.locator('[name=step]').last.select_option('confirm')
            page.get_by_text('Ask the team').click()
            measured('muster_missions_unconfirmed == 1')
            page.get_by_role('button', name='Confirm', exact=True).click()
            expect(done).to_have_text('3')
            measured(
                'muster_tasks_ended_total{state="done"} == 3',
                'max(resets(muster_tasks_ended_total[1h])) == 0',
                'resets(muster_elections_total[1h]) == 0',
            )
    if scraper is None:
        pytest.skip(f'the page works, but {prometheus.ABSENT}')


@pytest.mark.soak
def test_an_operator_changes_the_site_and_helps_a_robot(serve: Serve) -> None:
    with open_browser() as browser, serve(0) as address:
        page = browser.new_page(viewport={'width': 1280, 'height': 720})
        page.set_default_timeout(PATIENCE_MS)
        expect.set_options(timeout=PATIENCE_MS)
        page.goto(address)
        expect(page.locator('#team-leader')).to_have_text(re.compile('leads'))

        def press(*names: str) -> None:
            for name in names:
                page.get_by_role('button', name=name, exact=True).click()

        def ask(**request: Any) -> None:
            request['request_id'] = uuid.uuid4().hex
            url, headers = urljoin(address, 'api/v1/requests'), {'Muster-Dashboard': '1'}
            sent = page.request.post(url, data={'requests': [request]}, headers=headers)
            (answer,) = sent.json()['responses']
            assert answer['accepted'], answer

        page.keyboard.press('9')
        press('Edit the site')
        page.get_by_label('Selected').select_option(label='east')
        page.get_by_label('Name', exact=True).fill('store')
        page.get_by_label('y (m)').fill('1')
        press('Change', 'Apply …', 'Apply')
        expect(page.locator('.version')).to_have_count(2)
        ask(type='set_lane', is_closed=True, a='middle', b='east')  # by its former name
        for _ in range(600):  # the map follows when the server has fetched the file
            click_map(page, (-5, -3, 5, 3), 3.0, 0.75)
            if page.locator('#details').is_visible():
                break
        expect(page.locator('#details')).to_contain_text(re.compile('store.*Closed'))
        page.keyboard.press('Escape')
        ask(type='set_lane', is_closed=False, a='middle', b='store')  # A closure does not move.
        press('Roll back … version 1', 'Roll back')
        expect(page.locator('.version')).to_have_count(3)

        ask(type='submit', spec={'kind': 'pick', 'retries': 0, 'stops': [{'place': 'west'}]})
        page.locator('.figure', has_text='to help').click()
        expect(page.locator('.request canvas')).to_be_visible()
        press('Take and drive')
        expect(page.get_by_role('button', name='Ahead')).to_be_focused()
        page.keyboard.down('ArrowUp')
        expect(page.locator('.pad p')).to_contain_text('driven by')
        page.keyboard.up('ArrowUp')
        press('Mark done …', 'Mark done')
        expect(page.locator('.request')).to_have_count(0)
        open_tab(page, 'history')
        expect(page.locator('.wait-row', has_text='marked done')).to_contain_text('1')

        ask(
            type='submit',
            spec={
                'kind': 'inspect',
                'parameters': '{"picture": true}',
                'stops': [{'place': 'west'}],
            },
        )
        page.locator('#tab-tasks').click()
        page.locator('.chip', has_text='Done').click()
        page.locator('.task-row', has_text='inspect').click()
        expect(page.locator('.result img')).not_to_have_js_property('naturalWidth', 0)


@pytest.mark.soak
@pytest.mark.parametrize(
    'serve', [TRIO.replace(', tier: kinematic', '', 1)], indirect=True, ids=['r1']
)
def test_a_real_fall_is_shown_at_both_sizes_also_under_a_stop(serve: Serve) -> None:
    expect.set_options(timeout=PATIENCE_MS)
    with open_browser() as browser, serve(0) as address:
        pages = [browser.new_page(viewport={'width': x, 'height': 720}) for x in (1280, 390)]
        for page in pages:
            page.set_default_timeout(PATIENCE_MS)
            page.goto(address)
            expect(page.locator('#team-name')).to_have_text('trio')
        failure = {'robot': 'r1', 'failure': 'torque_loss', 'severity': 1.0}
        assert pages[0].request.post(urljoin(address, 'failures'), data=failure).ok
        for page in pages:
            expect(page.locator('.banner[data-kind=fall]')).to_contain_text('r1')
        pages[1].locator('#stop-all').click()
        for page in pages:
            expect(page.locator('.banner[data-kind=stop]:not(.unconfirmed)')).to_be_in_viewport()
            expect(page.locator('.banner[data-kind=fall]:not(.stale)')).to_be_in_viewport()


@pytest.mark.soak
def test_the_tote_job_shows_no_incident_at_both_sizes(tmp_path):
    own = os.environ | dict.fromkeys(('XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'), str(tmp_path))

    def muster(*words):
        subprocess.run([*MUSTER, *words], env=own, cwd=tmp_path, check=True)

    muster('init', 'shop', '--job', 'totes')
    expect.set_options(timeout=PATIENCE_MS)
    with (
        team_up(tmp_path, 'shop/team.yaml', '--glide') as serve,
        open_browser() as browser,
        serve(0) as address,
    ):
        desktop = browser.new_page(viewport={'width': 1280, 'height': 720})
        desktop.goto(address)
        expect(desktop.locator('#team-leader')).to_have_text(re.compile('leads'))
        small = {'viewport': {'width': 390, 'height': 720}}
        phone = browser.new_page(storage_state=desktop.context.storage_state(), **small)
        phone.goto(urljoin(address, '/'))
        muster('station', 'set', 'conveyor', 'ready', '--loads', '["tote_1"]')
        for _ in range(2):  # The second waits at the empty conveyor for its tote.
            muster('mission', 'shop/mission.yaml')
        desktop.wait_for_timeout(45_000)  # Other waits are an incident after 30 s.
        for page in (desktop, phone):
            expect(page.locator('.chip', has_text='Done').locator('b')).to_have_text('1')
            expect(page.locator('.task-row', has_text='0002')).to_be_visible()
            assert not page.locator('.alert').count()


@pytest.mark.soak
def test_two_operators_edit_the_same_work(serve, tmp_path):
    with open_browser() as browser, serve(0) as address:
        own = os.environ | dict.fromkeys(('XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'), str(tmp_path))
        token = subprocess.check_output([*MUSTER, 'operators', 'add', 'wms'], env=own, text=True)
        expect.set_options(timeout=PATIENCE_MS)
        anna = browser.new_page(viewport={'width': 1280, 'height': 720})
        anna.goto(address)
        expect(anna.locator('#team-leader')).to_have_text(re.compile('leads'))
        phone = {'viewport': {'width': 390, 'height': 844}}
        ben = browser.new_page(storage_state=anna.context.storage_state(), **phone)
        ben.goto(urljoin(address, '/'))

        def press(page, *names):
            for name in names:
                page.get_by_role('button', name=name, exact=True).last.click()

        def read(path):
            url = urljoin(address, f'api/v1/{path}')
            return anna.request.get(
                url, headers={'Authorization': f'Bearer {token.strip()}'}
            ).json()

        def picture(page, name):
            if folder := os.environ.get('MUSTER_PICTURES'):
                page.screenshot(path=Path(folder) / f'{name}.png')

        press(anna, 'New task')
        anna.select_option('select[name=kind]', 'mission')
        anna.get_by_label('Stop 1').fill('west')
        anna.get_by_text('More settings').click()
        anna.get_by_label('Retries').fill('5')
        anna.get_by_label('Starts after').fill('3600')
        anna.get_by_text('Save as a job').click()
        anna.get_by_label('Job name').fill('round')
        press(anna, 'Save')
        anna.get_by_label('Repeat').select_option('every')
        anna.get_by_label('Schedule name').fill('hourly')
        press(anna, 'Ask the team')
        expect(anna.locator('.composer')).to_be_hidden()

        for row, listed in (('.job', 'jobs'), ('.schedule', 'schedules')):
            for page, place in ((anna, 'east'), (ben, 'middle')):
                open_tab(page, 'schedules')
                page.locator(row).get_by_role('button', name='Edit').click()
                page.get_by_label('Stop 1').fill(place)
            press(anna, 'Save changes')
            expect(ben.locator('.kept')).to_be_visible()
            press(ben, 'Save changes')
            expect(ben.locator('.message.refused').last).to_contain_text(row[1:])
            picture(ben, f'conflict_{listed}')
            expect(ben.get_by_label('Stop 1')).to_have_value('middle')
            press(ben, 'Discard my draft')
            expect(ben.get_by_label('Stop 1')).to_have_value('east')
            press(ben, 'Close')
            task = read(listed)[listed][0]['task']
            assert (task['retries'], task['steps'][0]['stops']) == (5, [{'place': 'east'}])
        picture(anna, 'saved_work')

        anna.locator('.job').get_by_role('button', name='Start').click()
        anna.get_by_role('button', name='Ask the team').dblclick()
        anna.locator('#details').get_by_role('button', name='Edit').click()
        anna.get_by_label('Stop 1').fill('middle')
        anna.get_by_label('Labels').fill('order=7')
        anna.get_by_label('Earliest start').fill('')
        picture(anna, 'amendment')
        press(anna, 'Save changes')
        if anna.locator('#confirm[open]').is_visible():
            press(anna, 'Change it')
        expect(anna.locator('#details .facts')).to_contain_text(re.compile('done', re.IGNORECASE))
        (task,) = read('tasks')['tasks']
        assert task['spec']['labels'] == {'order': '7'} and task['spec']['retries'] == 5
        assert task['spec']['steps'][0]['stops'] == [{'place': 'middle'}]
