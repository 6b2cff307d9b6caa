# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The reference of files against the models that read them."""

from __future__ import annotations

import sys

from pydantic import BaseModel

from muster.models.serving import ladder_file
from muster.runtime.configure import coordinator_config
from muster.runtime.files import (
    health_file,
    scenario_file,
    site_entries,
    team_file,
    world_file,
)
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

from .pages import DOCS, REFERENCE, ROOT, table, unquoted

sys.path.insert(0, str(ROOT / 'tools'))

from reference.fields import MODELS

PAGE = REFERENCE / 'files.md'


def test_each_heading_has_the_fields_of_its_model() -> None:
    for heading, model in MODELS.items():
        assert [unquoted(row['field']) for row in table(PAGE, heading)] == list(model.model_fields)


def test_a_row_has_the_default_and_the_docstring_of_its_field_even_if_inherited() -> None:
    rows = {unquoted(row['field']): row for row in table(PAGE, 'robots')}
    defaults = [unquoted(rows[name]['default']) for name in ('name', 'battery', 'capabilities')]
    assert defaults == ['required', '1.0', 'none']
    assert '(deploying.md#name-the-addresses)' in rows['address']['description']
    assert '(#motion)' in rows['motion']['description']


def test_every_model_of_the_files_is_described() -> None:
    described = {one.__name__ for one in MODELS.values()}
    for module in (team_file, world_file, site_entries, scenario_file, ladder_file, health_file):
        models = {
            name
            for name, value in vars(module).items()
            if isinstance(value, type)
            and issubclass(value, BaseModel)
            and value.__module__ == module.__name__
            and value.model_fields
        }
        assert models <= described


def test_the_wait_before_work_is_given_away_is_the_one_stated() -> None:
    team, world = read_team(find_config('warehouse', 'teams'))
    wait = coordinator_config(team, world, 'g1_1').membership.release_wait_s
    times = team.coordination
    formula = (
        f'{times.lease_s} x {1 + times.clock_drift} / '
        f'{1 - times.clock_drift} + {team.stopping_s:g} = {wait:.1f} s'
    )
    assert formula in ' '.join((DOCS / 'design/leases.md').read_text(encoding='utf-8').split())
    assert f'{wait:.1f} s' in (DOCS / 'guides/limits.md').read_text(encoding='utf-8')
