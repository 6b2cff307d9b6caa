# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Versions reach robots, are tried there, and are kept or refused."""

import dataclasses
import shutil
import subprocess
import sys

import msgspec
import numpy as np
import onnx
import pytest
from onnx import TensorProto, helper, numpy_helper
from tests.waiting import wait_until
from tiny_models import write_onnx

from muster.core.model_versions import LADDER_FILE, Phase, Stage
from muster.core.services.rollout.types.plans import version_of
from muster.core.transfer.messages import Data
from muster.core.types import ConfigurationError
from muster.models.rollout import versions
from muster.models.rollout.managed_ladder import ManagedLadder
from muster.models.rollout.store import describe
from muster.models.serving.respondent import Respondent

from .fleet import QUICK, Fleet, Robot, write_ladder

RANDOM = np.random.default_rng(0)
WEIGHT = RANDOM.normal(size=(4, 2))
PROBE = np.ones((1, 4), np.float32)


def ladder(folder, factor=1.0, **more):
    return write_ladder(
        folder, [(factor * WEIGHT, np.zeros(2))], **{'deadline_s': 0.5, 'period_s': 0.5, **more}
    )


def wide(folder, units, factor=1.0):
    """It has the outputs of `ladder`, and a hidden layer that does nothing."""
    first = np.hstack([factor * WEIGHT, RANDOM.normal(size=(4, units))])
    second = np.vstack([np.eye(2), np.zeros((units, 2))])
    layers = [(first, np.full(units + 2, 100.0)), (second, np.full(2, -100.0))]
    return write_ladder(folder, layers, deadline_s=0.5, period_s=0.5)


def work(robot):
    assert not robot.ask(RANDOM.normal(size=(1, 4))).is_safe


@pytest.fixture
def fleet(tmp_path):
    with Fleet(tmp_path, ladder(tmp_path / 'own'), {'a': 'x', 'b': 'x', 'c': 'y'}) as fleet:
        yield fleet


def roll_out(fleet, file, **gates):
    version = fleet.start(fleet.package(file), msgspec.structs.replace(QUICK, **gates))
    fleet.run_until(fleet.is_settled, work)
    return version


def factors(fleet):
    outputs = [one.ladder.ask(PROBE).values[0] for one in fleet.robots.values()]
    return [round(float(one[0, 0] / WEIGHT[:, 0].sum()), 2) for one in outputs]


def refusal(fleet):
    assert fleet.rollout.stage is Stage.ROLLED_BACK
    assert factors(fleet) == [1.0] * 3
    assert all(one.acted_on <= {''} for one in fleet.robots.values())
    return fleet.rollout.reason


def test_a_good_version_passes_all_stages_and_can_be_taken_back_offline(fleet, tmp_path):
    roll_out(fleet, ladder(tmp_path / 'first', 1.1))
    assert fleet.stages == [
        ('transfer', ()),
        ('shadow', ()),
        ('canary', ('a',)),
        ('wave', ('a', 'b')),
        ('wave', ('a', 'b', 'c')),
        ('all', ()),
    ]
    assert factors(fleet) == [1.1] * 3
    roll_out(fleet, ladder(tmp_path / 'second', 1.2))
    assert factors(fleet) == [1.2] * 3
    fleet.tamper = lambda sender, message: pytest.fail('the old version is on disk')
    assert fleet.steer('rollback').response.accepted
    fleet.run_until(fleet.is_settled, work)
    assert factors(fleet) == [1.1] * 3
    robot = fleet.robots['a']
    robot.ladder.close()
    robot.ladder = ManagedLadder(tmp_path / 'own' / LADDER_FILE, fleet.data, 'a')
    assert factors(fleet) == [1.1] * 3


@pytest.mark.parametrize(
    ('make', 'gate'),
    [
        (lambda folder: ladder(folder, -1.0), 'disagreement'),
        (lambda folder: ladder(folder, np.nan), 'bad outputs'),
        (lambda folder: ladder(folder, 1.1, most=0.5), 'bad outputs'),
        (lambda folder: write_ladder(folder, [(np.ones((5, 2)), np.zeros(2))]), 'incompatible'),
        (lambda folder: write_ladder(folder, [(np.ones((4, 3)), np.zeros(3))]), 'incompatible'),
    ],
)
def test_a_bad_version_is_never_acted_on(fleet, tmp_path, make, gate):
    roll_out(fleet, make(tmp_path / 'bad'))
    assert gate in refusal(fleet)


def test_a_file_that_is_no_model_is_refused(fleet, tmp_path):
    file = ladder(tmp_path / 'bad', rung={'model': 'broken.onnx'})
    (tmp_path / 'bad' / 'broken.onnx').write_bytes(b'half a download')
    with pytest.raises(ConfigurationError, match=r'broken\.onnx is not an ONNX model'):
        fleet.package(file)
    graph = 'broken (float[1, 4] x) => (float[1, 2] y) { y = NoSuchOperator(x) }'
    write_onnx(tmp_path / 'bad' / 'broken.onnx', graph)
    roll_out(fleet, file)
    assert 'broken.onnx' in refusal(fleet)


