# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Equipment files, which map stations to OPC UA nodes and to Open-RMF's workcells.

Everything that can be checked without the equipment is checked here, and no field holds a secret.
docs/reference/files.md#equipment-files describes the fields.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from ipaddress import ip_address
from pathlib import Path
from typing import Annotated, Any, Literal
from urllib.parse import urlsplit

from pydantic import AfterValidator, ConfigDict, Field, field_validator, model_validator

from muster.core.types import StationState
from muster.runtime.files.call_entry import PARAMETER, references
from muster.runtime.files.team_file import Team
from muster.runtime.files.yaml_file import Strict, file_error, read_yaml
from muster.runtime.paths import path_beside

REFERENCES = ('$number', '$task', '$step')
STATES: tuple[StationState, ...] = ('ready', 'empty', 'full', 'faulty')
CERTIFICATE_FILES = ('certificate_file', 'key_file', 'server_certificate_file')
_GUID = r'[\da-fA-F]{8}(-[\da-fA-F]{4}){3}-[\da-fA-F]{12}'
_NODE = re.compile(
    rf'(ns=\d{{1,4}};|nsu=[^;]+;)?(i=(?P<number>\d{{1,10}})|s=.+|g={_GUID}|b=[\w+/]+=*)', re.ASCII
)


def _node_id(text: str) -> str:
    found = _NODE.fullmatch(text)
    if found is None or int(found['number'] or 0) >= 2**32:
        raise ValueError(
            f'{text!r} is no OPC UA node id; write it like ns=2;s=Press.State, ns=2;i=1001 or '
            'nsu=urn:plant;s=Press.State'
        )
    return text


def _single(value: Any) -> Any:
    if not isinstance(value, bool | int | float | str):
        raise ValueError('must be a single value; write a number, a text, true or false')
    for _, one in references(value, ''):
        if one not in REFERENCES and not (one.startswith(PARAMETER) and one != PARAMETER):
            known = ', '.join((*REFERENCES, f'{PARAMETER}NAME'))
            raise ValueError(f'{one!r} is none of {known}; write $$ for a dollar sign')
    return value


NodeId = Annotated[str, AfterValidator(_node_id)]
Value = Annotated[Any, AfterValidator(_single)]


class ServerEntry(Strict):
    """An OPC UA server. Paths are relative to the equipment file."""

    model_config = ConfigDict(hide_input_in_errors=True)

    url: str
    """The endpoint, with its port."""
    security: Literal['Basic256Sha256', 'Aes128Sha256RsaOaep', 'Aes256Sha256RsaPss', 'none'] = (
        'Basic256Sha256'
    )
    """`Basic256Sha256`, `Aes128Sha256RsaOaep` or `Aes256Sha256RsaPss` signs and encrypts. With
    `none`, others on the network can forge values and may learn the password."""
    certificate_file: str = ''
    """The link's certificate, as PEM or DER."""
    key_file: str = ''
    """Its private key."""
    server_certificate_file: str = ''
    """Only the server with this certificate is accepted."""
    username: str = ''
    """The login."""
    password_file: str = ''
    """A file that holds the password."""
    password_variable: str = ''
    """An environment variable that holds the password."""
    login_s: float = Field(default=10.0, ge=1, le=120)
    """Time for each step of the login."""

    @property
    def is_local(self) -> bool:
        host = urlsplit(self.url).hostname or ''
        try:
            return ip_address(host).is_loopback
        except ValueError:
            return host == 'localhost'

    @model_validator(mode='before')
    @classmethod
    def _holds_no_secret(cls, given: Any) -> Any:
        if isinstance(given, dict) and ('password' in given or '@' in str(given.get('url'))):
            raise ValueError(
                'a password does not belong in this file, which is copied to every robot; use '
                'username, with password_file or password_variable'
            )
        return given

    @field_validator('url')
    @classmethod
    def _is_an_endpoint(cls, url: str) -> str:
        found = re.fullmatch(r'opc\.tcp://([\w.-]+|\[[\da-fA-F:]+\]):(\d{1,5})(/\S*)?', url)
        if not (found and 0 < int(found[2]) < 2**16 and urlsplit(url).hostname):
            raise ValueError('must name a host and a port, as in opc.tcp://plc.example:4840')
        return url

    @model_validator(mode='after')
    def _fields_go_together(self) -> ServerEntry:
        missing = [name for name in CERTIFICATE_FILES if not getattr(self, name)]
        if self.security != 'none' and missing:
            raise ValueError(
                f'an encrypted connection needs {", ".join(missing)}; name the files, or write '
                'security: none'
            )
        if self.security == 'none' and len(missing) < len(CERTIFICATE_FILES):
            raise ValueError('has a certificate, but security is none; remove one or the other')
        if bool(self.password_file) + bool(self.password_variable) != bool(self.username):
            raise ValueError('for a login, give username and password_file or password_variable')
        return self


