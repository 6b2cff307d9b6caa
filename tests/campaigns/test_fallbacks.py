# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each kind of plug-in and model that can fail shows, with its cause, in each kind of summary."""

import csv
import json
import sys

import pytest
from click.testing import CliRunner
from rich.console import Console
from tests.invariants.story import Story
from tests.tiny_models import write_echo, write_ladder

from muster.cli.main import cli
from muster.core.types import ConfigurationError, Severity
from muster.dashboard.fallbacks import FallbackLog
from muster.dashboard.report.page import page
from muster.execution.skills import Trouble, installed_skills
from muster.models.serving.respondent import Respondent
from muster.ros.inference.model_news import report_of
from muster.scenarios.campaigns.campaign_file import read_campaign
from muster.scenarios.campaigns.running import Job, Outcome, run_job
from muster.scenarios.campaigns.store import open_store
from muster.scenarios.play.report import report
from muster.scenarios.play.summary import summarise
from muster.testing import FallbackWarning, VirtualTeam

PLUG_INS = """
from muster.skills.go_to import GoTo

class Sound:
    def cost(self, task, robot, context):
        return {'east': robot.pose.x}

class Raises:
    def cost(self, task, robot, context):
        return {'east': robot.position.x}

class Invalid:
    def cost(self, task, robot, context):
        return {'east': float('nan')}

class Flaky(GoTo):
    mistakes = ['only once']

    def step(self, body):
        if self.mistakes:
            raise ValueError(self.mistakes.pop())
        return super().step(body)
"""
ENTRY_POINTS = """
[muster.costs]
sound = own_plug_ins:Sound
raises = own_plug_ins:Raises
invalid = own_plug_ins:Invalid
absent = own_plug_ins:Absent
[muster.skills]
flaky = own_plug_ins:Flaky
stand_by = own_plug_ins:Flaky
"""
TYPO = "has no attribute 'position'"
PLACE = 'shelf_a_north'


@pytest.fixture(autouse=True)
def package(tmp_path, monkeypatch):
    (info := tmp_path / 'own-1.dist-info').mkdir()
    (info / 'METADATA').write_text('Name: own\nVersion: 1\n')
    (info / 'entry_points.txt').write_text(ENTRY_POINTS)
    (tmp_path / 'own_plug_ins.py').write_text(PLUG_INS)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.chdir(tmp_path)
    yield
    sys.modules.pop('own_plug_ins', None)


def write(path, **fields):
    path.write_text(json.dumps(fields))
    return path


def write_team(folder, **fields):
    robots = [{'name': 'r1', 'start': [-4.8, 3.4, 0], 'capabilities': ['walk']}]
    lamp = {'ros': {'service': 'lamp', 'type': 'std_srvs/srv/Trigger'}}
    skills = {'go_to': {}, 'flaky': {}, 'wave': {}, 'light': lamp}
    return write(
        folder / 'team.yaml', team='lab', world='warehouse', robots=robots, skills=skills, **fields
    )


def write_study(folder, kind='go_to', **fields):
    workload = {'rates': [{'kind': kind, 'per_hour': 1, 'places': [PLACE]}]}
    return write(
        folder / 'study.yaml',
        team='./team.yaml',
        workload=workload,
        duration_s=20,
        seeds=1,
        **fields,
    )


def muster(line):
    return CliRunner().invoke(cli, line.split())


def test_a_campaign_has_no_figures_under_the_name_of_a_cost_that_failed(tmp_path):
    write_team(tmp_path)
    plan = read_campaign(write_study(tmp_path, axes={'costs': [['sound'], ['raises']]}))
    jobs = [Job(plan, one, 0) for one in plan.configurations()]
    outcomes = list(map(run_job, jobs))
    with open_store(tmp_path / 'out', plan) as store:
        for job, outcome in zip(jobs, outcomes, strict=True):
            store.add(job, outcome, '')

    resumed = muster('campaign study.yaml --out out')
    assert resumed.exit_code == 1
    assert '1 ok, 1 plugin_failed' in resumed.stdout
    assert f'{TYPO} (own_plug_ins.py, line 10)' in resumed.stdout
    assert 'I13' in resumed.stdout and 'I19' not in resumed.stdout  # What was not checked.
    sound, raises = csv.DictReader((tmp_path / 'out/results.csv').read_text().splitlines())
    assert (bool(sound['tasks_per_hour']), sound['fallbacks']) == (True, '')
    assert not raises['tasks_per_hour']
    assert TYPO in raises['fallbacks']
    assert '<h2>Fallbacks</h2>' in (tmp_path / 'out/report.html').read_text()

    with open_store(tmp_path / 'out', plan) as store:
        store.forget_unfinished()
        assert store.counts() == {'ok': 1}
        store.add(jobs[1], outcomes[0], '')
        assert not store.fallbacks()


@pytest.mark.parametrize(
    ('kind', 'team', 'status', 'cause'),
    [
        ('go_to', {'costs': ['invalid']}, 'plugin_failed', 'east is nan'),
        ('flaky', {}, 'plugin_failed', 'ValueError: only once'),
        ('wave', {}, 'plugin_failed', 'it is not installed'),
        ('light', {}, 'ok', 'no ROS server runs'),
        ('go_to', {'ladders': ['head_camera']}, 'ok', "'head_camera' had no effect"),
    ],
)
def test_a_run_of_a_campaign_names_its_fallback(tmp_path, kind, team, status, cause):
    write_team(tmp_path, **team)
    write_study(tmp_path, kind)
    told = json.loads(muster('campaign study.yaml --seed 0 --json').stdout)
    (fallback,) = told['fallbacks']
    assert cause in fallback['cause']
    assert (told['status'], bool(told['metrics'])) == (status, status == 'ok')


def test_a_rehearsal_fails_with_its_cost_although_all_tasks_are_done(tmp_path):
    write_team(tmp_path, costs=['raises'])
    tasks = [{'name': 'walk', 'at': 0, 'kind': 'go_to', 'stops': [PLACE]}]
    write(tmp_path / 'play.yaml', title='t', team='./team.yaml', time_limit_s=60, tasks=tasks)
    result = muster('rehearse play.yaml --seeds 0')
    assert result.exit_code == 1
    assert TYPO in result.stdout
    assert 'a plug-in failed' in result.stderr


def rehearse_one(folder, kind, **keys):
    write_team(folder)
    tasks = [{'name': 'job', 'at': 0, 'kind': kind, 'stops': [PLACE]}]
    write(
        folder / 'play.yaml', title='t', team='./team.yaml', time_limit_s=60, tasks=tasks, **keys
    )
    return muster('rehearse play.yaml --seeds 0')


@pytest.mark.parametrize(
    ('kind', 'keys', 'status'),
    [
        ('wave', {}, 1),
        ('wave', {'stand_ins': ['flaky']}, 1),
        ('wave', {'stand_ins': ['wave']}, 0),
        ('light', {}, 0),
    ],
)
def test_a_rehearsal_fails_without_its_skill_unless_it_asks_for_a_stand_in(
    tmp_path, kind, keys, status
):
    result = rehearse_one(tmp_path, kind, **keys)
    assert result.exit_code == status
    assert f'NOT tried: the code of {kind}' in result.stdout or status


def test_a_campaign_can_ask_for_a_stand_in(tmp_path):
    write_team(tmp_path)
    write_study(tmp_path, 'wave')
    study = tmp_path / 'study.yaml'
    write(study, **json.loads(study.read_text()), stand_ins=['wave'])
    told = json.loads(muster('campaign study.yaml --seed 0 --json').stdout)
    assert told['status'] == 'ok' and told['metrics'] and told['fallbacks']


@pytest.mark.parametrize('file', ['own_plug_ins.py', 'own_weights.py'])
def test_results_count_only_with_the_code_that_made_them(tmp_path, file):
    def stored():
        with open_store(tmp_path / 'out', plan) as store:
            return store.counts()

    (tmp_path / 'own_plug_ins.py').write_text(f'{PLUG_INS}\ndef later():\n    import own_weights')
    (tmp_path / 'own_weights.py').write_text('EAST = 1')
    write_team(tmp_path, costs=['sound'])
    write_study(tmp_path, 'go_to')
    plan = read_campaign(tmp_path / 'study.yaml')
    with open_store(tmp_path / 'out', plan) as store:
        store.add(Job(plan, next(plan.configurations()), 0), Outcome('hung'), '')
    assert stored() == {'hung': 1}
    before = (tmp_path / file).read_text()
    (tmp_path / file).write_text(f'{before}\nWEST = 2')
    refused = muster('campaign study.yaml --out out --report-only')
    assert refused.exit_code == 2 and not (tmp_path / 'out' / 'report.html').exists()
    assert stored() == {}
    (tmp_path / file).write_text(before)
    assert stored() == {'hung': 1}


def test_a_rehearsal_runs_the_code_that_its_scenario_names(tmp_path):
    result = rehearse_one(tmp_path, 'wave', skills={'wave': 'own_plug_ins:Flaky'})
    assert result.exit_code == 1 and 'only once' in result.stderr


@pytest.mark.parametrize(
    'keys',
    [
        {'stand_ins': ['wav']},
        {'skills': {'wav': 'own_plug_ins:Flaky'}},
        {'skills': {'wave': 'own_plug_ins:Absent'}},
        {'skills': {'wave': 'own_plug_ins'}},
        {'skills': {'wave': ''}},
    ],
)
def test_a_scenario_is_refused_if_it_names_an_unknown_skill(tmp_path, keys):
    result = rehearse_one(tmp_path, 'wave', **keys)
    assert result.exit_code == 2 and next(iter(keys)) in result.stderr


