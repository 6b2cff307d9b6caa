# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roll-outs compare fallback rungs and recurrent models, and can go back past a rejected one."""

import numpy as np
import pytest
import yaml

from muster.core.ledger.features import Feature
from muster.core.model_versions import Stage
from runtime.inference.test_recurrent import write_sums

from .fleet import Fleet
from .test_rollouts import RANDOM, WEIGHT, factors, ladder, roll_out, work


def with_fallback(folder, factor, name='small', **fields):
    file = ladder(folder, **fields)
    np.savez(folder / 'small.npz', weight_0=np.float32(factor * WEIGHT), bias_0=np.zeros(2, 'f4'))
    content = yaml.safe_load(file.read_text())
    content['rungs'].append({'name': name, 'model': 'small.npz', 'in_process': name == 'small'})
    file.write_text(yaml.safe_dump(content))
    return file


@pytest.mark.parametrize(
    ('name', 'factor', 'gate'),
    [
        ('small', 0.52, ''),
        ('small', -0.5, 'disagreement'),
        ('small', np.nan, 'bad outputs'),
        ('renamed', 0.5, ''),
        ('added', 0.9, ''),
        ('added', 0.1, 'disagreement'),
    ],
)
def test_a_changed_fallback_is_compared_with_the_one_it_replaces(tmp_path, name, factor, gate):
    with Fleet(tmp_path, with_fallback(tmp_path / 'own', 0.5), {'a': 'x'}) as fleet:
        roll_out(fleet, with_fallback(tmp_path / 'new', factor, name))
        assert fleet.rollout.stage is (Stage.ROLLED_BACK if gate else Stage.ALL)
        if gate:
            assert f'{name}: {gate}' in fleet.rollout.reason
            assert fleet.robots['a'].acted_on == {''}


@pytest.mark.parametrize(
    ('change', 'stage'),
    [
        ({'rungs': ['wide', 'best'], 'factor': 1.01}, Stage.ALL),
        ({'factor': -1.0}, Stage.ROLLED_BACK),
        ({'wide_factor': -1.0}, Stage.ROLLED_BACK),
        ({'rungs': ['plain', 'wide']}, Stage.ROLLED_BACK),
    ],
)
def test_recurrent_versions_are_compared_over_sequences(tmp_path, change, stage):
    def walk(robot):
        assert not robot.ask([RANDOM.normal(1.0)]).is_safe

    with Fleet(tmp_path, write_sums(tmp_path / 'own', leak=0.9), {'a': 'x'}) as fleet:
        fleet.start(fleet.package(write_sums(tmp_path / 'new', leak=0.9, **change)))
        fleet.run_until(fleet.is_settled, walk)
        assert fleet.rollout.stage is stage, fleet.rollout.reason


def test_the_users_measure_decides_if_the_robots_own_file_names_it(tmp_path):
    own = ladder(tmp_path / 'own', compare={'output_0': 'mine.py:size'})
    (own.parent / 'mine.py').write_text(
        'def size(old, new): return abs(abs(old) - abs(new)).max()'
    )
    with Fleet(tmp_path, own, {'a': 'x'}) as fleet:
        roll_out(fleet, ladder(tmp_path / 'mirrored', -1.0))
        assert fleet.rollout.stage is Stage.ALL
        roll_out(fleet, ladder(tmp_path / 'larger', -2.0))
        assert 'disagreement' in fleet.rollout.reason


@pytest.mark.parametrize(
    ('fields', 'named'),
    [
        ({'compare': {'output_0': 'operator:sub'}}, 'operator:sub'),
        (
            {'rung': {'providers': ['CPU'], 'provider_options': {'CPU': {'lib_path': 'x.so'}}}},
            'lib_path',
        ),
    ],
)
def test_a_version_cannot_name_code_of_its_own(tmp_path, fields, named):
    with Fleet(tmp_path, ladder(tmp_path / 'own'), {'a': 'x'}) as fleet:
        roll_out(fleet, ladder(tmp_path / 'new', **fields))
        assert fleet.rollout.stage is Stage.ROLLED_BACK
        assert named in fleet.rollout.reason


@pytest.mark.parametrize('has_feature', [True, False])
def test_the_running_version_is_rolled_back_after_rejected_ones(
    tmp_path, monkeypatch, has_feature
):
    def all_have(state, feature):
        return has_feature or feature is not Feature.OLDER_VERSIONS

    monkeypatch.setattr('muster.core.ledger.state.LedgerState.all_have', all_have)
    with Fleet(tmp_path, ladder(tmp_path / 'own'), {'a': 'x'}) as fleet:
        for factor in (1.1, 1.2, -1.0, -2.0):
            roll_out(fleet, ladder(tmp_path / str(factor), factor))
        assert (fleet.rollout.stage, factors(fleet)) == (Stage.ROLLED_BACK, [1.2])
        fleet.tamper = lambda sender, message: pytest.fail('the old version is on disk')
        assert fleet.steer('rollback').response.accepted == has_feature
        fleet.run_until(fleet.is_settled, work)
        assert factors(fleet) == [1.1 if has_feature else 1.2]
        assert not fleet.steer('rollback').response.accepted
