# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page in a browser, as an operator uses it."""

from __future__ import annotations

import itertools
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec
import pytest

from muster.core.coordinator.status.loads import LoadEntry, LoadRecord
from muster.core.ledger.task import Task
from muster.core.model_versions import Stage
from muster.core.services.learning.types.model import ErrorSample
from muster.core.types import (
    MISSION,
    Cancel,
    Confirm,
    Interrupt,
    Pause,
    Pose2D,
    Progress,
    RemoveSchedule,
    ScheduleStatus,
    SetHome,
    SetLane,
    SetPause,
    SetSchedule,
    ShutDown,
    SteerLearning,
    SteerRollout,
    Step,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
    asked_by,
)
from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.extensions.learning.rules.status import Comparison, Learning
from muster.extensions.rollout.rules.agent import LadderStatus
from muster.extensions.rollout.rules.status import RobotModels, RolloutSummary
from muster.runtime.access.operators import OperatorsFile, Right
from muster.runtime.brake import STOPPED
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import SkillEntry, Team, read_team

from .invented_team import InventedTeam
from .page_hands import click_map, open_browser, open_tab, playwright
from .page_stage import PageStage

pytestmark = pytest.mark.browser
expect = playwright.expect
# A busy computer is slow, not wrong.
expect.set_options(timeout=30_000)
TEAM, WORLD = read_team(find_config('warehouse', 'teams'))


@pytest.fixture(scope='module')
def browser() -> Iterator[Any]:
    with open_browser() as browser:
        yield browser


@pytest.fixture
def stage() -> Iterator[PageStage]:
    with PageStage() as stage:
        yield stage


@pytest.fixture
def complaints() -> list[str]:
    """The errors that the page has logged."""
    return []


@pytest.fixture
def page(browser: Any, stage: PageStage, complaints: list[str]) -> Iterator[Any]:
    """An empty page; whatever it complains of fails the test."""
    context = browser.new_context(viewport={'width': 1280, 'height': 720})
    page = context.new_page()
    page.on('pageerror', lambda error: complaints.append(str(error)))
    page.on('console', lambda said: said.type == 'error' and complaints.append(said.text))
    page.goto(stage.own_address)
    expect(page.locator('#who')).to_have_text('owner')
    yield page
    context.close()
    # That a server is gone is for the page to notice, and for the browser to complain of.
    assert [one for one in complaints if 'ERR_CONNECTION' not in one] == []


class Show:
    """An invented team on the stage."""

    def __init__(self, stage: PageStage, file: Team = TEAM, **team: int) -> None:
        self.team = InventedTeam(WORLD, **team)
        self.document = TeamDocument(lambda name: Floor(file, WORLD))
        self.stage = stage
        self.go_on()

    def go_on(self, seconds: float = 0.0, **changes: Any) -> None:
        self.team.step(seconds)
        while self.team.records:
            self.document.hear(self.team.records.popleft())
        shown = self.document.write(self.team)
        self.stage.show({**shown, **changes})


def test_without_a_team_it_says_what_to_do(page: Any, stage: PageStage) -> None:
    stage.show({'sight': {'state': 'nobody', 'advice': 'start one with `muster up`'}})
    expect(page.locator('#nobody')).to_contain_text('Start one with muster up.')
    Show(stage)
    expect(page.locator('#nobody')).to_be_hidden()
    expect(page.locator('#team-name')).to_have_text('invented')


