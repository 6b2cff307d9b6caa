# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page shows nothing that is not true. Robots and its server each have their own network
namespace. A desktop and a phone look at it, and MUSTER_PICTURES names a folder for their pictures.
"""

import json
import os
import re
import shlex
import signal
import time
from contextlib import ExitStack, contextmanager

import pytest
from tests.dashboard.page_hands import CHROMIUM, open_browser, open_tab, playwright

from .hosts import reason_to_skip
from .team import HostedTeam
from .test_lab import muster

pytestmark = [
    pytest.mark.browser,
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.soak,
    pytest.mark.timeout(900),
]
expect = playwright.expect
PATIENCE_MS = 90_000
QUEUED_S = 40
SCREENS = {
    'desktop': {'viewport': {'width': 1280, 'height': 800}},
    'phone': {'viewport': {'width': 390, 'height': 720}, 'has_touch': True, 'is_mobile': True},
}
NOTE_BANNERS = """() => {
  window.banners = [];
  new MutationObserver(() => {
    const nodes = [...document.querySelectorAll('.banner:not([hidden])')];
    const shown = nodes.map((node) => node.dataset.kind).join(' ');
    if (window.banners.at(-1) !== shown) window.banners.push(shown);
  }).observe(document.getElementById('notice'), { attributes: true, subtree: true });
}"""


class Desk:
    """The operator's computer: the server, and the browser with its two pages."""

    def __init__(self, team, stack):
        self.team, self.host, self._stack = team, team.hosts['operator'], stack
        self._own = {'XDG_CONFIG_HOME': str(team.folder), 'XDG_RUNTIME_DIR': str(team.folder)}
        self._tokens = {}
        launcher = team.folder / 'chromium'
        inside = shlex.join(('nsenter', f'--target={self.host.pid}', '--net', '--', CHROMIUM))
        launcher.write_text(f'#!/bin/sh\nexec {inside} "$@"\n')
        launcher.chmod(0o755)
        self.browser = stack.enter_context(open_browser(launcher))
        self.serve()
        self.pages = {name: self.open(self.token('ann'), name) for name in SCREENS}

    def command(self, *words):
        with muster(self.host, *words, **self._own) as process:
            self.team.until(lambda: process.poll() is not None, 'the end of the command')
            return process.stdout.read()

    def token(self, name, *words):
        tokens = self._tokens
        if name not in tokens:
            told = self.command('operators', 'add', name, *words)
            tokens[name] = re.search(rf'{name}\.[\w-]{{20,}}', told)[0]
        return tokens[name]

    def serve(self):
        words = 'dashboard', '--port', '8080', '--team', str(self.team.team_file), '--json'
        self.server = self._stack.enter_context(muster(self.host, *words, **self._own))
        self._stack.callback(self.server.kill)
        assert json.loads(self.server.stdout.readline())['address']

    def open(self, token, screen):
        page = self.browser.new_context(**SCREENS[screen]).new_page()
        page.set_default_timeout(PATIENCE_MS)
        page.goto(f'http://localhost:8080/#{token}')
        expect(page.locator('body')).to_have_attribute('data-sight', 'led')
        return page

    def shows(self, *kinds, picture=''):
        """Wait until both pages have just these banners."""
        for name, page in self.pages.items():
            for kind in kinds:
                expect(page.locator(f'.banner[data-kind={kind}]')).to_be_visible()
            expect(page.locator('.banner:not([hidden])')).to_have_count(len(kinds))
            if picture and (folder := os.environ.get('MUSTER_PICTURES')):
                page.screenshot(path=f'{folder}/{picture}_{name}.png')

    @contextmanager
    def keeps(self, *kinds):
        """The banners of both pages do not change during the block."""
        self.shows(*kinds)
        for page in self.pages.values():
            page.evaluate(NOTE_BANNERS)
        yield
        for page in self.pages.values():
            assert set(page.evaluate('window.banners')) <= {' '.join(kinds)}

    def press(self, button, screen='desktop'):
        """Press a button, and answer its question."""
        self.pages[screen].locator(button).click()
        self.pages[screen].locator('#confirm button').last.click()

    def ask(self, **request):
        script = """async (request) => {
          const { post } = await import('./steer/post.js');
          const requests = [{ ...request, request_id: crypto.randomUUID() }];
          return post('api/v1/requests', { requests });
        }"""
        (answer,) = self.pages['desktop'].evaluate(script, request)['responses']
        assert answer['accepted'], answer
        return answer['task_id']


