# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The generation that keeps a restored team apart from the one that it replaces."""

import stat

import pytest

from muster.core.types import ConfigurationError
from muster.runtime.backup import generation


@pytest.mark.parametrize('number', [0, 1, 10**15 - 1])
def test_a_generation_is_read_back_from_a_label_and_from_the_disk(tmp_path, number):
    label = generation.team_label('a@b', number)
    assert (generation.generation_in(label, 'a@b'), label == 'a@b') == (number, number == 0)
    assert generation.read_generation(tmp_path) == 0
    generation.write_generation(tmp_path, number)
    assert generation.read_generation(tmp_path) == number


@pytest.mark.parametrize(
    'label', ['other', 'other@1', 'team@', 'team@0', 'team@01', 'team@1x', f'team@{10**15}']
)
def test_any_other_label_is_of_another_team(label):
    assert generation.generation_in(label, 'team') is None


@pytest.mark.parametrize(
    'text', ['', '{}', '{"generation": -1}', '{"generation": 1, "format_version": 999}']
)
def test_an_unreadable_generation_is_not_taken_for_the_first(tmp_path, text):
    (tmp_path / 'generation.json').write_text(text)
    with pytest.raises(ConfigurationError):
        generation.read_generation(tmp_path)


def test_superseded_data_is_never_used_again(tmp_path):
    generation.supersede(tmp_path, 2, 'other')
    for _ in range(2):
        with pytest.raises(ConfigurationError):
            generation.read_generation(tmp_path)
        generation.write_generation(tmp_path, 3)
    assert {stat.S_IMODE(x.stat().st_mode) for x in tmp_path.iterdir()} == {0o644}