def test_a_source_that_sends_other_bytes_is_refused(fleet, tmp_path):
    def flip(sender, message):
        if isinstance(message, Data) and len(message.data) > 100:
            return msgspec.structs.replace(message, data=b'\xff' + message.data[1:])
        return message

    fleet.tamper = flip
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr('muster.core.transfer.downloader.DISTRUST_S', 0.0)
        roll_out(fleet, ladder(tmp_path / 'new', 1.1))
    assert 'corrupt' in refusal(fleet)


def test_a_version_beyond_the_memory_budget_is_refused(tmp_path):
    own = ladder(tmp_path / 'own', memory_mb=1.0)
    with Fleet(tmp_path, own, dict.fromkeys('abc', 'x')) as fleet:
        roll_out(fleet, wide(tmp_path / 'large', 50_000))
        assert 'too large' in refusal(fleet)


@pytest.mark.parametrize('model', ['run.py', '../own/model.npz', 'muster_sim:sight/geometry.py'])
def test_a_robot_runs_no_code_and_no_foreign_file_whatever_was_signed(fleet, tmp_path, model):
    file = ladder(tmp_path / 'new', 1.1)
    package = fleet.package(file)
    text = package.ladder_file.read_text().replace('model: model.npz', f'model: {model}')
    package.ladder_file.write_text(text)
    changed, index = describe(package.ladder_file, LADDER_FILE)
    files = [changed, *(one for one in package.version.files if one.name != LADDER_FILE)]
    package.paths[changed.sha256], package.indexes[changed.index_sha256] = (
        package.ladder_file,
        index,
    )
    fleet.start(dataclasses.replace(package, version=version_of(files)))
    fleet.run_until(fleet.is_settled, work)
    assert model in refusal(fleet)


def test_code_and_a_changed_model_are_not_packaged(fleet, tmp_path):
    file = ladder(tmp_path / 'new', rung={'model': 'rule.py'})
    (tmp_path / 'new' / 'rule.py').write_text('raise SystemExit')
    with pytest.raises(ConfigurationError, match=r'rule\.py.*data only'):
        fleet.package(file)
    with pytest.raises(ConfigurationError, match='corrupt'):
        fleet.package(ladder(tmp_path / 'other', rung={'sha256': 'a' * 64}))


def test_weights_beside_an_onnx_model_travel_with_it(tmp_path):
    def external(folder, factor):
        file = ladder(folder, rung={'model': 'my model.onnx'})
        graph = helper.make_graph(
            [helper.make_node('MatMul', ['x', 'w'], ['y'])],
            'net',
            [helper.make_tensor_value_info('x', TensorProto.FLOAT, [1, 4])],
            [helper.make_tensor_value_info('y', TensorProto.FLOAT, [1, 2])],
            [numpy_helper.from_array((factor * WEIGHT).astype(np.float32), 'w')],
        )
        model = helper.make_model(graph, opset_imports=[helper.make_opsetid('', 17)], ir_version=8)
        options = {'location': 'weights.data', 'size_threshold': 0}
        onnx.save(model, folder / 'my model.onnx', save_as_external_data=True, **options)
        return file

    with Fleet(tmp_path, external(tmp_path / 'own', 1.0), {'a': 'x'}) as fleet:
        roll_out(fleet, external(tmp_path / 'new', 1.1))
        assert factors(fleet) == [1.1], fleet.rollout.reason


def test_a_fall_of_the_canary_takes_the_version_back(fleet, tmp_path):
    def falls_on_it(robot):
        work(robot)
        robot.agent.body_sensed(bool(robot.statuses[0].version), robot.rollouts)

    version = fleet.start(fleet.package(ladder(tmp_path / 'new', 1.1)))
    fleet.run_until(fleet.is_settled, falls_on_it)
    assert fleet.rollout.reason.startswith('a: falls')
    assert [version in one.acted_on for one in fleet.robots.values()] == [True, False, False]
    assert factors(fleet) == [1.0] * 3


def test_a_canary_that_is_cut_off_goes_back_alone_and_catches_up_later(
    fleet, tmp_path, monkeypatch
):
    canary = fleet.robots['a']
    version = fleet.start(fleet.package(ladder(tmp_path / 'new', 1.1)))
    fleet.run_until(lambda: fleet.rollout.stage is Stage.CANARY, work)
    fleet.steer('pause')
    fleet.run_until(lambda: canary.ladder.version == version, work)
    canary.is_connected = False
    with monkeypatch.context() as patch:
        patch.setattr(versions, 'SILENCE_S', 0.3)
        fleet.run_until(lambda: canary.ladder.version == '', work)
    assert fleet.rollout.stage is Stage.CANARY
    canary.is_connected = True
    fleet.steer('resume')
    fleet.run_until(fleet.is_settled, work)
    assert factors(fleet) == [1.1] * 3


