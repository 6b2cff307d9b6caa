# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""No feature escapes the generator of shifts, and a sweep steers towards the pairs it lacks."""

import itertools
import typing

import pytest
from msgspec.structs import replace
from pydantic import BaseModel
from tests.simulation.small_shifts import in_the_rooms

from muster.client.models import MissionModel, TaskModel
from muster.core.loads import TRANSFERS
from muster.core.operations.table import OPERATIONS
from muster.core.types import HAND_OVER
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.scenarios.play.rehearsal_fields import IGNORED
from muster.selftest.shifts import sweep
from muster.selftest.shifts.features import FEATURES, exercised, features_of, pairs_of
from muster.selftest.shifts.generator import Draft
from muster.selftest.shifts.run import ShiftRun, run_shift
from muster.selftest.shifts.shift import Situation

EXEMPT = {
    'the client turns a date into the team time that a drawn duration also gives': (
        'WorkFields.deadline WorkFields.earliest_start'
    ),
    'it has no effect': 'Team.edition Coordination.leave_keeps_floor',
    'a file cannot change it': 'MissionModel.kind StepModel.status',
    'it changes the spelling of messages, and no modelled make needs it': 'Dialect.schema_keys',
    'it matters only for large teams and backlogs, which test_growing_teams.py plays': (
        'BetweenSquads.keep_partners BetweenSquads.least_voters Retention.most_open_tasks'
    ),
    'shifts have no containers; tests/loads/test_containers.py plays it': 'Team.containers',
    'it names plug-ins that the user installs': 'Team.costs',
    'in virtual time, stairs are level floor, so no site has any': 'Restriction.stairs',
    'importers write it, from an image or from the layout of a vendor': 'World.maps World.layout',
    'a vehicle that is only watched needs a foreign controller, which `--group vehicles` has': (
        'VehicleEntry.control'
    ),
}
"""The fields that no shift draws, by reason. Those that virtual time ignores are in `IGNORED`."""


@pytest.fixture(scope='module')
def drafts():
    return [Draft(seed, None, 15.0) for seed in range(sweep.FULL_SWEEP)]


@pytest.fixture(scope='module')
def empty():
    return run_shift(in_the_rooms(seconds=1.0))


def name_of(model, field):
    owner = next(one for one in model.__mro__ if field in vars(one).get('__annotations__', ()))
    return f'{owner.__name__}.{field}'


def declared(kind, exempt, above=()):
    """Yield the fields of all models in a type, except those below an exempt one."""
    for inner in typing.get_args(kind):
        yield from declared(inner, exempt, above)
    if isinstance(kind, type(BaseModel)) and kind not in above:
        for field, info in kind.model_fields.items():
            if field not in IGNORED.get(kind.__name__, ()):
                yield (name := name_of(kind, field))
                if name not in exempt:
                    yield from declared(info.annotation, exempt, (*above, kind))


def drawn(value):
    """Yield the fields that have another value than their default."""
    if isinstance(value, BaseModel):
        for field, info in type(value).model_fields.items():
            if getattr(value, field) != info.get_default(call_default_factory=True):
                yield name_of(type(value), field)
                yield from drawn(getattr(value, field))
    elif isinstance(value, tuple | list | dict):
        for one in value.values() if isinstance(value, dict) else value:
            yield from drawn(one)


def test_every_field_of_the_files_is_either_drawn_or_exempt(drafts):
    files = [(Team(**x.shift.team), World(**x.shift.world), x.orders) for x in drafts]
    exempt = {name for names in EXEMPT.values() for name in names.split()}
    fields = set(declared(Team | World | MissionModel | TaskModel, exempt))
    assert fields - set(drawn(files)) == exempt, 'draw it in features.yaml, or give a reason here'


def test_a_full_sweep_draws_every_feature_and_every_operation(drafts):
    assert {name for one in drafts for name in one.shift.features} == {*FEATURES}
    assert {x.operation for one in drafts for x in one.shift.events} >= {*OPERATIONS, 'estop'}


def test_every_operation_is_drawn_within_3_s_of_a_fall_a_silence_and_a_restart():
    wanted = {*itertools.product(OPERATIONS, ('torque_loss', 'partition', 'process_kill'))}
    seeds = (x for x in range(4000) if 'requests amid trouble' in features_of(x))
    for events in (Draft(seed, None, 15.0).shift.events for seed in seeds):
        for fault, request in itertools.product(events, events):
            if fault.when is None and abs(fault.at - request.at) <= 3:
                wanted.discard((request.operation, fault.arguments.get('failure')))
        if not wanted:
            break
    assert not wanted


def test_a_full_sweep_draws_transfers_and_hand_overs(drafts):
    specs = [order.to_spec(0.0) for one in drafts for order in one.orders]
    assert {step.transfer for one in specs for step in one.steps} >= {*TRANSFERS}
    assert HAND_OVER in {one.kind for one in specs}


def test_a_drawn_shift_enforces_i15_and_i16_although_it_shortens_recovery(drafts):
    shift = next(one.shift for one in drafts if one.shift.team['progress'])
    run = ShiftRun(shift)
    assert not run.referee.only_counts
    assert not [one for one in run.team.checks.omissions if one.startswith(('I15', 'I16'))]


def test_a_feature_counts_only_if_it_has_taken_effect(empty):
    assert not exercised(FEATURES, empty)
    bites = {'falls': 1, 'power cuts': 0, 'work: stations': 1, 'requests: shutdown': 1}
    result = replace(empty, bites=bites, situations={Situation.LIFT_USED.value: 1})
    names = ['falls', 'stations', 'shutdown', 'lift', 'power cut', 'machine', 'drill', 'learning']
    assert exercised(names, result) == names[:4]


def test_a_sweep_prefers_the_pairs_that_it_lacks(monkeypatch, empty):
    played = []

    def play(job):
        played.append(job[0])
        return replace(empty, seed=job[0])

    monkeypatch.setattr(sweep, '_run_one', play)
    monkeypatch.setattr(sweep, 'exercised', lambda names, result: names)
    pairs = sweep.run_shifts(range(100), None, 15.0).pairs
    unsteered = set().union(*(pairs_of(features_of(seed)) for seed in range(100)))
    assert len(pairs) == len(pairs_of(FEATURES)) and 'marks + pairs' not in pairs
    assert sum(map(bool, pairs.values())) > len(unsteered)
    sweep.run_shifts([steered := max(played)], None, 15.0)
    assert played[-1] == steered > sweep.STRIDE