class StateEntry(Strict):
    """A node, and the values of it that stand for each state. Any other value is `unknown`."""

    node: NodeId
    ready: tuple[Value, ...] = ()
    empty: tuple[Value, ...] = ()
    full: tuple[Value, ...] = ()
    faulty: tuple[Value, ...] = ()

    def state_of(self, value: object) -> StationState:
        return next((state for state in STATES if value in getattr(self, state)), 'unknown')

    @model_validator(mode='after')
    def _each_value_has_one_state(self) -> StateEntry:
        values = [value for state in STATES for value in getattr(self, state)]
        if not values:
            raise ValueError('maps no value to a state; list some, as in ready: [1]')
        if twice := [value for value in values if values.count(value) > 1]:
            raise ValueError(f'lists {twice[0]!r} twice; give each value one state')
        return self


class MethodEntry(Strict):
    """A call of an OPC UA method."""

    object: NodeId
    method: NodeId
    arguments: tuple[Value, ...] = ()
    accepted: tuple[Value, ...] = ()


class WithdrawalEntry(Strict):
    """How a request is taken back, and what shows that the machine is not running."""

    write: dict[NodeId, Value] = Field(min_length=1)
    idle: dict[NodeId, Value] = Field(min_length=1)

    @model_validator(mode='after')
    def _equipment_confirms(self) -> WithdrawalEntry:
        if self.idle.keys() & self.write.keys():
            raise ValueError('idle names a node of write; name only nodes that the equipment sets')
        return self


class CommandEntry(Strict):
    """How a command is given, and how its end is recognised."""

    write: dict[NodeId, Value] = Field(default_factory=dict)
    """Nodes and their values, written one by one. Put the one that starts the machine last."""
    call: MethodEntry | None = None
    """`object`, `method` and `arguments` of a method, called after the writes. It must return
    within 4 s. With a list `accepted`, any other first output is a refusal."""
    done: dict[NodeId, Value] = Field(default_factory=dict)
    """Nodes, and the values that all of them have after success. Without `done`, the command is
    done when the server accepts it, and a method's output is the value `result`."""
    failed: dict[NodeId, Value] = Field(default_factory=dict)
    """Nodes, and the values that all of them have after a failure."""
    values: dict[str, NodeId] = Field(default_factory=dict)
    """Nodes by name, which are read at the end and become the step's values."""
    defaults: dict[str, Value] = Field(default_factory=dict)
    """Values for parameters that the step leaves out."""
    withdraw: WithdrawalEntry | None = None
    """`write` has the values that take a request back, and `idle` the values that show a machine
    at rest."""
    reset: dict[NodeId, Value] = Field(default_factory=dict)
    """Nodes and their values, written after `done` or `failed`, as to clear a start bit."""

    @property
    def written(self) -> dict[str, dict[str, Any]]:
        """The values that the link writes, by field and node."""
        withdrawal = {'withdraw.write': self.withdraw.write} if self.withdraw else {}
        return {'write': self.write, 'reset': self.reset, **withdrawal}

    @property
    def compared(self) -> dict[str, dict[str, Any]]:
        """The values that the link waits for, by field and node."""
        withdrawal = {'withdraw.idle': self.withdraw.idle} if self.withdraw else {}
        return {'done': self.done, 'failed': self.failed, **withdrawal}

    @property
    def parameters(self) -> set[str]:
        """Names of the step's parameters that the command uses."""
        of_call = [*self.call.arguments, *self.call.accepted] if self.call else []
        parts = [self.written, self.compared, of_call]
        used = (one for _, one in references(parts, '') if one.startswith(PARAMETER))
        return {one.removeprefix(PARAMETER) for one in used}

    @model_validator(mode='after')
    def _fields_go_together(self) -> CommandEntry:
        if not (self.write or self.call):
            raise ValueError('does nothing; give write or call')
        if self.failed and not self.done:
            raise ValueError('has failed, but no done; say how success is recognised too')
        if self.reset and not self.done:
            raise ValueError('has reset, but no done; say how the end is recognised')
        if self.reset.items() & self.write.items():
            raise ValueError('reset repeats write; give the value that means no request')
        if self.done and self.done.items() <= self.write.items():
            raise ValueError('done only repeats write; name a node that the equipment sets')
        if self.withdraw and self.withdraw.write.items() <= self.write.items():
            raise ValueError('withdraw only repeats write; give the value that means no request')
        if unused := sorted(self.defaults.keys() - self.parameters):
            raise ValueError(
                f'defaults.{unused[0]} is not used; write {PARAMETER}{unused[0]}, or remove it'
            )
        return self