@pytest.fixture
def desk(tmp_path):
    if reason := reason_to_skip():
        pytest.skip(reason)
    expect.set_options(timeout=PATIENCE_MS)
    with HostedTeam(tmp_path, size=3) as team, ExitStack() as stack:
        yield Desk(team, stack)


def test_banners_say_what_is_known_while_robots_and_radio_fail(desk):
    team, pages = desk.team, desk.pages.values()
    desk.press('#evacuate')
    desk.shows('evacuation')
    desk.pages['phone'].locator('#stop-all').click()
    with desk.keeps('stop', 'evacuation'):
        team.last(35.0)
    desk.shows('stop', 'evacuation', picture='stop_in_evacuation')
    for page in pages:
        expect(page.locator('.banner.unconfirmed')).to_have_count(0)
        expect(page.locator('.alert')).to_have_count(1)
        expect(page.locator('.alert')).not_to_contain_text('critical')

    team.cut_power('r1', 'r2')
    with desk.keeps('stop', 'evacuation', 'majority'):
        team.last(25.0)
    desk.shows('stop', 'evacuation', 'majority', picture='no_majority')
    for page in pages:
        expect(page.locator('.banner.unconfirmed[data-kind=stop]')).to_contain_text('r1, r2')
        expect(page.locator('.banner.stale[data-kind=evacuation]')).to_be_visible()
        expect(page.locator('#connection')).not_to_have_text('Live')
        expect(page.locator('.banner[data-kind=majority]')).to_be_in_viewport(ratio=0.9)
        expect(page.locator('.alert:not(.stale)')).to_have_text([re.compile('no leader')])

    team.restore_power('r2')
    desk.shows('stop', 'evacuation', picture='dead_robot')
    for page in pages:
        lost = page.locator('.alert', has_text='r1 is')
        lost.scroll_into_view_if_needed()
        expect(lost).to_be_in_viewport(ratio=0.9)
    desk.ask(type='clear_floor', robot='r1')
    for page in pages:
        expect(page.locator('.banner.unconfirmed')).to_have_count(0)

    desk.host.set_radio(False, ())
    with desk.keeps('stop', 'evacuation', 'silence'):
        team.last(25.0)
    desk.shows('stop', 'evacuation', 'silence', picture='no_radio')
    for page in pages:
        expect(page.locator('.banner.stale')).to_have_count(2)
        expect(page.locator('.banner.unconfirmed[data-kind=stop]')).to_be_visible()
    desk.host.set_radio(True, ())
    desk.shows('stop', 'evacuation')
    for page in pages:
        expect(page.locator('.banner.stale, .banner.unconfirmed')).to_have_count(0)


