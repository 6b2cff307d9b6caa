# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Everything in muster that reads what others wrote, each with the errors that it may answer
garbage with."""

from __future__ import annotations

import atexit
import io
import json
import os
import shutil
import tempfile
import warnings
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import msgspec
import numpy as np
from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus, KeyValue
from muster_msgs.msg import Event

from muster.client.ros.live_runs import LiveRuns
from muster.client.ros.readings import record_of_event
from muster.core.allocation.account import Account, decode_account
from muster.core.coordinator.base.replica import (
    Admitted,
    Boot,
    DoneAlone,
    Entries,
    Left,
    Told,
    decode_records,
)
from muster.core.coordinator.base.wire import KINDS, decode_message, unpack
from muster.core.coordinator.requests.intake import flaw_in_form
from muster.core.ledger.commands import Command, decode_command
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import LedgerContents
from muster.core.raft import HardState, Membership, Snapshot
from muster.core.raft.log import decode_membership
from muster.core.stops.table import Stops
from muster.core.transfer.messages import Data, Fetch, decode_file_message
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.core.types import MusterError, Request, StorageError
from muster.dashboard.recording.channel import Channel
from muster.dashboard.recording.folder import said_in
from muster.dashboard.recording.mcap_file import McapFile, Said
from muster.dashboard.web.answers import RefusalError, understood
from muster.dashboard.web.desk import SignIn
from muster.extensions.open_rmf.rules.errors import RequestError
from muster.extensions.open_rmf.rules.requests import Fleet, request_of
from muster.extensions.vehicles.vda5050.codec import Codec, Publication
from muster.invariants.record import Record, encode_line, read_history
from muster.models.serving.ladder_file import read_ladder
from muster.ros.base.diagnostics import closed_lanes_in, keys_in, resources_in, squad_view_of
from muster.runtime.access.key_file import read_keys
from muster.runtime.access.operators import Operator, OperatorsFile
from muster.runtime.equipment_file import read_equipment
from muster.runtime.faults.failures import Failure, offences
from muster.runtime.files.health_file import read_health
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.share import share_folder
from muster.runtime.files.team_file import read_team
from muster.runtime.files.text_file import InputWarning
from muster.runtime.files.vehicles.broker import BrokerEntry
from muster.runtime.files.vehicles.section import Vda5050Entry, VehicleEntry
from muster.runtime.files.weights_file import read_weights
from muster.runtime.files.world_file import World, read_world
from muster.runtime.stop_file import read_stops
from muster.runtime.storage.wal_format import (
    SegmentHeader,
    encode_frame,
    frames_behind,
    read_header,
)
from muster.selftest.shifts.generator import draw_shift
from muster.selftest.shifts.shift_file import read_shift, shift_text
from muster.sites import load_site
from muster.sites.checking import check_file

from .examples import examples
from .mangling import JSON, MSGPACK, YAML, Form

SITES = Path(__file__).resolve().parents[2] / 'tests' / 'sites' / 'samples'
NOW = 1_800_000_000.0
FLEET = Fleet('warehouse', NOW, NOW, {'g1_1': ('walk', 'g1_1')})
WAYPOINTS = {'places': ['a', {'waypoint': 'b'}], 'rounds': 2}
ERRAND = {
    'category': 'sequence',
    'description': {
        'activities': [
            {'category': 'go_to_place', 'description': {'one_of': [{'waypoint': 'a'}]}},
            {'category': 'perform_action', 'description': {'category': 'look', 'description': {}}},
        ]
    },
}


@dataclass(frozen=True)
class Target:
    """One reader.

    Parameters
    ----------
    form : how its input can be changed as a value; None where it is none.
    """

    name: str
    read: Callable[[bytes], object]
    refusals: tuple[type[Exception], ...]
    seeds: Callable[[], Iterable[bytes]]
    form: Form | None = None

    def take(self, data: bytes) -> None:
        """Raises what the reader should not."""
        with suppress(*self.refusals):
            self.read(data)


def packed(*kinds: Any) -> Callable[[], Iterable[bytes]]:
    return lambda: [msgspec.msgpack.encode(one) for kind in kinds for one in examples(kind)]


def written(*kinds: Any) -> Callable[[], Iterable[bytes]]:
    return lambda: [msgspec.json.encode(one) for kind in kinds for one in examples(kind)]


def file_messages() -> Iterable[bytes]:
    return map(msgspec.msgpack.encode, (Fetch('a' * 64, 0, 9), Data('a' * 64, 0, 9, 1.0, b'x')))


def shifts() -> Iterable[bytes]:
    yield shift_text(msgspec.structs.replace(draw_shift(0, 2, 60.0), backlog=())).encode()


def weights() -> Iterable[bytes]:
    for save in (np.savez, np.savez_compressed):
        save(archive := io.BytesIO(), np.ones((2, 2), np.float32), np.array(3))
        yield archive.getvalue()


def shipped(folder: str) -> Callable[[], Iterable[bytes]]:
    """Files that come with muster."""
    return lambda: [path.read_bytes() for path in (share_folder() / 'config' / folder).iterdir()]


def envelope(data: bytes) -> None:
    """A pair of kind and payload."""
    try:
        kind, payload = msgspec.msgpack.decode(data, type=tuple[str, bytes])
    except (msgspec.MsgspecError, UnicodeError):
        return
    for letter in unpack(kind, payload):
        decode_message(*letter)


def envelopes() -> Iterable[bytes]:
    for kind, message in KINDS.items():
        for example in examples(message):
            yield msgspec.msgpack.encode((kind, msgspec.msgpack.encode(example)))


def segment(data: bytes) -> None:
    header = read_header(data)
    if header is not None:
        list(frames_behind(data, 0, header.checksum))


def segments() -> Iterable[bytes]:
    header = SegmentHeader(1, 1, 'team/g1_1')
    yield header.encode() + encode_frame(header.checksum, 1, 0, [b'one', b'', b'three'])


def page_request(data: bytes) -> None:
    """Whatever address it is sent to."""
    for kind in (Request, SignIn, Failure):
        try:
            wanted = understood(data, kind)
        except RefusalError:
            continue
        if kind is Request:
            flaw_in_form(wanted)
        elif kind is Failure:
            list(offences(wanted))


def vehicle_message(data: bytes) -> None:
    vehicle = VehicleEntry(name='cart', manufacturer='a', serial_number='1', control='watch')
    section = Vda5050Entry(broker=BrokerEntry(host='broker'), vehicles=(vehicle,))
    codec = Codec(section, World(name='hall', bounds=(0, 0, 9, 9), places={}))
    for topic in codec.topics:
        codec.decode(Publication(topic, data), 0.0)


def vehicle_messages() -> Iterable[bytes]:
    at = {'x': 1, 'y': 2, 'theta': 0, 'mapId': 'm'}
    nodes = [{'nodeId': 'a', 'sequenceId': 0, 'released': True, 'nodePosition': at}]
    order = {
        'headerId': 1,
        'timestamp': '2030-01-01T00:00:00Z',
        'orderId': 'o',
        'orderUpdateId': 0,
    }
    state = {
        **dict(order, lastNodeId='', lastNodeSequenceId=0, nodeStates=nodes, agvPosition=at),
        'actionStates': [{'actionId': 'a', 'actionStatus': 'RUNNING'}],
        'errors': [{'errorType': 'orderError', 'errorLevel': 'WARNING'}],
        'batteryState': {'batteryCharge': 50, 'charging': False},
        'driving': True,
        'operatingMode': 'AUTOMATIC',
        'safetyState': {'eStop': 'NONE'},
    }
    sheet = {'physicalParameters': {'speedMax': 1, 'width': 1}, 'connectionState': 'ONLINE'}
    return [json.dumps(one).encode() for one in (state, order | {'nodes': nodes}, sheet)]


def rmf_request(data: bytes) -> None:
    request_of('r', data.decode(errors='replace'), FLEET)


def rmf_requests() -> Iterable[bytes]:
    for category, description in (
        ('patrol', WAYPOINTS),
        ('delivery', {'pickup': {'place': 'a', 'payload': []}, 'dropoff': {'place': 'b'}}),
        ('compose', {'category': 'errand', 'phases': [{'activity': ERRAND}]}),
    ):
        request = {'category': category, 'description': description, 'priority': {'value': 1}}
        yield json.dumps({'type': 'dispatch_task_request', 'request': request}).encode()
    direct = {'type': 'robot_task_request', 'robot': 'g1_1', 'fleet': 'warehouse'}
    yield json.dumps({**direct, 'request': request}).encode()
    yield json.dumps({'type': 'cancel_task_request', 'task_id': 'task_0001'}).encode()


def heard(data: bytes) -> None:
    """A status on /diagnostics, where everybody writes, and the data of an event."""
    record_of_event(Event(data=data.decode(errors='replace')), 0.0)
    try:
        name, owner, values = msgspec.json.decode(data, type=tuple[str, str, dict[str, str]])
    except (msgspec.MsgspecError, UnicodeError, RecursionError):
        return
    status = DiagnosticStatus(name=name, hardware_id=owner)
    status.values = [KeyValue(key=key, value=value) for key, value in values.items()]
    array = DiagnosticArray(status=[status])
    closed_lanes_in(array)
    resources_in(array)
    keys_in(status)
    squad_view_of(status)


def diagnostics() -> Iterable[bytes]:
    tool = {'kind': 'tool', 'name': 'jack', 'user': 'r1', 'task_id': '', 'waiting': 'r2 r3'}
    for name, values in (
        ('r1: resources', {'closed_lanes': '[["a", "b"]]'}),
        ('r1: resources tool jack', tool),
        ('r1: trust', {'keys': 'a b'}),
        ('r1: squad', {'squad': 'alpha', 'voters': 'r1 r2'}),
    ):
        yield json.dumps([name, 'r1', values]).encode()


def records() -> Iterable[bytes]:
    yield encode_line(Record(at=1.0, steady=2.0, kind='fall', data={'x': [1]}))


def world(path: Path) -> None:
    read = read_world(path)
    read.roadmap()
    read.barriers()


def site(name: str, sample: str, form: Form | None) -> Target:
    """The importer of one format, starting from a sample of it."""

    def read(path: Path) -> None:
        path.with_name('rooms.pgm').write_bytes((SITES / 'rooms.pgm').read_bytes())
        load_site(path).world.roadmap()

    seed = (SITES / sample).read_bytes
    return Target(name, file(read, sample), (MusterError,), lambda: [seed()], form)


def map_image(path: Path) -> None:
    path.with_name('rooms.yaml').write_bytes((SITES / 'rooms.yaml').read_bytes())
    load_site(path.with_name('rooms.yaml'))


def keys() -> Iterable[bytes]:
    yield msgspec.json.encode(TeamKeys('a', (Key(b'1' * SECRET_BYTES, 0.0, ('g1_1',)),)))


def recordings() -> Iterable[bytes]:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / 'one.mcap'
        written = McapFile(path)
        events = Channel('/team/events', 'muster_msgs/msg/Event', True, False)
        written.add(Said(events, 1, 1, b'\x00\x01\x00\x00'))
        written.close()
        yield path.read_bytes()


def file(read: Callable[[Path], object], name: str) -> Callable[[bytes], object]:
    """A reader of files, as one of bytes. Files beside it are those of muster."""
    folder = Path(tempfile.mkdtemp(prefix='muster_fuzz_', dir=_memory()))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    path = folder / name

    def taken(data: bytes) -> object:
        path.write_bytes(data)
        path.chmod(0o600)
        with warnings.catch_warnings():
            warnings.simplefilter('ignore', InputWarning)
            return read(path)

    return taken


def _memory() -> str | None:
    return '/dev/shm' if os.access('/dev/shm', os.W_OK) else None


TARGETS = (
    Target('envelope', envelope, (MusterError,), envelopes, MSGPACK),
    Target('command', decode_command, (MusterError,), packed(Command), MSGPACK),
    Target('snapshot', Ledger().restore, (MusterError,), packed(LedgerContents), MSGPACK),
    Target('file_message', decode_file_message, (MusterError,), file_messages, MSGPACK),
    Target('shift', file(read_shift, 'shift.json'), (MusterError,), shifts),
    Target('weights', file(read_weights, 'weights.npz'), (MusterError,), weights),
    Target('membership', decode_membership, (MusterError,), packed(Membership), MSGPACK),
    Target('account', decode_account, (MusterError,), packed(Account), MSGPACK),
    Target(
        'log_record',
        lambda data: decode_records([data]),
        (StorageError,),
        packed(Boot, Told, Admitted, Left, DoneAlone, Entries, HardState, Snapshot),
        MSGPACK,
    ),
    Target('log_segment', segment, (), segments),
    Target('page_request', page_request, (), written(Request, SignIn, Failure), JSON),
    Target('rmf_request', rmf_request, (RequestError,), rmf_requests, JSON),
    Target('vehicle_message', vehicle_message, (), vehicle_messages, JSON),
    Target('diagnostics', heard, (), diagnostics, JSON),
    Target(
        'key_file',
        file(read_keys, 'keys'),
        (MusterError,),
        keys,
        JSON,
    ),
    Target(
        'operators_file',
        file(lambda path: OperatorsFile(path).all(), 'operators'),
        (MusterError,),
        written(dict[str, Operator]),
        JSON,
    ),
    Target(
        'run_file',
        file(lambda path: LiveRuns(path.parent).all(), 'run-1.json'),
        (),
        lambda: [b'{"pid": 1, "started": 1.0, "domain_id": 1, "team": "a", "folder": "b"}'],
        JSON,
    ),
    Target('run_record', file(read_history, 'events.jsonl'), (MusterError,), records, JSON),
    Target('world_file', file(world, 'one.yaml'), (MusterError,), shipped('worlds'), YAML),
    site('rmf_building', 'tower.building.yaml', YAML),
    site('rmf_graph', 'tower_graph.yaml', YAML),
    site('rmf_site', 'clinic.site.json', JSON),
    site('nav2_map', 'rooms.yaml', YAML),
    site('nav2_route', 'rooms.geojson', JSON),
    site('lif', 'plant.lif.json', JSON),
    site('lif_2', 'plant_2.lif.json', JSON),
    site('opentcs', 'plant.xml', None),
    Target(
        'map_image',
        file(map_image, 'rooms.pgm'),
        (MusterError,),
        lambda: [(SITES / 'rooms.pgm').read_bytes()],
    ),
    Target('check', file(check_file, 'one.yaml'), (), shipped('worlds'), YAML),
    Target(
        'equipment_file',
        file(read_equipment, 'equipment.yaml'),
        (MusterError,),
        lambda: [(share_folder() / 'config/jobs/machine/equipment.yaml.in').read_bytes()],
        YAML,
    ),
    Target(
        'stops_file',
        file(read_stops, 'stops.json'),
        (MusterError,),
        lambda: (b'{"format_version":1,"stops":%s}' % one for one in written(Stops)()),
    ),
    Target('team_file', file(read_team, 'team.yaml'), (MusterError,), shipped('teams'), YAML),
    Target(
        'scenario', file(read_scenario, 'one.yaml'), (MusterError,), shipped('scenarios'), YAML
    ),
    Target(
        'health_file',
        file(lambda path: read_health(path, ('walk',)), 'one.yaml'),
        (MusterError,),
        shipped('health'),
        YAML,
    ),
    Target('ladder_file', file(read_ladder, 'one.yaml'), (MusterError,), shipped('ladders'), YAML),
    Target(
        'recording',
        file(lambda path: list(said_in(path)), 'one.mcap'),
        (MusterError,),
        recordings,
    ),
)
BY_NAME = {target.name: target for target in TARGETS}
