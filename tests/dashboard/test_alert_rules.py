# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The shipped Prometheus rules, evaluated by promtool."""

import re
import subprocess

import pytest
import yaml

from muster.runtime.files.share import share_folder

from . import prometheus

RULES = share_folder() / 'config/prometheus/alerts.yaml'
WELL = {
    'up{job="muster"}': 1,
    'muster_team_up': 1,
    'muster_team_shut_down': 0,
    'muster_team_paused': 0,
    'muster_team_evacuating': 0,
    'muster_help_requests': 0,
    'muster_robot_up{robot="r1"}': 1,
    'muster_robot_fit{robot="r1"}': 1,
    'muster_robot_stopped{robot="r1"}': 0,
    'muster_robot_battery_ratio{robot="r1"}': 0.5,
    'muster_vehicle_stopped{vehicle="v1"}': 0,
    'muster_station_state{station="s",state="faulty"}': 0,
    'muster_station_waiting_tasks{station="s"}': 0,
    'muster_loads{location="unknown"}': 0,
    'muster_tasks_ended_total{state="failed"}': 40,
    'muster_task_longest_wait_seconds': 60,
}
CASES = [
    ({}, ''),
    ({'up': 0}, 'DashboardDown'),
    ({'team_up': 0}, 'NoLeader'),
    ({'team_up': '1x19 0 0'}, ''),
    ({'team_up': 0, 'robot_up': 0, 'robot_fit': 0, 'team_shut_down': 1}, ''),
    ({'robot_up': 0}, 'RobotSilent'),
    ({'robot_fit': 0}, 'RobotUnfit'),
    ({'robot_fit': 0, 'robot_stopped': 1}, 'RobotStopped'),
    ({'vehicle_stopped': 1}, 'VehicleStopped'),
    ({'robot_battery_ratio': 0.05}, 'BatteryLow'),
    ({'team_evacuating': 1}, 'Evacuation'),
    ({'help_requests': 1}, 'HelpWanted'),
    ({'station_state': 1}, ''),
    ({'station_state': 1, 'station_waiting_tasks': 2}, 'StationUnusable'),
    ({'loads': 1}, 'LoadLost'),
    ({'tasks_ended_total': '40+1x20'}, 'TasksFailing'),
    ({'task_longest_wait_seconds': 2000}, 'TaskWaiting'),
    ({'task_longest_wait_seconds': 2000, 'team_paused': 1}, ''),
]
"""What differs from a team that is well, for 20 minutes, and the only alert that then fires."""


def test_each_rule_has_a_case_and_uses_only_metrics_that_exist():
    (group,) = yaml.safe_load(RULES.read_text())['groups']
    assert {one['alert'] for one in group['rules']} == {f'Muster{x}' for _, x in CASES if x}
    manual = (share_folder() / 'docs/reference/metrics.md').read_text()
    assert [
        x for x in re.findall(r'muster_\w+', RULES.read_text()) if f'`{x}`' not in manual
    ] == []


@pytest.mark.skipif(not prometheus.IS_INSTALLED, reason=prometheus.ABSENT)
def test_each_trouble_fires_its_alert_and_no_other(tmp_path):
    def series(name, changes):
        value = changes.get(name.partition('{')[0].removeprefix('muster_'), WELL[name])
        return {'series': name, 'values': value if isinstance(value, str) else f'{value}x20'}

    def case(changes, alert):
        firing = [{'labels': f'{{alertname="Muster{alert}"}}', 'value': 1}] if alert else []
        query = 'count by (alertname) (ALERTS{alertstate="firing"})'
        return {
            'name': str(changes),
            'interval': '1m',
            'input_series': [series(name, changes) for name in WELL],
            'promql_expr_test': [{'expr': query, 'eval_time': '20m', 'exp_samples': firing}],
        }

    file = tmp_path / 'cases.yaml'
    file.write_text(yaml.dump({'rule_files': [str(RULES)], 'tests': [case(*x) for x in CASES]}))
    for words in (('check', 'rules', RULES), ('test', 'rules', file)):
        done = subprocess.run(['promtool', *words], capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr
