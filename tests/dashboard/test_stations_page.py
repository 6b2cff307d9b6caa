# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stations, and steps of unknown outcome, on the page."""

# ruff: noqa: E501, F811

import pytest
from tests.equipment.cell import write_team

from muster.core.coordinator.base.views import Controls
from muster.core.stations import StationStatus
from muster.core.types import TaskState
from muster.testing import VirtualTeam

from .page_hands import playwright
from .test_page import Show, browser, complaints, page, stage  # noqa: F401

expect = playwright.expect
pytestmark = pytest.mark.browser


def test_slots_are_shown_by_group_and_an_operator_sets_a_state(page, stage):
    def tell(**fields):
        rack = (
            StationStatus(name=places[0], group='rack', capacity=2, **fields),
            StationStatus(name=places[1], group='rack', state='full', count=1, loads=('<i>7',)),
        )
        show.team.controls = Controls(stations=(*rack, StationStatus(name=places[2])))
        show.go_on()

    show, places = Show(stage), ('station_1', 'station_2', 'pick_north')
    tell(state='faulty', reason='jammed', values={'bar': None})
    page.get_by_role('tab', name='Stations').click()
    expect(page.locator('.stations :is(.station, h2)')).to_contain_text(
        ['unknown', 'rack', 'jammed', '<i>7']
    )
    page.locator('.station', has_text='jammed').click()
    page.get_by_label('Number of loads').fill('1')
    page.get_by_role('button', name='Set state').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_have_count(1)
    (report,) = stage.contact.asked
    assert (report.name, report.state, report.count) == (places[0], 'ready', 1)
    tell(state='ready', count=1, claims=('task_0042',))
    expect(page.locator('.station-details')).to_contain_text('task_0042')


def test_an_operator_decides_a_step_of_unknown_outcome(page, stage, tmp_path):
    with VirtualTeam(write_team(tmp_path)) as team:
        client, show = team.client, Show(stage)
        team.run_until(client.stations)
        client.report_station('press', 'full')
        task = client.submit_mission([{'kind': 'command', 'station': 'press', 'command': 'cycle'}])
        team.run_until(lambda: client.stations()[0].command)
        for outcome in ('sent', 'unknown'):
            client.report_command('press', client.stations()[0].command.number, outcome)
        team.run_until(lambda: any(one.code == 'outcome_unknown' for one in client.alerts()))
        show.team.told_alerts = tuple(client.alerts())
        show.go_on()
        page.locator('button.headline', has_text=task.id).first.click()
        expect(page.locator('.decision button')).to_have_count(3)
        page.locator('.decision button').first.click()
        page.locator('#confirm .primary').click()
        expect(page.locator('.message')).to_have_count(1)
        client.request(*stage.contact.asked)
        assert task.wait(30).state is TaskState.DONE


def test_an_alerts_ring_leaves_the_names_around_it_as_they_are(page):
    changed = page.evaluate("""async () => {
      const module = (name) => import(new URL(`map/${name}.js`, document.querySelector('script[src$="main.js"]').src));
      const [{ drawAlerts }, { forgetNames, writeName }] = await Promise.all(['alerts', 'names'].map(module));
      const ink = new OffscreenCanvas(100, 100).getContext('2d');
      forgetNames(ink);
      ink.textAlign = 'center';
      writeName(ink, 'station_1', 50, 72);
      const pixels = () => [[35, 66], [35, 26]].map(([x, y]) => String(ink.getImageData(x, y, 30, 6).data));
      const before = pixels();
      const view = { scale: 100, toScreen: () => [50, 50] };
      const alerts = { a: { subject_kind: 'station', where: [0, 0], severity: 'ERROR' } };
      drawAlerts({ ink, view, colours: { bad: 'red' }, levels: { has: () => true } }, { alerts }, []);
      return pixels().map((one, index) => one !== before[index]);
    }""")
    assert changed == [False, True]