def test_a_robot_that_joins_later_fetches_from_its_peers_and_mends_a_damaged_file(fleet, tmp_path):
    version = roll_out(fleet, wide(tmp_path / 'new', 30_000, 1.1), max_slowdown=1e6)
    fleet._seed = None
    own = tmp_path / 'own' / LADDER_FILE
    late = fleet.robots['d'] = Robot('d', 'y', fleet.data, own)
    fleet.run_until(fleet.is_settled, work)
    assert factors(fleet) == [1.1] * 4
    late.ladder.close()
    with (late.folder.versions / version / 'model.npz').open('r+b') as file:
        file.seek(300_000)
        file.write(b'rot')
    fleet.robots['d'] = Robot('d', 'y', fleet.data, own)
    assert factors(fleet)[3] == 1.0
    fleet.run_until(fleet.is_settled, work)
    assert factors(fleet) == [1.1] * 4


def test_an_interrupted_transfer_resumes_after_its_last_right_piece(tmp_path):
    with Fleet(tmp_path, ladder(tmp_path / 'own'), {'a': 'x'}) as fleet:
        package = fleet.package(wide(tmp_path / 'new', 40_000, 1.1))
        model, received = package.version.files[-1], []
        files = fleet.robots['a'].folder.files
        files.mkdir()
        torn = package.read(model.sha256, 0, 600_000) + bytes(300_000)
        (files / f'{model.sha256}.part').write_bytes(torn)

        def count(sender, message):
            if isinstance(message, Data) and message.sha256 == model.sha256:
                received.append(len(message.data))
            return message

        fleet.tamper = count
        fleet.start(package, msgspec.structs.replace(QUICK, max_slowdown=1e6))
        fleet.run_until(fleet.is_settled, work)
        assert sum(received) == model.size - 2 * 256 * 1024
        assert factors(fleet) == [1.1]


def test_a_version_with_which_the_process_dies_twice_has_failed(tmp_path):
    own = ladder(tmp_path / 'own')
    dies = (
        'import os, sys, time; from pathlib import Path\n'
        'from muster.models.rollout.managed_ladder import ManagedLadder\n'
        'ladder = ManagedLadder(Path(sys.argv[1]), Path(sys.argv[2]), "a")\n'
        'while ladder._versions._candidate is None: time.sleep(0.01)\n'
        'os._exit(9)'
    )
    with Fleet(tmp_path, own, {'a': 'x'}) as fleet:
        robot = fleet.robots['a']
        fleet.start(fleet.package(ladder(tmp_path / 'new', 1.1)))
        fleet.steer('pause')
        fleet.run_until(lambda: robot.ladder.status.phase is Phase.READY, work)
        robot.ladder.close()
        for _ in range(2):
            command = [sys.executable, '-c', dies, own, fleet.data]
            assert subprocess.run(command, timeout=60, check=False).returncode == 9
        robot.ladder = ManagedLadder(own, fleet.data, 'a')
        fleet.run_until(fleet.is_settled, work)
        assert 'crashed' in fleet.rollout.reason


def test_only_one_process_of_a_robot_runs_a_ladder(fleet, tmp_path):
    with pytest.raises(ConfigurationError, match='already runs'):
        ManagedLadder(tmp_path / 'own' / LADDER_FILE, fleet.data, 'a')


def test_a_package_is_a_ladder_of_its_own_with_models_of_one_name_kept_apart(fleet, tmp_path):
    ladder(tmp_path / 'small', 2.0)
    file = ladder(tmp_path / 'new')
    second = '- {name: small, model: ../small/model.npz, in_process: true}\n'
    file.write_text(file.read_text() + second)
    package = fleet.package(file)
    for one in package.version.files:
        if one.name != LADDER_FILE:
            shutil.copy(package.paths[one.sha256], package.ladder_file.parent / one.name)
    with Respondent(package.ladder_file) as respondent:
        assert [rung.name for rung in respondent.governor.ladder.rungs] == ['only', 'small']


def test_requests_that_no_model_served_have_no_latency(tmp_path):
    with Fleet(tmp_path, ladder(tmp_path / 'own'), {'a': 'x'}) as fleet:
        robot = fleet.robots['a']
        assert robot.ask(np.full((1, 4), np.nan)).is_safe
        # The ladder's own thread stores its first status now, and must not write at the same time.
        wait_until(lambda: robot.folder.read_status('walk'), 'the first status')
        robot.ladder._versions._store(np.inf)
        assert robot.folder.read_status('walk').status.latency_s == 0.0
        work(robot)
        robot.ladder._versions._store(np.inf)
        assert robot.folder.read_status('walk').status.latency_s > 0.0
