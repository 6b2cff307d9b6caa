# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The commands that the documentation shows do what it says, as far as that needs no robots."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest
from cli.test_split import write_model
from tiny_detector import write_picture_ladder

from .pages import DOCS, ROOT, blocks, conversation, shown_commands

NOT_RUN = {
    r'muster (up|demo|dashboard|record|open-rmf)\b': 'starts robots, or goes on until Ctrl-C',
    r'muster (submit|amend|cancel|tasks|status|explain|squads|estop|inject)\b': 'asks a team',
    r'muster (backup|restore|locate|get-up|evacuate|assist|webhook status)\b': 'asks a team',
    r'muster (mission|confirm|interrupt|schedule|floor|clock|model (?!ladder))\b': 'asks a team',
    r'muster (station|loads?|robot order)\b': 'asks a team',
    r'openssl req |  -addext ': 'is run as a whole by tests/equipment',
    r'muster learning\b': 'asks a team, or needs what one has trained',
    r'muster doctor --(robot|network|broker)\b': 'asks a team',
    r'muster (replay|report|sim render)\b': 'reads what was recorded of a team',
    r'muster model ladder\b': "needs the user's model and samples; tests/cli makes its own",
    r'optimum-cli ': 'downloads a model, and needs PyTorch',
    r'muster (sim robot|check t1)\b|cp .* t1\b': 'is a step of a guide, which is run as a whole',
    r'muster keys distribute\b': 'logs in on other computers',
    r'muster (simulate|rehearse|campaign)\b': 'takes minutes; tests/cli makes shorter runs',
    r'dask (scheduler|worker)\b': 'goes on until Ctrl-C; tests/cli starts its own',
    r'muster completion fish|.*\(muster completion zsh': 'is for other shells',
    r'muster_(inference|sim) |ros2 |.*\bcolcon build|source install/': 'needs ROS and robots',
    r'make |micromamba |pre-commit |cd muster|source \.venv': 'prepares a clone',
    r'sudo |rosdep |source /opt/|python3\S* -m venv |muster prepare|MUSTER_(SETUP|TEAM|ARGS)=': (
        'installs muster on a computer'
    ),
    r'muster check team.yaml mission': "is run in a job's project by tests/cli",
    r'muster bundle\b': 'fetches hundreds of megabytes',
    r'mkdir ~/cdds|CYCLONEDDS_HOME=': 'installs muster on a computer',
    r'muster_robot ': 'needs ROS and robots',
    r'pip install .*|pytest |python3 body\.py': 'is run by the tests of its page',
    r'\.venv/bin/python bench/': 'measures for minutes',
}
"""By the beginnings of commands. All others are run."""
TEAM = """
team: mine
world: lab.yaml
network: subnet
trusted_network: true
robots: [{name: g1_1, start: [0, 0, 0], capabilities: [walk]}]
skills: {go_to: {requires: [walk], stops: [1, 8]}}
"""


def why_not(line: str) -> str:
    return next((why for pattern, why in NOT_RUN.items() if re.match(pattern, line)), '')


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """Has the files that pages take for granted."""
    (tmp_path / 'config').symlink_to(ROOT / 'config')
    shutil.copy(ROOT / 'config/worlds/warehouse.yaml', tmp_path / 'lab.yaml')
    (tmp_path / 'my_team.yaml').write_text(TEAM)
    samples = ROOT / 'tests/sites/samples'
    for sample, name in {
        'tower.building.yaml': 'office.building.yaml',
        'rooms.geojson': 'depot_graph.geojson',
        'rooms.yaml': 'depot.yaml',
        'rooms.pgm': 'rooms.pgm',
    }.items():
        shutil.copy(samples / sample, tmp_path / name)
    shutil.copy(ROOT / 'config/scenarios/warehouse.yaml', tmp_path / 'scenario.yaml')
    np.save(tmp_path / 'grasp_training.npy', np.random.default_rng(0).normal(size=(100, 3)))
    write_model(tmp_path).rename(tmp_path / 'detector.onnx')
    (tmp_path / 'people_ladder').mkdir()
    write_picture_ladder(tmp_path / 'people_ladder')
    return tmp_path


@pytest.mark.parametrize('line', [line for line in shown_commands() if not why_not(line)])
def test_what_needs_no_robots_runs(line: str, folder: Path) -> None:
    own = dict.fromkeys(('HOME', 'XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'), str(folder))
    path = f'{Path(sys.executable).parent}:{os.environ["PATH"]}'
    done = subprocess.run(
        ['bash', '-c', line],
        cwd=folder,
        env={**os.environ, **own, 'PATH': path},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (0, '')


@pytest.mark.soak
def test_the_guide_to_robot_models_leads_to_a_finished_task(folder: Path) -> None:
    (folder / '.venv').symlink_to(sys.prefix)
    environment = {**os.environ, 'PATH': f'{Path(sys.executable).parent}:{os.environ["PATH"]}'}
    for block in blocks(DOCS / 'guides/robot-models.md'):
        if block.title:
            (folder / block.title).write_text(block.code)
        for line, _ in conversation(block) if block.language in ('sh', 'console') else ():
            virtual = line.replace('muster demo', 'muster rehearse --seeds 0')
            subprocess.run(['bash', '-c', virtual], cwd=folder, env=environment, check=True)


def test_reasons_are_those_of_commands_that_are_shown() -> None:
    assert {why_not(line) for line in shown_commands()} - {''} == set(NOT_RUN.values())