def test_a_virtual_team_warns_of_the_fallbacks_that_its_test_has_not_read(tmp_path, caplog):
    def program():
        with VirtualTeam(write_team(tmp_path, costs=['raises'])) as team:
            team.client.submit('go_to', [PLACE]).wait(timeout=60)
            assert [(x.kind, x.name, x.robots) for x in team.fallbacks] == [
                ('cost', 'raises', ('r1',))
            ]
            team.client.submit('flaky', [PLACE]).wait(timeout=60)
            team.client.submit('wave', [PLACE]).wait(timeout=60)

    with pytest.warns(FallbackWarning, match='only once') as caught:
        program()
    assert len(caught) == 1
    assert "'wave' was replaced" in caplog.text


def test_a_failing_test_logs_the_line_at_which_its_skill_raised(tmp_path, caplog):
    def program():
        with VirtualTeam(write_team(tmp_path)) as team:
            team.client.submit('flaky', [PLACE]).wait(timeout=60)
            raise AssertionError

    with pytest.raises(AssertionError):
        program()
    assert 'only once' in caplog.text
    assert 'own_plug_ins.py, line' in caplog.text


def test_nothing_runs_with_a_plug_in_that_does_not_load(tmp_path):
    with pytest.raises(ConfigurationError, match=r"cost 'absent'.*AttributeError"):
        VirtualTeam(write_team(tmp_path, costs=['absent']))
    del sys.modules['own_plug_ins']
    (tmp_path / 'own_plug_ins.py').write_text('1 / 0')
    with pytest.raises(ConfigurationError, match=r'own_plug_ins.*division by zero'):
        installed_skills()


def test_a_built_in_skill_does_not_replace_a_users_skill_of_its_name():
    assert installed_skills()['stand_by'].__name__ == 'Flaky'


def recorded(kind, **fields):
    facts = dict.fromkeys(('title', 'team', 'world', 'team_file'), '')
    facts |= dict.fromkeys(('seed', 'rate', 'schedule_capacity', 'reaward_s', 'award_s'), 1)
    story = Story().note(0, 'run_started', data=facts | {'robots': [], 'expected_tasks': 0})
    for robot in ('r1', 'r2'):
        story.event(1, kind, robot, **fields)
    return story.note(2, 'run_ended').history


RUNGS = {'ladder': 'walk', 'before': 'best', 'after': 'small'}


@pytest.mark.parametrize(
    ('kind', 'data', 'passes'),
    [
        ('cost_failed', {'cost': 'mine'}, False),
        ('execution_ended', {'trouble': int(Trouble.SKILL_BROKE)}, False),
        ('execution_ended', {'trouble': int(Trouble.NO_POLICY)}, True),
        ('model_changed', RUNGS, True),
        ('model_changed', RUNGS | {'at_load': 'degraded'}, True),
        ('model_changed', RUNGS | {'at_load': 'unusable'}, False),
        ('rollout_rolled_back', {}, True),
        ('training_failed', {}, True),
        ('update_dropped', {}, True),
        ('alert_raised', {'code': 'model_silent'}, True),
        ('alert_raised', {'code': 'model_outdated'}, True),
    ],
)
def test_a_demo_and_its_report_show_a_fallback_once(kind, data, passes, capsys):
    history = recorded(kind, severity=Severity.WARNING, detail='the cause', data=data)
    summary = summarise(history)
    assert [one.robots for one in summary.fallbacks] == [('r1', 'r2')]
    assert summary.passed == passes
    Console().print(*report(summary))
    assert capsys.readouterr().out.count('the cause') == 1
    assert '<h2>Fallbacks</h2>' in page('run', history, None)


def test_the_return_to_a_better_rung_is_no_fallback():
    assert not summarise(recorded('model_changed', data=RUNGS)).fallbacks


def test_a_rung_that_does_not_load_and_a_missing_provider_become_events(tmp_path):
    (tmp_path / 'torn.onnx').write_bytes(b'no model')
    write_echo(tmp_path / 'echo.onnx')
    rungs = [
        {'name': 'torn', 'model': 'torn.onnx', 'in_process': True},
        {'name': 'echo', 'model': 'echo.onnx', 'in_process': True, 'providers': ['Tensorrt']},
    ]
    log = FallbackLog()
    with Respondent(write_ladder(tmp_path, 'own', *rungs)) as ladder:
        for change in ladder.changes_at_load:
            log.hear('r1', report_of('r1', 'own', change))
    torn, echo = log.found
    assert (torn.is_defect, echo.is_defect) == (True, False)
    assert "rung 'torn' cannot be used" in torn.cause
    assert 'Tensorrt is not installed' in echo.cause


def test_a_campaign_shows_the_line_at_which_a_skill_failed(tmp_path):
    write_team(tmp_path)
    outcome = run_job(Job(read_campaign(write_study(tmp_path, 'flaky')), {}, 0))
    assert 'own_plug_ins.py, line 21' in outcome.detail
