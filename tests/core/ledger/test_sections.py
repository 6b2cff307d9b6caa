# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Snapshots, renames, corrections and restores reach every field of a populated ledger."""

import random
import re
import typing

import msgspec
import pytest
from msgspec import inspect

from muster.core.hierarchy.base.copies import COPIES
from muster.core.hierarchy.restored_ledger import ledger_beneath, restored_ledger
from muster.core.ledger import commands as c
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.ledger.ledger import FIELDS, SECTIONS, Ledger
from muster.core.ledger.section import LOST, SHARED, Scope
from muster.core.ledger.state import LedgerContents
from muster.core.model_versions import ModelFile
from muster.core.time_steps import Cause
from muster.core.types import Duty, TaskState

NOW, OLD, NEW = 1.8e9, 'old_bay', 'new_bay'
TIME = r'[._](at|since|until|time|stamp|date|after|deadline_s|earliest_start_s)$|^restarted$'
PLACE = r'[._](place|where|lanes|holder)$|^reservations.names$|^docks_above.key$'
VALUES = {
    r'^demand.*(orders|rates|origins).key$': f'pick@{OLD}',
    r'^demand.minutes.number$': int(NOW // 60),
    r'load.legs$': f'pick {OLD}',
    r'^tasks.id$|task_id$|^(stated|job_records|stopping).key$': 'task_0001',
    r'^tasks.state$': TaskState.EXECUTING,
    r'^enabled$': int(SUPPORTED),
    r'^time_steps.cause$': Cause.OPERATOR,
    r'when.step$': 'x',
    r'^stated.date$': None,
    r'^stations.valid_s$': 900.0,
    r'^stations.command.timeout_s$|\.(step|first_step|restart_from)$': 0,
    r'^receipts$': bytes(range(20)),
    r'^(schedules|jobs).*(deadline|earliest_start)_s$': 60.0,
}
"""What a field needs beyond its type, by its path."""
FORMER_NAMES = {
    r'^duty.sites.former_names': 'it is the record of the renames',
    r'^(reservations|docks_above)': 'a robot frees a place under the name by which it has asked',
    r'^vehicles.order': 'the vehicle has that order already',
    r'^tasks.cargo.place': 'only the reports in `tasks.loads` have one',
}
STAMPS = {
    r'^tasks.(submitted|awarded|started|ended)_at': 'history',
    r'^(time_steps|recoveries|learned.errors|duty.sites)': 'history',
    r'^(tasks.loads|tasks.cargo|loads|alerts|acknowledgements)': 'history, which keeps its order',
    r'^tasks.findings': 'its time is read only as it arrives',
    r'^stated.at': 'it is compared only with the corrections',
    r'^closure_ends.date': 'a date stays a date; `until` moves',
    r'^stations.command.issued_at': 'it identifies the command; `clock_shift_s` moves',
    r'^duty.crossings.since': "it is of a robot's steady clock",
    r'^reservations.deadline_s': 'it only orders a queue',
    r'^job_records.ticket': 'a review derives it from its task',
}
ADJUSTED = {
    'tasks': r'\.(state|crew|ready|ended|trouble|failed_by|is_impossible|backup|amended|detail'
    r'|started_at|spec)',
    'stations': r'\.(state|reason|in_reach)$',
    'vehicles': r'\.(epoch|order|work)',
    'learned': r'\.own',
    'schedules': r'\.after',
    'duty.number': '',
    'turns_taken': '',
}
"""What a restore changes in the fields that it keeps."""


def example(kind, path, rng, is_inner=False):
    """Return a value with every field set, so that a new field is tried without further work."""

    def inner(one, name=''):
        return example(one, f'{path}.{name}'.strip('.'), rng, not name)

    match kind:
        case inspect.StructType() if path.endswith('.task'):  # A follow-up nests without end.
            return None
        case inspect.StructType():
            return kind.cls(**{one.name: inner(one.type, one.name) for one in kind.fields})
        case inspect.UnionType():
            return inner(kind.types[0])
        case inspect.VarTupleType():
            return (inner(kind.item_type),) * (
                3 if path.endswith('.parts') else kind.min_length or 1
            )
        case inspect.TupleType():
            return tuple(map(inner, kind.item_types))
        case inspect.DictType() if path == 'stated' and is_inner:
            return {name: inner(kind.value_type) for name in ('deadline_s', 'earliest_start_s')}
        case inspect.DictType():
            return {inner(kind.key_type, 'key'): inner(kind.value_type)}
    for pattern, value in VALUES.items():
        if re.search(pattern, path):
            return float(value) if value == 0 and isinstance(kind, inspect.FloatType) else value
    match kind:
        case inspect.FloatType():
            return NOW + rng.randint(-500, 500) if re.search(TIME, path) else 1.0
        case inspect.StrType() | inspect.AnyType():
            return OLD if re.search(PLACE, path) else 'x'
        case inspect.EnumType():
            return list(kind.cls)[-1]
        case inspect.LiteralType():
            return kind.values[-1]
    return {inspect.IntType: 1, inspect.BoolType: True, inspect.BytesType: b'x'}[type(kind)]


def populated(seed=0):
    ledger = Ledger()
    ledger.become(example(inspect.type_info(LedgerContents), '', random.Random(seed)))
    ledger.last_stamp = NOW
    return ledger


def leaves(value, path=''):
    """Yield each plain value with its path."""
    if isinstance(value, msgspec.Struct):
        for name in value.__struct_fields__:
            yield from leaves(getattr(value, name), f'{path}.{name}'.strip('.'))
    elif isinstance(value, dict):
        yield from leaves(tuple(value), f'{path}.key')
        yield from leaves(tuple(value.values()), path)
    elif isinstance(value, tuple):
        for one in value:
            yield from leaves(one, path)
    else:
        yield path, value


def part(ledger, name):
    return {one for one in leaves(ledger.contents()) if f'{one[0]}.'.startswith(f'{name}.')}


def unexcused(paths, reasons):
    return {path for path in paths if not any(re.search(one, path) for one in reasons)}


def rename(ledger):
    file = ModelFile('world.yaml', 1, 'a', 'b')
    assert ledger.apply(c.SetSite('r', file, NOW, 1, file, {OLD: NEW}, ())).response.accepted


def test_every_field_and_command_has_one_section():
    stored = set(LedgerContents.__struct_fields__) - {'duty', 'format_version'}
    of_duty = [f'duty.{name}' for name in Duty.__struct_fields__]
    assert sorted(one.name for one in FIELDS) == sorted([*stored, *of_duty])
    ruled = [kind.__name__ for section in SECTIONS for kind in section.rules]
    assert sorted(ruled) == sorted(kind.__name__ for kind in typing.get_args(c.Command))
    assert {one.name for one in SECTIONS if one.scope is Scope.COPIED} == COPIES.keys() - {'duty'}


def test_a_snapshot_holds_every_field_and_replaces_it():
    ledger, copy = populated(), Ledger()
    copy.restore(ledger.encode())
    assert all(
        part(copy, x.name) == part(ledger, x.name) != part(Ledger(), x.name) for x in FIELDS
    )
    copy.restore(Ledger().encode())
    assert copy.encode() == Ledger().encode() and not copy.open_tasks()


def test_a_snapshot_in_slices_shows_the_ledger_as_it_was_at_the_start(monkeypatch):
    monkeypatch.setattr('muster.core.ledger.ledger.SLICE_ROWS', 1)
    ledger = populated()
    whole, slices = msgspec.msgpack.encode(ledger.contents()), ledger.encode_in_slices()
    assert next(slices) is None
    rename(ledger)
    assert [*filter(None, slices)] == [whole] != [ledger.encode()]


@pytest.mark.parametrize('count', [15, 16, 1001, 2**16])
def test_a_snapshot_with_tables_of_any_length_is_plain_messagepack(count):
    ledger, rows = Ledger(), range(count)
    contents = msgspec.structs.replace(
        ledger.contents(), tasks=tuple(rows), job_records={str(n): n for n in rows}
    )
    ledger.contents = lambda: contents
    assert ledger.encode() == msgspec.msgpack.encode(contents)


def test_a_rename_leaves_no_old_name():
    def naming(name):
        return {path for path, value in leaves(ledger.contents()) if name in str(value)}

    ledger = populated()
    before = unexcused(naming(OLD), FORMER_NAMES)
    rename(ledger)
    assert not unexcused(naming(OLD), FORMER_NAMES)
    assert len(before) > 25 and before <= naming(NEW)


@pytest.mark.parametrize('seed', range(8))
def test_a_correction_keeps_every_remaining_duration(seed):
    ledger, by_s = populated(seed), (-1) ** seed * 60 * random.Random(seed).randint(30, 10**5)
    before = {one for one in leaves(ledger.contents()) if re.search(TIME, one[0])}
    times = {(path, at) for path, at in before if isinstance(at, float) and at > NOW / 2}
    age_s = ledger.stations['x'].command.age_s(NOW)
    ledger.apply(c.SetTime(request_id='t', epoch=1, at=NOW, to=NOW + by_s))
    after = set(leaves(ledger.contents()))
    unmoved = {path for path, at in times if (path, at + by_s) not in after}
    assert len(times) > 25 and not unexcused(unmoved, STAMPS)
    assert ledger.stations['x'].command.age_s(NOW + by_s) == age_s
    assert ledger.demand.minutes[0].number == (NOW + by_s) // 60
    assert by_s > 0 or not unmoved & {'acknowledgements.at', 'loads.report.time'}


def test_a_restore_keeps_all_but_the_declared_losses():
    saved, empty = populated(), Ledger()
    saved.stopping = {}
    empty.change_duty()
    team, squad = restored_ledger(saved, (), NOW), ledger_beneath(saved)
    for name, restore, *_ in FIELDS:
        for ledger, keeps in ((team, restore is not LOST), (squad, restore is SHARED)):
            changed = {
                path for path, _ in part(ledger, name) ^ part(saved if keeps else empty, name)
            }
            assert not unexcused(changed, [ADJUSTED.get(name, '^$')] * keeps), name
    assert team.tasks['task_0001'].may_have_been_done


def test_the_log_of_an_earlier_release_changes_no_more_than_it_did():
    ledger = populated()
    ledger.enabled &= ~Feature.SECTIONS
    names = ('demand', 'kept_work', 'vehicles', 'alerts', 'duty.dead_spots', 'tasks.waits_since')
    before = [part(ledger, name) for name in names]
    rename(ledger)
    ledger.apply(c.SetTime(request_id='t', epoch=1, at=NOW, to=NOW - 3600))
    assert [part(ledger, name) for name in names] == before
