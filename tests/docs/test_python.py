# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The Python that the documentation shows runs. What it leaves to its readers is given here."""

from __future__ import annotations

import dataclasses
from collections import Counter
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from cli.test_split import SIZE, write_model
from core.coordinator.team import Team
from runtime.test_action_chunks import Robot
from runtime.test_piloted import WORLD, Pilot

from muster.client import Client
from muster.core.coordinator.base.events import BodySensed
from muster.core.types import Outcome, Pose2D, RobotReport, Stop, TaskSpec
from muster.execution.piloted import Getting, Leg
from muster.execution.skills import BodyView, Trouble, Twist2D
from muster.models.vision.decoders import ModelOutput
from muster.testing.fixtures import virtual_team as virtual_team

from .pages import DOCS, ROOT, all_blocks, blocks, relative

SAMPLES = {
    'CONTRIBUTING.md': 2,
    'README.md': 1,
    'docs/reference/api.md': 1,  # tests/api/test_real_team.py
    'docs/design/architecture.md': 1,
    'docs/guides/robot.md': 1,  # test_own_robot.py
    'docs/guides/models.md': 3,  # test_guides.py, like the next two
    'docs/guides/skill.md': 2,
    'docs/guides/software.md': 2,
    'docs/reference/allocators.md': 1,  # dispatch/test_allocators.py
    'docs/reference/extending.md': 6,  # the last two: test_own_cost.py
    'docs/reference/cameras.md': 1,
    'docs/reference/inference.md': 1,
    'docs/reference/loads.md': 1,
    'docs/reference/policies.md': 1,
    'docs/reference/rollouts.md': 1,
    'docs/reference/simulators.md': 2,
    'docs/reference/testing.md': 1,
}
"""How many a page has. Raise it along with a test that runs the new one."""


class Enough(BaseException):
    """Ends a sample that would go on for ever."""


def run(page: Path, number: int, **given: Any) -> dict[str, Any]:
    """Run one sample of a page, the first being 0, and return all names that it then knows."""
    sample = [one for one in blocks(page) if one.language == 'python'][number]
    # Line numbers are those of the page.
    code = compile('\n' * sample.line + sample.code, str(page), 'exec')
    with suppress(Enough):
        exec(code, given)
    return given


def test_each_sample_is_run_by_a_test() -> None:
    assert Counter(relative(one.page) for one in all_blocks('python')) == SAMPLES


