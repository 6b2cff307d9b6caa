# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's real models behind the service `infer`, while their processes die."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import psutil
import pytest
from diagnostic_msgs.msg import DiagnosticStatus
from muster_msgs.msg import BodyLimits, Event, Tensor
from muster_msgs.srv import Infer
from tests import forking
from wire import PATIENCE_S, Wire

from muster.models.serving.ladder_file import read_ladder, read_trainings
from muster.ros.base import names, qos
from muster.runtime.files.share import find_config

pytestmark = [pytest.mark.ros]

FEATURES, JOINTS = 100, 29


def usual_question() -> list[float]:
    """Like those that the networks were trained on."""
    path = find_config('g1_walk', 'ladders')
    training = read_trainings(path, read_ladder(path)[0])[0]
    assert training is not None
    return training.mean.tolist()


@dataclass
class Models:
    """The process of a robot's models, and a client of it."""

    wire: Wire
    process: subprocess.Popen[bytes]

    def __post_init__(self) -> None:
        node = self.wire.node
        self.limits: list[BodyLimits] = []
        node.create_subscription(
            BodyLimits, f'/r1/{names.LIMITS}', self.limits.append, qos.SENSORS
        )
        self.client = node.create_client(Infer, f'/r1/{names.INFER}')
        self.wire.until(self.client.service_is_ready, 'the service')

    def ask(self, ladder: str = 'g1_walk', *values: float) -> Infer.Response:
        tensor = Tensor(shape=[1, FEATURES], values=values or usual_question())
        return self.wire.call(self.client, Infer.Request(ladder=ladder, inputs=[tensor]))

    def ask_until(self, rung: str) -> Infer.Response:
        answer = Infer.Response()

        def is_answered_by_it() -> bool:
            nonlocal answer
            answer = self.ask()
            return answer.rung == rung and not answer.is_old

        self.wire.until(is_answered_by_it, f'an answer by {rung}')
        return answer

    @property
    def state(self) -> DiagnosticStatus | None:
        return self.wire.diagnostics.get('r1: g1_walk')


@pytest.fixture
def models(wire: Wire, tmp_path: Path) -> Iterator[Models]:
    """Those that ship with muster, with more time to answer: this machine may be busy."""
    text = find_config('g1_walk', 'ladders').read_text(encoding='utf-8')
    for field, seconds in (('period_s', 1.0), ('deadline_s', 0.5), ('last_good_s', 1.0)):
        text, changes = re.subn(f'^{field}: .*', f'{field}: {seconds}', text, flags=re.M)
        assert changes == 1
    (tmp_path / 'slow.yaml').write_text(text, encoding='utf-8')
    command = [sys.executable, '-m', 'muster.ros.inference_process']
    process = forking.Popen([*command, '--robot', 'r1', '--ladder', tmp_path / 'slow.yaml'])
    try:
        yield Models(wire, process)
        process.send_signal(signal.SIGTERM)
        assert process.wait(PATIENCE_S) == os.EX_OK
    finally:
        process.kill()
        process.wait()


def test_another_model_answers_when_the_process_of_the_best_dies(models: Models) -> None:
    answer = models.ask_until('fast_sac')
    assert (list(answer.outputs[0].shape), answer.speed_factor) == ([1, JOINTS], 1.0)
    workers = psutil.Process(models.process.pid).children()
    assert len(workers) == 4
    min(workers, key=lambda one: one.create_time()).kill()
    answer = models.ask_until('pruned')
    assert len(answer.outputs[0].values) == JOINTS
    models.wire.until(
        lambda: models.state and models.state.level == DiagnosticStatus.WARN, 'a warning'
    )
    assert models.state.message == 'pruned answers, rung 2 of 6'
    values = {one.key: one.value for one in models.state.values}
    assert {'rung', 'answer_ms', 'answer_j'} <= values.keys()
    assert values['fast_sac failed'] == 'its process ended'
    words = 'g1_walk: pruned takes over from fast_sac: its process ended'
    told: dict[str, Event] = {}

    def is_told() -> bool:
        told.update((event.detail, event) for event in models.wire.events)
        return words in told

    models.wire.until(is_told, 'the event')
    assert (told[words].kind, told[words].severity) == ('model_changed', Event.WARNING)


def test_a_robot_whose_models_all_hang_walks_slower_by_the_one_that_needs_no_process(
    models: Models,
) -> None:
    models.ask_until('fast_sac')
    for worker in psutil.Process(models.process.pid).children():
        worker.send_signal(signal.SIGSTOP)
    models.ask_until('distilled')
    models.wire.until(lambda: models.limits and models.limits[-1].speed_factor < 1.0, 'limits')
    assert models.limits[-1].speed_factor == pytest.approx(0.8)
    assert models.limits[-1].reason == 'g1_walk is answered by: distilled'
    models.ask_until('fast_sac')


def test_questions_that_make_no_sense_get_a_reason(models: Models) -> None:
    assert models.ask('swim').reason == "no ladder 'swim' here; there is: g1_walk"
    assert models.ask('g1_walk', 1.0, 2.0).reason.startswith('inputs: cannot reshape')


def test_a_ladder_that_is_not_there_ends_the_process_with_a_reason() -> None:
    command = [sys.executable, '-m', 'muster.ros.inference_process', '--robot', 'r1']
    done = forking.run([*command, '--ladder', 'swim'], capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (os.EX_CONFIG, '')
    assert done.stderr.startswith("ladders: no file 'swim'; shipped with muster: ")
    assert 'g1_walk' in done.stderr


def test_what_programs_ask_of_one_picture_has_its_features_and_models_once(
    wire: Wire, tmp_path: Path
) -> None:
    """Two heads on one trunk, and a third ladder with the model of the first head."""
    for name, weight in (('trunk', 2.0), ('sum', 1.0), ('minus', -1.0)):
        with (tmp_path / f'{name}.npz').open('wb') as file:
            weights = np.full((FEATURES, FEATURES), weight, np.float32)
            np.savez(file, weight_0=weights, bias_0=np.zeros(FEATURES, np.float32))
    ladders = {'trunk': 'trunk', 'people': 'sum', 'doors': 'minus', 'parcels': 'sum'}
    command = [sys.executable, '-m', 'muster.ros.inference_process', '--robot', 'r1']
    for ladder, model in ladders.items():
        path = tmp_path / f'{ladder}.yaml'
        path.write_text(
            f'ladder: {ladder}\nperiod_s: 5.0\ndeadline_s: 5.0\nleast: -1e9\n'
            f'reuse_s: {60.0 if ladder == "trunk" else 0.0}\n'
            f'rungs: [{{name: only, model: {model}.npz}}]\n',
            encoding='utf-8',
        )
        command += ['--ladder', str(path)]
    process = forking.Popen(command)
    try:
        models = Models(wire, process)
        assert len(psutil.Process(process.pid).children()) == 3, 'for four ladders'
        answers = [models.ask(f'trunk|{head}') for head in ('people', 'doors', 'parcels')]
        people, doors, parcels = (one.outputs[0].values[0] for one in answers)
        assert people == parcels == -doors != 0.0

        def told(name: str) -> dict[str, str]:
            status = wire.diagnostics.get(f'r1: {name}')
            return {one.key: one.value for one in status.values} if status else {}

        wire.until(lambda: told('trunk').get('reused') == '0.667', 'the share of features')
        assert wire.diagnostics['r1: models'].message == (
            '3 models have a process, 1 of them for several ladders'
        )
        assert float(told('models')['found_loaded']) >= 0.25
    finally:
        process.kill()
        process.wait()
