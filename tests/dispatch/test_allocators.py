# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shipped, users' and broken allocators, in teams and in a campaign."""

import csv
import json
import math
import os
import queue

import pytest
import yaml
from click.testing import CliRunner
from tests.docs.pages import DOCS, blocks

from muster.cli.main import cli
from muster.core.allocation.plugins import Round
from muster.core.types import ConfigurationError
from muster.runtime.searcher import Searcher

from .plant import alerts, metres, plant

BROKEN = {
    'raise ValueError("no luck")': 'ValueError in own.py, line 4: no luck',
    '__import__("numpy").argmax([])': 'ValueError in own.py, line 4',
    'os._exit(7)': 'status 7',
    'while True: pass': 'within 2 s',
    'return [1]': 'must map',
    'return {"task_9": "r1"}': 'task_9',
    'return {round.tasks[0].id: 0}': 'no name of a robot',
    'return {round.tasks[0].id: "r2"}': 'infinite',
    'return {}': 'overdue',
}


@pytest.fixture
def install(tmp_path, monkeypatch):
    def write(name, code):
        (folder := tmp_path / f'{name}-1.dist-info').mkdir(exist_ok=True)
        (folder / 'METADATA').write_text(f'Name: {name}\nVersion: 1\n')
        entry = f'[muster.allocators]\n{name} = {name}:{name.title()}\n'
        (folder / 'entry_points.txt').write_text(entry)
        (tmp_path / f'{name}.py').write_text(code)
        monkeypatch.syspath_prepend(tmp_path)
        monkeypatch.setenv('PYTHONPATH', str(tmp_path), prepend=os.pathsep)

    return write


def own(line):
    return f'import os\nclass Own:\n  def assign(self, round):\n    {line}\n'


@pytest.mark.parametrize(
    ('allocator', 'squads', 'pending'),
    [
        ('nearest', 'aa', 4),
        ('nearest', 'ab', 4),
        ('hungarian', 'aa', 2),
        ('ssi', 'aa', 0),
        ('cbba', 'aa', 0),
    ],
)
def test_a_shipped_method_gives_each_robot_the_work_near_it(tmp_path, allocator, squads, pending):
    with plant(tmp_path, squads, allocation={'allocator': allocator}) as team:
        orders = [team.client.submit('hold', [f'bay{2 + n % 2}'], duration_s=20) for n in range(6)]
        team.run(3)
        ledgers = [one.coordinator.ledger for one in team.simulation.robots.values()]
        assert len({task for one in ledgers for task in one.waiting_ids()}) == pending
        orders.append(team.client.submit('go_to', ['w2'], predecessors=[orders[-1].id]))
        tasks = [order.wait(200) for order in orders]
        assert {task.state.name for task in tasks} == {'DONE'}
        assert [task.robot for task in tasks[:4]] == ['r1', 'r2'] * 2
        assert not any('task_given_back' in line for line in team.trace)


@pytest.mark.parametrize('line', [pytest.param(x, marks=pytest.mark.sweep) for x in BROKEN])
def test_a_broken_allocator_is_reported_and_replaced_until_it_works(tmp_path, install, line):
    install('own', own(line))
    allocation = {'allocator': 'own', 'allocator_timeout_s': 2, 'aging_s': 3}
    with plant(tmp_path, 'aa', allocation=allocation) as team:
        assert team.client.submit('go_to', ['w2'], robot='r1').wait(60).state.name == 'DONE'
        assert BROKEN[line] in alerts(team, 'allocator_failed')[0].text
        assert [(one.name, one.is_defect) for one in team.fallbacks] == [('own', True)]
        install('own', own('return {task.id: "r2" for task in round.tasks}'))
        team.run(60)
        team.client.submit('go_to', ['bay2']).wait(60)
        assert metres(team, 'r2', 'bay2') < 0.5 and not alerts(team, 'allocator_failed')


def test_a_leader_goes_on_while_it_waits_and_drops_what_has_changed(tmp_path, monkeypatch):
    asked, answers = [], queue.SimpleQueue()
    with plant(tmp_path, 'aa', allocation={'allocator': 'ssi'}) as team:
        leader = team.simulation.robots[team.leader]
        monkeypatch.setattr(leader, '_allocate', lambda life, effect: asked.append(effect))
        order = team.client.submit('go_to', ['w2'])
        team.run(30)
        team.client.cancel(order.id)
        searcher = Searcher(answers.put)  # as on a real robot
        searcher.submit(*asked)
        answer = [answers.get(timeout=120) for _ in range(2)][-1]
        searcher.stop()
        assert answer.plan.routes == ((0,), ())
        monkeypatch.undo()
        leader._step(answer)
        assert team.client.submit('go_to', ['w3']).wait(30).state.name == 'DONE'
        assert metres(team, 'r1', 'bay2') < 0.1
        assert not any('lease_lapsed' in line for line in team.trace)


def test_a_task_may_fit_only_after_another_of_the_same_answer(tmp_path, monkeypatch):
    true_costs = Round.costs_after

    def costs_after(self, robot, won):
        costs = true_costs(self, robot, won)
        if not won:
            costs[len(costs) > 1 :] = math.inf
        return costs

    monkeypatch.setattr(Round, 'costs_after', costs_after)
    with plant(tmp_path, allocation={'allocator': 'ssi'}) as team:
        orders = [team.client.submit('hold', ['bay2'], duration_s=1) for _ in range(2)]
        assert {order.wait(30).state.name for order in orders} == {'DONE'}
        assert not team.fallbacks


def test_an_unknown_allocator_is_refused_with_the_known_ones(tmp_path):
    with pytest.raises(ConfigurationError, match=r"'hungary'.*hungarian"):
        plant(tmp_path, allocation={'allocator': 'hungary'})


def test_the_manual_leads_to_a_comparison_plot(tmp_path, install):
    files = {block.title: block.code for block in blocks(DOCS / 'reference/allocators.md')}
    install('fullest', files['fullest/fullest.py'])
    short = {'duration_s': 30, 'seeds': 1, 'axes': {'allocator': ['fullest', 'cbba']}}
    (file := tmp_path / 'compare.yaml').write_text(
        json.dumps(yaml.safe_load(files['compare.yaml']) | short)
    )
    result = CliRunner().invoke(
        cli, ['campaign', str(file), '--out', str(tmp_path / 'out'), '--jobs', '1']
    )
    assert result.exit_code == 0, result.output
    rows = csv.DictReader((tmp_path / 'out/results.csv').read_text('utf-8-sig').splitlines())
    assert {row['allocator']: float(row['undone']) for row in rows} == {'fullest': 0, 'cbba': 0}
    assert '<img' in (tmp_path / 'out/report.html').read_text()