def test_the_program_of_the_readme_gives_a_team_work(
    virtual_team: Any, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    transport = virtual_team('warehouse').transport()
    monkeypatch.setattr('muster.Client', partial(Client, transport=transport))
    run(ROOT / 'README.md', 0)
    assert capsys.readouterr().out.startswith('DONE by g1_')


def test_a_program_is_tested_against_a_virtual_team(virtual_team: Any) -> None:
    run(DOCS / 'reference/testing.md', 0)['test_an_order_outlives_its_robot'](virtual_team)


@pytest.mark.slow
def test_a_load_is_added_and_delivered() -> None:
    assert (
        run(DOCS / 'reference/loads.md', 0)['team'].locate_load('parcel_1').place == 'pick_north'
    )


def test_a_coordinator_takes_events_and_time() -> None:
    team = Team(1)
    team.boot('r1')
    given = {'coordinator': team['r1'].machine, 'now': team.instant}
    ran = run(DOCS / 'design/architecture.md', 0, event=BodySensed(RobotReport()), **given)
    assert isinstance(ran['effects'], tuple)


def test_a_python_skill_plays_a_policy_of_the_team_file() -> None:
    robot = Robot(skill=run(DOCS / 'reference/policies.md', 0)['FoldSocks'], prompt_input='prompt')
    assert robot.begin().run().outcome is Outcome.SUCCEEDED
    assert len(robot.sent) == 20 * robot.entry.rate_hz
    assert robot.asked[0].inputs['prompt'].tobytes() == b'fold the socks'


def test_a_skill_can_have_its_way_found_by_a_pilot() -> None:
    pilot = Pilot()
    spec = TaskSpec(kind='listen', stops=(Stop('a'),), duration_s=2.0)
    skill = run(DOCS / 'reference/extending.md', 0)['Listen'](pilot, spec, WORLD)

    def step(now: float) -> Any:
        return skill.step(BodyView(now, Pose2D(0.0, 0.0), Twist2D(), 1.0, is_fallen=False))

    assert step(0.0).command == pilot.leg.command
    pilot.leg = Leg(Getting.THERE)
    assert [step(now).outcome for now in (1.0, 2.9, 3.1)] == [None, None, Outcome.SUCCEEDED]


def test_a_skill_declares_its_parameters() -> None:
    wave = run(DOCS / 'reference/extending.md', 1)['Wave']
    assert [one.name for one in wave.PARAMETERS] == ['times', 'hand']


def test_a_skill_asks_for_help() -> None:
    skill = run(DOCS / 'reference/extending.md', 2)['Weigh']()
    step = skill.step(BodyView(0.0, Pose2D(0.0, 0.0), Twist2D(), 1.0, is_fallen=False))
    assert step.trouble is Trouble.NEEDS_HELP


def test_a_skill_gives_a_result() -> None:
    skill = run(DOCS / 'reference/extending.md', 3)['Photograph']()
    blind = BodyView(0.0, Pose2D(0.0, 0.0), Twist2D(), 0.5, is_fallen=False)
    assert skill.step(blind).takes_picture
    result = skill.step(dataclasses.replace(blind, picture=b'jpeg')).result
    assert (result.values, result.files) == ({'battery': 0.5}, {'view.jpg': b'jpeg'})


def test_the_decoder_of_the_camera_page_gives_rows():
    tensors = {'boxes': [[(1, 2, 3, 4)]], 'scores': [[0.9]]}
    rows = run(DOCS / 'reference/cameras.md', 0)['read'](ModelOutput(tensors, 8, 8, 1, 0.5))
    assert rows == [(1, 2, 3, 4, 0.9, 0)]


@pytest.mark.parametrize('page', ['reference/inference.md', 'reference/rollouts.md'])
def test_a_program_has_its_questions_answered(
    page: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    (ladder,) = (
        one for one in blocks(DOCS / 'reference/inference.md') if one.title == 'grasp.yaml'
    )
    Path(ladder.title).write_text(ladder.code, encoding='utf-8')
    model = write_model(tmp_path).read_bytes()
    for name in ('fp32', 'int8', 'small'):
        Path(f'grasp_{name}.onnx').write_bytes(model)
    questions, acts = iter(np.ones((3, 1, SIZE), np.float32)), []

    def read_sensors() -> Any:
        for question in questions:
            return question
        raise Enough

    given = {'read_sensors': read_sensors, 'act': acts.append, 'stop': lambda: 'stop'}
    run(DOCS / page, 0, **given)
    assert len(acts) == 3


@pytest.mark.physics
def test_the_simulator_is_a_python_object(capsys: pytest.CaptureFixture[str]) -> None:
    known = run(DOCS / 'reference/simulators.md', 0)
    before = known['world'].pose(0)
    run(DOCS / 'reference/simulators.md', 1, **known)
    assert 'has_bitten=True' in capsys.readouterr().out
    assert known['world'].pose(0) != before


def test_a_bug_that_was_found_in_virtual_time_is_kept_as_a_test() -> None:
    known = run(ROOT / 'CONTRIBUTING.md', 1)
    (kept,) = (value for name, value in known.items() if name.startswith('test_'))
    kept()


def test_the_example_of_a_real_network_is_one_of_its_tests() -> None:
    """It needs hosts of its own, which that folder has."""
    example = next(one for one in blocks(ROOT / 'CONTRIBUTING.md') if one.language == 'python')
    assert example.code in (ROOT / 'tests/network/test_links.py').read_text(encoding='utf-8')