def test_actions_sessions_and_figures_tell_the_truth(desk):
    team, (desktop, phone) = desk.team, desk.pages.values()
    team.finish(team.submit('b'))
    late = {'kind': 'go_to', 'stops': [{'place': 'a'}], 'robot': 'r3'}
    desk.ask(type='take_control', robot='r3')
    now = desktop.evaluate('Date.now() / 1000')
    never_begun = desk.ask(type='submit', spec=late | {'deadline_s': now + 20})
    for page in (desktop, phone):
        page.locator('.task-row', has_text=never_begun[-4:]).click()
        expect(page.locator('#details .facts')).to_contain_text(re.compile('failed.*deadline'))
        expect(page.locator('#details .facts')).to_contain_text('not met')
    desk.shows(picture='failed_task')

    for page in (desktop, phone):
        page.keyboard.press('Escape')
        desk.server.send_signal(signal.SIGSTOP)
        page.locator('#stop-all').click()
        expect(page.locator('.message.refused')).to_be_visible(timeout=2000)
        desk.server.send_signal(signal.SIGCONT)
        expect(page.locator('.message.refused')).to_have_count(0)
    desk.shows('stop')
    expect(phone.locator('.alert')).to_have_count(1)
    row = phone.locator('.task-row').first
    expect(row).to_be_in_viewport(ratio=1)
    assert row.evaluate('x => x.closest(".views").getBoundingClientRect().height') > 150
    desk.shows('stop', picture='one_incident')

    for page in (desktop, phone):
        page.locator('#tab-help').click()
        page.locator('#views').get_by_role('button', name='Let it resume').click()
        expect(page.locator('.message.refused')).to_contain_text('stop')

    for screen in SCREENS:
        observer = desk.open(desk.token('olaf', '--observer'), screen)
        expect(observer.locator('#evacuate')).to_be_disabled()
        expect(observer.locator('#stop-all')).to_be_enabled()
        observer.context.close()

    cookies = phone.context.cookies()
    desk.press('#who', 'phone')
    expect(phone.locator('#who')).to_have_text('Sign in')
    desk.server.terminate()
    desk.server.wait()
    desk.serve()
    phone.context.add_cookies(cookies)
    phone.reload()
    expect(phone.locator('#who')).to_have_text('Sign in')

    expect(desktop.locator('body')).to_have_attribute('data-link', 'live')
    desk.pages['phone'] = desk.open(desk.token('ann'), 'phone')
    for page in desk.pages.values():
        open_tab(page, 'traffic')
        expect(page.locator('#views')).to_contain_text('1 done in')
        expect(page.locator('#who')).to_have_text('ann')
    desk.shows('stop', picture='traffic')
    desk.command('operators', 'remove', 'ann')
    for page in desk.pages.values():
        expect(page.locator('#who')).to_have_text('Sign in')


def test_the_history_counts_no_queued_time_as_use_of_a_robot(desk):
    start = desk.pages['desktop'].evaluate('Date.now() / 1000') + QUEUED_S
    spec = {'kind': 'go_to', 'stops': [{'place': 'b'}], 'earliest_start_s': start}
    task = desk.ask(type='submit', spec=spec | {'robot': 'r1'})
    for page in desk.pages.values():
        expect(page.locator('.task-row', has_text=task[-4:])).to_contain_text('r1')
    for page in desk.pages.values():
        expect(page.locator('.chip', has_text='Done').locator('b')).to_have_text('1')
        open_tab(page, 'history')
        bar = page.locator('.robot-time', has_text='r1')
        expect(bar.locator('.at-walking_empty')).to_be_attached()
        shares = bar.locator('i').evaluate_all(
            'parts => Object.fromEntries(parts.map(x => [x.className, +x.style.flexGrow]))'
        )
        used = sum(shares.get(f'at-{x}', 0) for x in ('walking_empty', 'handling', 'waiting'))
        assert used < shares['at-idle'] / 2
    desk.shows(picture='history')


def test_a_schedule_that_the_page_has_changed_runs_on_the_real_clock(desk):
    page = desk.pages['desktop']
    spec = {'kind': 'go_to', 'stops': [{'pose': {'x': 0, 'y': 0}}], 'priority': 7}
    desk.ask(type='set_schedule', schedule={'name': 'tick', 'cron': '0 0 1 1 *', 'spec': spec})
    open_tab(page, 'schedules')
    page.locator('.schedule').get_by_role('button', name='Edit').click()
    page.get_by_role('textbox', name='Cron').fill('* * * * *')
    page.get_by_role('button', name='Save changes').click()
    expect(page.locator('.schedule')).to_contain_text('task_0001')
    task = page.evaluate("async () => (await fetch('tasks/task_0001')).json()")['spec']
    due = float(task['labels']['occurrence'])
    assert (task['priority'], due % 60) == (7, 0) and 0 <= time.time() - due < 30
