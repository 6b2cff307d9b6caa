# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each field of the traffic controller's record of a robot is written by one file."""

import ast
import dataclasses
from collections import defaultdict
from pathlib import Path

from muster.core.floor.holder import Holder
from muster.core.floor.planning.state import PlanState, Trip
from muster.core.floor.walker import Walker

CORE = Path(__file__).resolve().parents[2] / 'src/muster/core'
PARTS = ('Holder', 'Walker', 'Trip', 'PlanState', 'Pair')
OF_A_PAIR = {'leader', 'follower', 'track', 'span_m', 'half_m', 'has_no_route', 'has_turned'}
MUTATORS = {*dir(list), *dir(set)} - {*dir(tuple), *dir(frozenset)}


def fields(*classes):
    return {one.name for kind in classes for one in dataclasses.fields(kind)}


def written(source):
    """The names of the attributes that are assigned or changed in place. Other classes may use
    the same names on `self`."""
    for top in ast.parse(source).body:
        for node in ast.walk(top):
            is_stored = isinstance(getattr(node, 'ctx', None), ast.Store | ast.Del)
            is_changed = isinstance(node, ast.Attribute) and node.attr in MUTATORS
            target = node.value if is_changed or isinstance(node, ast.Subscript) else node
            is_written = (is_stored or is_changed) and isinstance(target, ast.Attribute)
            if is_written and (ast.unparse(target.value) != 'self' or top.name in PARTS):
                yield target.attr


def test_every_kind_of_write_is_found():
    source = 'x.a, y.z.b = x.read, x.read[0]; x.c |= 1; x.d.add(1); x.e[0] = 1; del x.f[0]'
    assert sorted(written(source)) == list('abcdef')


def test_each_field_has_one_owner_and_the_reservations_own_the_floor():
    writers = defaultdict(set)
    for path in CORE.rglob('*.py'):
        source = path.read_text()
        if any(word in source for word in ('Walker', 'walkers', 'floor.holder', 'planning.state')):
            for name in written(source):
                writers[name].add(str(path.relative_to(CORE)))
    names = fields(Walker, Trip, PlanState) | OF_A_PAIR
    assert {name: writers[name] for name in names if len(writers[name]) > 1} == {}
    assert {file for name in fields(Holder) for file in writers[name]} == {'floor/reservations.py'}
