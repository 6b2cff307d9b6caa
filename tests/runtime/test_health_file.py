# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Health files become fault trees, or are refused with the place of each mistake."""

from __future__ import annotations

from pathlib import Path

import pytest

from muster.core.health.fault_tree import Mode, Provision
from muster.core.health.faults import Combination, Limit, Silence
from muster.core.types import ConfigurationError
from muster.runtime.files.health_file import misspelt, read_health
from muster.runtime.files.share import share_folder

SHIPPED = sorted((share_folder() / 'config' / 'health').glob('*.yaml'))


@pytest.mark.parametrize('path', SHIPPED, ids=lambda path: path.stem)
def test_files_that_ship_are_sound(path: Path) -> None:
    assert read_health(path, ('walk',)).provisions


def test_each_kind_of_fault_is_understood(tmp_path: Path) -> None:
    file = tmp_path / 'own.yaml'
    file.write_text("""
faults:
  hot: {fact: knee/temperature, above: 80, clears_at: 70, for_s: 3}
  dim: {fact: lamp/light, below: 5, within_s: 60}
  lost: {fact: lidar/points, silent_s: 5}
  one: {any: [hot, dim]}
  each: {all: [hot, dim]}
  two: {at_least: 2, of: [hot, dim, lost]}
modes:
  - {mode: limp, when: [two], speed_factor: 0.5, loses: all}
  - {mode: reduced, when: [one, each], loses: [arms]}
""")
    tree = read_health(file, ('walk', 'arms'))
    assert tree.faults == {
        'hot': Limit('knee/temperature', 80.0, True, 70.0, 3.0),
        'dim': Limit('lamp/light', 5.0, False, 5.0, within_s=60.0),
        'lost': Silence('lidar/points', 5.0),
        'one': Combination(('hot', 'dim'), 1),
        'each': Combination(('hot', 'dim'), 2),
        'two': Combination(('hot', 'dim', 'lost'), 2),
    }
    assert tree.provisions == (
        Provision(Mode.LIMP, ('two',), 0.5, frozenset({'walk', 'arms'})),
        Provision(Mode.REDUCED, ('one', 'each'), loses=frozenset({'arms'})),
    )


@pytest.mark.parametrize(
    ('fault', 'words'),
    [
        ('{fact: x}', 'own.yaml: faults.f: give a fact with one of above'),
        ('{above: 3}', 'own.yaml: faults.f: give a fact with one of above'),
        ('{fact: x, above: 3, any: [f]}', 'own.yaml: faults.f: give a fact'),
        ('{fact: x, above: 3, clears_at: 4}', 'own.yaml: faults.f: clears_at is 4'),
        ('{fact: x, below: 3, clears_at: 2}', 'own.yaml: faults.f: clears_at is 2'),
        ('{of: [f]}', 'own.yaml: faults.f: at_least and of belong together'),
        ('{any: [g]}', "own.yaml: faults.f: there is no fault 'g'; known: f"),
        ('{any: [f]}', 'own.yaml: faults: they depend on themselves: f -> f'),
    ],
)
def test_mistakes_are_told_with_their_place(tmp_path: Path, fault: str, words: str) -> None:
    file = tmp_path / 'own.yaml'
    file.write_text(f'faults: {{f: {fault}}}')
    with pytest.raises(ConfigurationError) as refusal:
        read_health(file, ())
    assert str(refusal.value).startswith(words)


def test_a_capability_that_nobody_has_is_told(tmp_path: Path) -> None:
    file = tmp_path / 'own.yaml'
    mode = '{mode: reduced, when: [hot], loses: [armss, walk]}'
    file.write_text(f'faults: {{hot: {{fact: a/b, above: 1}}}}\nmodes: [{mode}]')
    tree = read_health(file, ('walk', 'arms'))
    assert misspelt(tree, {'walk', 'arms'}) == (
        '`loses` names armss, but robots of the team have arms, walk'
    )
    assert misspelt(tree, {'walk', 'armss'}) == ''