def test_lists_follow_the_team(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    page.keyboard.press('2')
    expect(page.locator('.robot-row:visible')).to_have_count(5)
    show.team.silent.add('g1_3')
    show.go_on(7.0)
    lost = page.locator('.robot-row', has_text='g1_3')
    expect(lost).to_contain_text('not heard for 7 s')
    page.locator('.chip', has_text='In trouble').click()
    expect(page.locator('.robot-row:visible')).to_have_count(1)
    page.keyboard.press('3')
    expect(page.locator('.findings')).to_have_text('g1_1 has not heard g1_3 for 7 s.')


def test_a_search_finds_tasks_by_any_of_their_words(page: Any, stage: PageStage) -> None:
    show = Show(stage, old_tasks=40)
    ids = [task.id for task in show.team.tasks if task.spec.kind == 'carry_parcel']
    page.keyboard.press('/')
    page.keyboard.type('carry_parcel')
    expect(page.locator('.task-row').first).to_contain_text(ids[-1].removeprefix('task_'))
    page.keyboard.press('Escape')
    page.locator('input[type=search]:visible').fill('nothing like this')
    expect(page.locator('.nothing:visible')).to_have_text('No task fits “nothing like this”.')


def test_why_this_robot(page: Any, stage: PageStage) -> None:
    Show(stage).go_on(1.0)
    page.locator('.task-row').first.click()
    expect(page.locator('.why')).to_contain_text('g1_2 made no offer: lacks arms')


def test_a_task_goes_where_the_map_is_clicked(page: Any, stage: PageStage) -> None:
    Show(stage)
    expect(page.locator('.task-row').first).to_be_visible()
    page.keyboard.press('n')
    page.select_option('select[name=kind]', 'carry_parcel')
    place = WORLD.places['shelf_a_north']
    click_map(page, WORLD.bounds, place.x, place.y)
    click_map(page, WORLD.bounds, 0.0, 2.4)
    page.get_by_text('Ask the team').click()
    expect(page.locator('.message')).to_contain_text('task_0001: carry parcel')
    (asked,) = stage.contact.asked
    assert isinstance(asked, Submit)
    first, second = asked.spec.stops
    assert first == Stop(place='shelf_a_north')
    assert second.pose == Pose2D(pytest.approx(0.0, abs=0.03), pytest.approx(2.4, abs=0.03))


def test_what_is_grave_is_asked_twice(page: Any, stage: PageStage) -> None:
    Show(stage)
    page.locator('.task-row').first.click()
    cancel = page.get_by_text('Cancel task …')
    cancel.click()
    page.get_by_text('Go back').click()
    expect(page.locator('#confirm')).to_be_hidden()
    assert not stage.contact.asked
    cancel.click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_contain_text('is cancelled')
    assert isinstance(stage.contact.asked[0], Cancel)


def test_all_robots_stop_at_one_press_and_go_on_at_two(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    page.get_by_text('Stop all').click()
    expect(page.locator('.message')).to_contain_text('All robots: stopped.')
    assert stage.contact.stopped == [(set(), True)]
    for name in show.team.robots:
        show.team.change(name, is_fit=False, unfit_reason=STOPPED)
    show.go_on()
    page.get_by_text('Let all go on …').click()
    assert len(stage.contact.stopped) == 1
    page.locator('#confirm .primary').click()
    expect(page.locator('.message').last).to_contain_text('All robots: going on.')
    assert stage.contact.stopped[1:] == [(set(), False)]


def test_the_team_pauses_as_the_operator_chooses_and_goes_on(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    page.get_by_text('Pause …').click()
    page.get_by_text('Go back').click()
    page.get_by_text('Pause …').click()
    page.get_by_text('Stand still').click()
    expect(page.locator('.message')).to_contain_text('Robots stand still.')
    show.team.pause = Pause.HOLDING
    show.go_on()
    expect(page.locator('#notice')).to_contain_text('The team is paused. Robots stand still.')
    page.get_by_text('Resume …').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message').last).to_contain_text('The team goes on.')
    pauses = [one.pause for one in stage.contact.asked if isinstance(one, SetPause)]
    assert pauses == [Pause.HOLDING, Pause.NONE]
    show.team.pause = Pause.NONE
    show.go_on()
    page.get_by_text('Pause …').click()
    page.get_by_role('button', name='Shut down').click()
    expect(page.locator('.message').last).to_contain_text('The team shuts down.')
    assert isinstance(stage.contact.asked[-1], ShutDown)


def test_a_robot_is_sent_home_and_called_back(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    page.keyboard.press('2')
    page.locator('.robot-row', has_text='g1_3').click()
    page.get_by_text('Send home').click()
    expect(page.locator('.message')).to_contain_text('g1_3 ends what it is at, and goes home.')
    show.team.at_home.add('g1_3')
    show.team.change('g1_3', task_id='', activity='')
    show.go_on()
    expect(page.locator('.robot-row', has_text='g1_3')).to_contain_text('sent home')
    page.get_by_text('Call back').click()
    expect(page.locator('.message').last).to_contain_text('g1_3 works again.')
    orders = [one.is_home for one in stage.contact.asked if isinstance(one, SetHome)]
    assert orders == [True, False]


def test_a_robot_is_located_and_told_to_get_up(page, stage, complaints):
    show = Show(stage)
    page.keyboard.press('2')
    page.locator('.robot-row', has_text='g1_3').click()
    for where, answer in (('1,nan', 'x,y,yaw'), ('1,-2,0', 'g1_3 has done it')):
        page.get_by_label('Where the robot stands').fill(where)
        page.keyboard.press('Enter')
        expect(page.locator('.message').last).to_contain_text(answer)
    expect(page.get_by_text('Have it get up …')).to_be_hidden()
    show.team.change('g1_3', is_fit=False, unfit_reason='fallen')
    show.go_on()
    page.get_by_text('Have it get up …').click()
    with page.expect_response('**/api/v1/robots/g1_3/get-up'):
        page.locator('#confirm .primary').click()
    located, got_up = stage.contact.asked
    assert (*located[:2], located[2].pose.y) == ('g1_3', 'locate', -2.0)
    assert got_up == ('g1_3', 'get_up', None)
    assert '400' in complaints.pop()  # the browser logs the refusal of the mistyped pose


def test_a_squad_stops_as_one(page: Any, stage: PageStage) -> None:
    show = Show(stage, robots=10)
    page.locator('.squad-name', has_text='squad_2').click()
    page.get_by_text('Stop squad').click()
    expect(page.locator('.message')).to_contain_text('stopped.')
    squad = {name for name, robot in show.team.robots.items() if robot.squad == 'squad_2'}
    assert stage.contact.stopped == [(squad, True)]
    assert len(squad) == 3


def test_what_was_done_is_done_again(page: Any, stage: PageStage) -> None:
    Show(stage, old_tasks=3)
    page.locator('.task-row', has_text='0001').click()
    page.get_by_text('Do it again').click()
    expect(page.locator('.message')).to_contain_text('does task_0001 again')
    (asked,) = stage.contact.asked
    assert isinstance(asked, Submit)
    assert (asked.spec.kind, asked.spec.deadline_s) == ('inspect', 0.0)


def test_a_robot_that_may_still_move_is_named(page: Any, stage: PageStage) -> None:
    Show(stage)
    stage.contact.is_deaf = True
    page.get_by_text('Stop all').click()
    expect(page.locator('.message.refused')).to_contain_text('g1_2 has not answered')


def test_a_lane_is_closed_on_the_map(page: Any, stage: PageStage) -> None:
    Show(stage)
    expect(page.locator('.task-row').first).to_be_visible()
    ends = [WORLD.places[name] for name in ('north_west', 'middle_west')]
    click_map(
        page,
        WORLD.bounds,
        *(sum(values) / 2 for values in zip(*((p.x, p.y) for p in ends), strict=True)),
    )
    page.get_by_text('Close it').click()
    expect(page.locator('.message')).to_contain_text('is closed')
    (asked,) = stage.contact.asked
    assert isinstance(asked, SetLane)
    assert {asked.a, asked.b} == {'north_west', 'middle_west'}


def test_without_an_answer_it_offers_to_ask_again_under_the_same_id(
    page: Any, stage: PageStage
) -> None:
    Show(stage)
    stage.contact.is_deaf = True
    page.locator('.task-row').first.click()
    page.get_by_text('Cancel task …').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_contain_text('it may have been done, or not')
    stage.contact.is_deaf = False
    page.get_by_text('Ask again').click()
    expect(page.locator('.message')).to_contain_text('is cancelled')
    first, second = stage.contact.asked
    assert first == second


def test_a_lost_server_is_noticed_and_found_again(browser: Any) -> None:
    context = browser.new_context()
    page = context.new_page()
    with PageStage() as stage:
        page.goto(stage.address)
        Show(stage)
        expect(page.locator('body')).to_have_attribute('data-link', 'live')
        expect(page.locator('.task-row').first).to_be_visible()
        port = stage.port
    expect(page.locator('#notice')).to_contain_text('The page has lost its server.')
    expect(page.locator('.task-row').first).to_be_visible()
    with PageStage(port) as stage:
        Show(stage, robots=3)
        expect(page.locator('body')).to_have_attribute('data-link', 'live')
        expect(page.locator('#notice')).to_be_hidden()
        expect(page.locator('.figure').first).to_have_text(re.compile('^3'))
        context.close()


def test_the_map_shows_how_it_was(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    for _ in range(20):
        show.go_on(1.0)
    slider = page.get_by_label('Look back')
    expect(slider).to_have_value('20')
    slider.fill('5')
    expect(page.locator('#past')).to_contain_text('as it was 15 s ago')
    show.go_on(5.0)
    expect(page.locator('#past')).to_contain_text('as it was 20 s ago')
    page.get_by_text('Back to now').click()
    expect(page.locator('#past')).to_contain_text('now')


def test_what_was_seen_outlives_the_connection(browser: Any) -> None:
    context = browser.new_context()
    page = context.new_page()
    slider = page.get_by_label('Look back')
    with PageStage() as stage:
        page.goto(stage.address)
        show = Show(stage)
        for _ in range(5):
            show.go_on(1.0)
        expect(slider).to_have_value('5')
    expect(page.locator('body')).to_have_attribute('data-link', 'lost')
    with PageStage(stage.port) as show.stage:
        show.go_on(1.0)
        expect(slider).to_have_value('6')
        context.close()


def test_a_large_team_is_as_easy_as_a_small_one(page: Any, stage: PageStage) -> None:
    show = Show(stage, robots=200, old_tasks=5000)
    rows = page.locator('.task-row')
    expect(rows.first).to_contain_text('5008')
    assert rows.count() < 60
    page.locator('.rows').first.focus()
    page.keyboard.press('End')
    expect(page.locator('.task-row[aria-selected=true]')).to_contain_text('0001')
    page.locator('input[type=search]:visible').fill('task_2500')
    expect(page.locator('.task-row:visible')).to_have_count(1)
    page.locator('.task-row', has_text='2500').click()
    expect(page.locator('.why')).to_contain_text('g1_2 made no offer')
    show.go_on(1.0)
    page.keyboard.press('2')
    assert 0 < page.locator('.robot-row').count() < 60
    page.locator('input[type=search]:visible').fill('g1_200')
    page.locator('.robot-row', has_text='g1_200').click()
    page.get_by_text('Send home').click()
    expect(page.locator('.message')).to_contain_text('g1_200 ends what it is at')


def test_whoever_has_a_token_signs_in(browser: Any, tmp_path: Path) -> None:
    file = OperatorsFile(tmp_path / 'operators.json')
    token = file.add('alice', Right.OPERATOR, at=0.0)
    with PageStage(operators=file.path) as stage:
        context = browser.new_context()
        page = context.new_page()
        page.goto(stage.address)
        Show(stage)
        expect(page.locator('#new-task')).to_be_disabled()
        expect(page.locator('#stop-all')).to_be_enabled()
        page.locator('#who').click()
        page.get_by_label('Token').fill('alice.guessed')
        page.keyboard.press('Enter')
        expect(page.locator('#sign-in')).to_contain_text('nobody has this token')
        page.get_by_label('Token').fill(token)
        page.keyboard.press('Enter')
        expect(page.locator('#who')).to_have_text('alice')
        page.locator('.task-row').first.click()
        page.get_by_text('Cancel task …').click()
        page.locator('#confirm .primary').click()
        expect(page.locator('.message')).to_contain_text('is cancelled')
        assert asked_by(stage.contact.asked[0].request_id) == 'alice'
        page.locator('#who').click()
        page.locator('#confirm .primary').click()
        expect(page.locator('#who')).to_have_text('Sign in')
        expect(page.locator('#new-task')).to_be_disabled()
        context.close()


def test_the_address_does_not_keep_what_signs_in(page: Any, stage: PageStage) -> None:
    assert page.url == stage.address


def ask_for(page: Any, stage: PageStage) -> Any:
    """Send the open form, and return the request that it makes."""
    with page.expect_response('**/requests'):
        page.get_by_text('Ask the team').click()
    return stage.contact.asked[-1]


@pytest.mark.slow
def test_parameters_are_typed_into_the_fields_that_a_skill_declares(
    page: Any, stage: PageStage
) -> None:
    goal = {'text': '$parameters.say', 'effort': '$parameters.effort', 'on': '$parameters.loud'}
    call = {'service': 'speak', 'type': 'my_msgs/Speak', 'goal': goal}
    call['defaults'] = {'effort': 20.0, 'loud': True}
    skills = {
        'speak': SkillEntry.model_validate({'stops': [0, 0], 'ros': call}),
        'own': SkillEntry(),
    }
    Show(stage, TEAM.model_copy(update={'skills': {**TEAM.skills, **skills}}))
    expect(page.locator('.task-row').first).to_be_visible()

    def begin(kind: str) -> None:
        page.click('#new-task')
        page.select_option('select[name=kind]', kind)

    begin('inspect')
    page.get_by_label('Stop 1').fill('shelf_a_north')
    page.get_by_label('find').select_option('person')
    page.get_by_label('Labels').fill('order=4711, to=Smith, J.')
    page.locator('.composer').get_by_role('combobox', name=re.compile('^Robot')).select_option(
        'g1_2'
    )
    spec = ask_for(page, stage).spec
    assert json.loads(spec.parameters) == {'find': 'person'}
    assert (spec.robot, spec.labels) == ('g1_2', {'order': '4711', 'to': 'Smith, J.'})
    expect(page.locator('.composer')).to_be_hidden()

    begin('speak')
    page.get_by_text('Ask the team').click()
    expect(page.locator('.composer input:invalid')).to_have_count(1)
    page.get_by_label('say').fill('say "hi"')
    page.get_by_label('effort').fill('.5')
    page.get_by_label('loud').select_option('false')
    spec = ask_for(page, stage).spec
    assert json.loads(spec.parameters) == {'say': 'say "hi"', 'effort': 0.5, 'loud': False}
    assert (spec.stops, len(stage.contact.asked)) == ((), 2)
    expect(page.locator('.composer')).to_be_hidden()

    begin('own')
    page.get_by_label('Stop 1').fill('1, 2')
    page.get_by_label('Parameters as JSON').fill('{"id": ')
    expect(page.locator('.composer input:invalid')).to_have_count(1)
    page.get_by_label('Parameters as JSON').fill('{"id": 9007199254740993}')
    assert json.loads(ask_for(page, stage).spec.parameters) == {'id': 9007199254740993}


@pytest.mark.slow
def test_a_mission_is_composed_step_by_step(page: Any, stage: PageStage) -> None:
    Show(stage)
    expect(page.locator('.task-row').first).to_be_visible()
    page.keyboard.press('n')
    page.select_option('select[name=kind]', MISSION)
    steps = page.get_by_role('list', name='Steps').locator('> li')
    for kind, place in (('pick', 'pick_north'), ('drop', 'station_1'), ('confirm', '')):
        if kind != 'pick':
            page.get_by_role('button', name='Add a step').first.click()
        steps.last.locator('[name=step]').select_option(kind)
        if place:
            click_map(page, WORLD.bounds, WORLD.places[place].x, WORLD.places[place].y)
    steps.last.get_by_label('Fails after').fill('90')
    steps.last.get_by_label('Move up').click()
    steps.first.get_by_label('parcel').select_option('parcel_1')
    page.get_by_text('If cancelled').click()
    page.get_by_role('button', name='Add a step').last.click()
    page.get_by_role('list', name='If cancelled').locator('[name=step]').select_option('drop')
    spec = ask_for(page, stage).spec
    assert spec.steps == (
        Step(kind='pick', stops=(Stop('pick_north'),), parameters='{"parcel": "parcel_1"}'),
        Step(kind='confirm', timeout_s=90.0),
        Step(kind='drop', stops=(Stop('station_1'),)),
    )
    assert (spec.kind, spec.on_cancel) == (MISSION, (Step(kind='drop'),))


def unconfirmed_mission() -> Task:
    stops = (Stop('pick_north'), Stop('station_1'))
    steps = (
        Step(kind='pick', stops=stops[:1]),
        Step(kind='confirm'),
        Step(kind='drop', stops=stops[1:]),
    )
    return Task(
        id='task_0100',
        request_id='r',
        spec=TaskSpec(kind=MISSION, stops=stops, steps=steps, labels={'order': '<i>4711</i>'}),
        state=TaskState.EXECUTING,
        robot='g1_2',
        submitted_at=990.0,
        progress=Progress(step=1, attempt=1, robot='g1_2'),
    )


def test_a_mission_shows_its_steps_and_is_confirmed_interrupted_and_resumed(
    page: Any, stage: PageStage
) -> None:
    show, mission = Show(stage), unconfirmed_mission()
    show.team.put(mission)
    show.go_on()
    page.locator('input[type=search]:visible').fill('4711')
    row = page.locator('.task-row:visible')
    expect(row).to_have_count(1)
    expect(row).to_contain_text('2/3 order=<i>4711</i>')
    expect(row.get_by_role('progressbar')).to_have_attribute('aria-valuenow', '33')
    row.click()
    expect(page.locator('.mission [aria-current]')).to_contain_text('confirm')
    page.get_by_role('button', name='Confirm', exact=True).click()
    expect(page.locator('.message')).to_have_count(1)
    page.get_by_role('button', name='Interrupt').click()
    expect(page.locator('.message').last).to_contain_text('interrupted')
    show.team.silent.update(show.team.robots)  # None of them takes it.
    show.team.put(msgspec.structs.replace(mission, state=TaskState.PENDING, is_interrupted=True))
    show.go_on()
    page.get_by_role('button', name='Resume task').click()
    expect(page.locator('.message').last).to_contain_text('resumed')
    expect(page.get_by_role('button', name='Confirm', exact=True)).to_be_hidden()
    asked = [msgspec.structs.replace(one, request_id='') for one in stage.contact.asked]
    assert asked == [
        Confirm('', mission.id, step=2),
        Interrupt('', mission.id),
        Interrupt('', mission.id, False),
    ]


@pytest.mark.slow
def test_models_are_shown_and_a_rollout_is_steered(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    expect(page.locator('.task-row').first).to_be_visible()
    page.keyboard.press('7')
    rollout = RolloutSummary(
        ladder='walk',
        version='c0ffee',
        previous='',
        size=1,
        run=1,
        stage=Stage.CANARY,
        since=0.0,
        acting=('r1',),
        is_paused=False,
        reason='',
    )
    status = LadderStatus(ladder='walk', rung='<b>int8', latency_s=0.00123, energy_j=0.0037)
    show.team.hear_models(RobotModels('r1', (status,), 1, (rollout,)))
    show.go_on()
    expect(page.locator('.ladders td')).to_have_text(
        ['r1', 'walk', '<b>int8', '1.23 ms', '3.7 mJ']
    )
    expect(page.locator('#tab-models')).to_be_in_viewport(ratio=1)
    buttons = page.locator('.rollout').get_by_role('button')
    expect(buttons).to_have_text(['Pause', 'Promote', 'Roll back'])
    with page.expect_response('**/requests'):
        buttons.first.click()
    for button in (buttons.nth(1), buttons.last):
        button.click()
        with page.expect_response('**/requests'):
            page.locator('#confirm .primary').click()
    assert [msgspec.structs.replace(one, request_id='') for one in stage.contact.asked] == [
        SteerRollout('', 'walk', action) for action in ('pause', 'promote', 'rollback')
    ]
    ended = msgspec.structs.replace(rollout, stage=Stage.ROLLED_BACK, reason='r1: falls: 1')
    show.team.hear_models(RobotModels('r1', (), 2, (ended,)))
    show.go_on()
    expect(page.locator('.rollout')).to_contain_text('r1: falls: 1')
    expect(buttons).to_have_count(0)
    values, errors = (Comparison('r1', 'speed', 'm/s', 1, 0.5),), (ErrorSample(0, 3, 0.05, 0.5),)
    learning = Learning(number=6, version=3, is_frozen=False, values=values, errors=errors)
    show.team.hear_models(RobotModels('r1', (), 2, (), learning))
    show.go_on()
    expect(page.locator('.learning td')).to_contain_text(['1 m/s', '0.5 m/s', '50.0 %', '5.0 %'])
    buttons = page.locator('.learning').get_by_role('button')
    for is_frozen, label in ((False, 'Freeze'), (True, 'Thaw')):
        learning = msgspec.structs.replace(learning, is_frozen=is_frozen)
        show.team.hear_models(RobotModels('r1', (), 2, (), learning))
        show.go_on()
        expect(buttons).to_have_text([label, 'Reset'])
        with page.expect_response('**/requests'):
            buttons.first.click()
    buttons.last.click()
    with page.expect_response('**/requests'):
        page.locator('#confirm .primary').click()
    assert [msgspec.structs.replace(one, request_id='') for one in stage.contact.asked[3:]] == [
        SteerLearning('', action) for action in ('freeze', 'thaw', 'reset')
    ]


@pytest.mark.slow
def test_a_schedule_is_added_listed_and_removed(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    expect(page.locator('.task-row').first).to_be_visible()
    page.keyboard.press('6')
    page.get_by_text('Add a schedule').click()
    page.get_by_label('Stop 1').fill('station_1')
    page.get_by_label('Done within').fill('300')
    page.get_by_label('Repeat').select_option('cron')
    page.get_by_label('Schedule name').fill('__proto__')
    page.get_by_role('textbox', name='Cron').fill('0 6 * * 1-5')
    page.get_by_label('Time zone').fill('Europe/Berlin')
    asked = ask_for(page, stage)
    assert isinstance(asked, SetSchedule)
    schedule = asked.schedule
    assert (schedule.cron, schedule.time_zone, schedule.every_s) == (
        '0 6 * * 1-5',
        'Europe/Berlin',
        0,
    )
    assert schedule.spec.deadline_s == 300.0, 'it counts from each occurrence'
    show.team.schedules = (ScheduleStatus(schedule=schedule, next_at=show.team.now + 60),)
    show.go_on()
    expect(page.locator('.schedule')).to_contain_text('0 6 * * 1-5 (Europe/Berlin) · next in 60 s')
    page.locator('.schedule').get_by_role('button', name='Remove').click()
    with page.expect_response('**/requests'):
        page.locator('#confirm .primary').click()
    removal = stage.contact.asked[-1]
    assert removal == RemoveSchedule(removal.request_id, '__proto__')
    show.team.schedules = ()
    show.go_on()
    expect(page.locator('.schedule')).to_have_count(0)


@pytest.mark.slow
def test_a_parcel_is_drawn_where_a_robot_sees_it(page: Any, stage: PageStage) -> None:
    show = Show(stage, open_tasks=0)
    expect(page.locator('#team-name')).to_have_text('invented')
    page.evaluate("""() => {
        const canvas = document.getElementById('map-team'), ink = canvas.getContext('2d');
        const rect = ink.rect.bind(ink);
        ink.rect = (x, y, w, h) => {
            const dx = x + w / 2 - canvas.width / 2, dy = y + h / 2 - canvas.height / 2;
            if (Math.hypot(dx, dy) < 2) canvas.dataset.central = 'parcel';
            rect(x, y, w, h);
        };
    }""")
    x_min, y_min, x_max, y_max = WORLD.bounds
    middle = ((x_min + x_max) / 2, (y_min + y_max) / 2)
    show.document.hear_objects('g1_1', [('parcel_2', *middle), ('fallen g1_2', 0.0, 0.0)])
    show.go_on()
    expect(page.locator('#map-team')).to_have_attribute('data-central', 'parcel')


def test_a_load_shows_its_history_and_its_name_stays_text(page: Any, stage: PageStage) -> None:
    show, name = Show(stage), '<i>T/1</i>'
    history = (LoadEntry('picked', 1.0, 'task_0001', 'g1_1', 'pick_north'),)
    show.team.hear_loads((LoadRecord(name, history),), (1, 0))
    show.go_on()
    open_tab(page, 'loads')
    page.get_by_text(name).click()
    history += (LoadEntry('delivered', 9.0, 'task_0001', 'g1_1', 'station_1', is_assumed=True),)
    show.team.hear_loads((LoadRecord(name, history),), (1, 0))
    show.go_on()
    expect(page.locator('.load li:visible')).to_contain_text(['pick_north', 'station_1'])
    page.get_by_label('Search the loads').fill('another')
    expect(page.locator('.load')).to_be_hidden()


def test_a_delivery_shows_its_load_its_source_and_its_destination(
    page: Any, stage: PageStage
) -> None:
    show, spec = (
        Show(stage),
        TaskSpec(kind='carry_parcel', stops=(Stop('conveyor'), Stop('slot_2'))),
    )
    show.team.put(Task(id='task_9000', request_id='r', spec=spec))
    picked = LoadEntry('picked', 1.0, 'task_9000', 'g1_1', 'conveyor')
    show.team.hear_loads((LoadRecord('tote_17', (picked,)),), (1, 0))
    show.go_on()
    page.click('#tab-tasks')
    expect(page.get_by_text('tote_17: conveyor to slot_2')).to_be_visible()


def test_the_header_fits_a_phone_and_any_wider_screen(page: Any, stage: PageStage) -> None:
    show = Show(stage)
    show.team.put(unconfirmed_mission())
    show.team.change('g1_3', is_fit=False, unfit_reason=STOPPED)
    show.go_on()
    expect(page.locator('#go-on')).to_be_visible()
    for width in (320, 390, 730, 1000, 1280):
        page.set_viewport_size({'width': width, 'height': 700})
        boxes = page.locator('.bar :is(button, h1):visible').evaluate_all(
            'all => all.map(one => one.getBoundingClientRect().toJSON())'
        )
        assert all(box['left'] >= 0 and box['right'] <= width for box in boxes), width
        for a, b in itertools.combinations(boxes, 2):
            wide = min(a['right'], b['right']) - max(a['left'], b['left'])
            high = min(a['bottom'], b['bottom']) - max(a['top'], b['top'])
            assert min(wide, high) <= 0.5, width