class MappingEntry(Strict):
    """The equipment of one station."""

    server: str = ''
    """One of `servers`."""
    state: StateEntry | tuple[StateEntry, ...] | None = None
    """A `node`, and its values for `ready`, `empty`, `full` and `faulty`. Any other value is
    `unknown`. Of a list of such entries, the most restrictive counts. Without it, the count
    decides."""
    life: NodeId | None = None
    """A node that the controller's program keeps changing."""
    life_s: float = Field(default=3.0, ge=1, le=600)
    """The station is `unknown` when that node has stood still for so long."""
    senses_every_drop: bool = True
    """Without `life`, a dropped load stays counted until `count` or `loads` changes, so that a
    halted controller gets no second one. Turn it off if a load can leave unseen."""
    count: NodeId | None = None
    """A node with the number of loads, or a presence sensor."""
    loads: NodeId | None = None
    """A node with the name of the load, or an array of names."""
    values: dict[str, NodeId] = Field(default_factory=dict)
    """Further nodes by name, which operators and clients see."""
    commands: dict[str, CommandEntry] = Field(default_factory=dict)
    """Commands by name."""
    dispenser: str = ''
    """The name of an Open-RMF dispenser, in place of `server`."""
    ingestor: str = ''
    """The name of an Open-RMF ingestor, in place of `server`."""
    remembers_requests: bool = False
    """That workcell recognises a repeated request, so muster may repeat it."""
    publishes_states: bool = True
    """Otherwise that workcell is `ready` whenever something listens for requests."""
    timeout_s: float = Field(default=120.0, ge=1, allow_inf_nan=False)
    """A command that shows no end for so long has an unknown outcome. Its step's `timeout_s`, or
    1.5 times its `duration_s`, counts if that is longer."""

    @property
    def states(self) -> dict[str, StateEntry]:
        """The entries of `state`, by their place in the file."""
        if isinstance(self.state, StateEntry):
            return {'state': self.state}
        return {f'state[{number}]': one for number, one in enumerate(self.state or ())}

    @property
    def command_names(self) -> set[str]:
        return set(self.commands) if self.server else {'dispense' if self.dispenser else 'ingest'}

    @model_validator(mode='after')
    def _has_one_protocol(self) -> MappingEntry:
        if sum(map(bool, (self.server, self.dispenser, self.ingestor))) != 1:
            raise ValueError('give exactly one of server, dispenser and ingestor')
        of_opc_ua = {'state', 'count', 'loads', 'values', 'commands', 'life', 'life_s'}
        of_opc_ua |= {'senses_every_drop'}
        of_rmf = {'remembers_requests', 'publishes_states'}
        if wrong := self.model_fields_set & (of_rmf if self.server else of_opc_ua):
            protocol = 'OPC UA' if self.server else 'Open-RMF'
            raise ValueError(f'{protocol} has no use for {min(wrong)}; remove it')
        if self.server and not (self.state or self.count or self.loads):
            raise ValueError('reads nothing about the station; give state, count or loads')
        return self


class EquipmentFile(Strict):
    """An equipment file."""

    servers: dict[str, ServerEntry] = Field(default_factory=dict)
    stations: dict[str, MappingEntry] = Field(min_length=1)
    valid_s: float = Field(default=15.0, ge=3, le=3600)
    """[s] for which a report counts. A shorter time notices a lost link sooner, and makes more
    ledger entries."""


def equipment_path(team: Team, team_file: Path) -> Path:
    """Find the equipment file of a team, or raise ConfigurationError."""
    path = path_beside(team_file.parent, team.equipment)
    if not path.is_file():
        problem = f'there is no file {path}' if team.equipment else 'is not given'
        raise file_error(team_file, [f'equipment: {problem}; give its path from the team file'])
    return path


def read_equipment(path: Path, team: Team | None = None) -> EquipmentFile:
    """Read an equipment file. ConfigurationError lists every mistake, with its line."""
    equipment = read_yaml(path, EquipmentFile)
    if mistakes := list(_mistakes(equipment, team)):
        raise file_error(path, mistakes)
    return equipment


def unguarded_commands(equipment: EquipmentFile) -> Iterator[str]:
    """Name the commands that the link cannot withdraw, or whose end it cannot see."""
    waits = 'so if one is given up, the station waits for a person'
    for name, entry in equipment.stations.items():
        if not entry.server:
            yield (
                f'stations.{name}: Open-RMF cannot withdraw a request, {waits}; then clear the '
                'workcell, and run `muster station command`'
            )
        for key, command in entry.commands.items():
            at = f'stations.{name}.commands.{key}'
            if not command.done:
                yield (
                    f'{at}: ends when the server accepts it, and robots are then admitted; add '
                    'done if the machine works for longer'
                )
            if command.withdraw is None:
                yield f'{at}: cannot withdraw a request, {waits}; add withdraw'


def _mistakes(equipment: EquipmentFile, team: Team | None) -> Iterator[str]:
    for name, entry in equipment.stations.items():
        if entry.server and entry.server not in equipment.servers:
            known = ', '.join(equipment.servers) or 'none'
            yield f'stations.{name}.server: {entry.server!r} is not in servers ({known}); add it'
        if team is None:
            continue
        if name not in team.stations:
            known = ', '.join(team.stations) or 'none'
            yield f'stations.{name}: is none of the stations of the team file ({known}); add it'
        elif not team.stations[name].reported:
            yield (
                f'stations.{name}: would count as ready before its equipment is heard; write '
                'reported: true for it in the team file'
            )
