# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that this computer reaches the team's broker, and that its vehicles can be understood."""

from __future__ import annotations

import json
import secrets
import time
from pathlib import Path

from muster.core.coordinator.base.effects import Warn
from muster.core.services.vehicles.types.events import VehicleHeard
from muster.core.services.vehicles.types.messages import Connection, VehicleState
from muster.core.types import ConfigurationError, RobotId
from muster.doctor.findings import Finding
from muster.extensions.vehicles.vda5050.codec import Codec
from muster.extensions.vehicles.vda5050.link import BrokerLink
from muster.extensions.vehicles.vda5050.trial import Outcome, Trial, TrialError
from muster.runtime.files.team_file import read_team
from muster.runtime.files.vehicles.dialect import Dialect
from muster.runtime.files.vehicles.section import Vda5050Entry, VehicleEntry
from muster.runtime.files.world_file import World

LISTEN_S = 35.0
"""[s] The standard demands a state every 30 s."""
POLL_S = 0.05
NO_BROKER = "start the broker, or correct the team file's vda5050.broker"


def examine_broker(team_file: Path, connect_s: float, listen_s: float) -> list[Finding]:
    """Connect, and listen until every vehicle has sent a state. Nothing is published."""
    section, world = _read(team_file)
    # A codec limits its alerts, so each vehicle gets its own.
    codecs = {
        one.name: Codec(section.model_copy(update={'vehicles': (one,)}), world)
        for one in section.vehicles
    }
    topics = [topic for codec in codecs.values() for topic in codec.topics]
    link = BrokerLink(section.broker, team_file.parent, 'doctor', topics)
    found: dict[RobotId, Finding] = {}
    offline: set[RobotId] = set()
    deadline, is_connected = time.monotonic() + connect_s, False
    try:
        while time.monotonic() < deadline and len(found) < len(codecs):
            time.sleep(POLL_S)
            connection, messages = link.take()
            if connection and not is_connected:
                deadline, is_connected = time.monotonic() + listen_s, True
            for name, codec in codecs.items():
                for message in messages:
                    heard = codec.decode(message, time.monotonic())
                    if heard == VehicleHeard(name, Connection(False)):
                        offline.add(name)  # A state may yet show that it is back.
                    elif finding := _judge(name, heard):
                        found.setdefault(name, finding)
        trouble = link.trouble or 'it does not answer'
    finally:
        link.close()
    if not is_connected:
        return [Finding('broker', False, f'{link.address}: {trouble}', NO_BROKER)]
    for name in offline - found.keys():
        remedy = 'check its power and network'
        found[name] = Finding(name, False, 'the broker has it as offline', remedy)
    return [Finding('broker', True, f'connected to {link.address}')] + [
        found.get(one.name)
        or Finding(
            one.name,
            False,
            f'no state on {section.topic_of(one)}/state within {listen_s:g} s',
            'switch it on, and compare its prefix, manufacturer and serial_number with its topics',
        )
        for one in section.vehicles
    ]


def try_vehicle(team_file: Path, name: RobotId, connect_s: float) -> list[Finding]:
    """Give one vehicle an order, pause it and cancel the order, to find its dialect."""
    section, world = _read(team_file)
    commanded = {one.name: one for one in section.vehicles if one.is_commanded}
    if name not in commanded:
        raise ConfigurationError(
            f'{team_file.name} has no commanded vehicle {name!r}; name one of these: '
            f'{", ".join(commanded) or "none"}'
        )
    trial = Trial(section, commanded[name], world, time.time, f'doctor-{secrets.token_hex(3)}')
    link = BrokerLink(section.broker, team_file.parent, 'doctor', trial.topics)
    steps, deadline = trial.run(), time.monotonic() + connect_s
    try:
        while True:
            connection, messages = link.take()
            for message in messages:
                trial.take(message)
            if connection:
                deadline = time.monotonic() + connect_s
                if command := next(steps):
                    link.publish(command)
            elif time.monotonic() > deadline:
                trouble = link.trouble or 'it does not answer'
                return [Finding('broker', False, f'{link.address}: {trouble}', NO_BROKER)]
            time.sleep(POLL_S)
    except StopIteration as end:
        return findings_of(commanded[name], end.value)
    except TrialError as error:
        remedy = (
            'have it stand idle in automatic mode, with no fleet control running, and try again'
        )
        return [Finding(name, False, str(error), remedy)]
    finally:
        link.close()


def findings_of(vehicle: VehicleEntry, outcome: Outcome) -> list[Finding]:
    """What a trial has shown, and whether the vehicle's entry agrees."""
    words = f': {outcome.words}' if outcome.words else ''
    if not outcome.takes_orders:
        remedy = (
            'compare its version with the entry, and let this user publish to its topic `order`'
        )
        return [Finding('order', False, f'{vehicle.name} takes no order{words}', remedy)]
    findings = [Finding('order', True, f'{vehicle.name} takes orders')]
    remedy = 'name its own action under `instant_actions` in its dialect, or set control: watch'
    for check, verb, works in (
        ('pause', 'pause', outcome.pauses),
        ('cancel', 'cancel its order', outcome.cancels),
    ):
        text = f'{vehicle.name} can {verb}' if works else f'{vehicle.name} does not {verb}{words}'
        findings.append(Finding(check, works, text, '' if works else remedy))
    entry, found = outcome.entry, outcome.dialect
    line = f'dialect: {entry if isinstance(entry, str) else json.dumps(entry)}'
    is_named = _serves(vehicle.dialect, found)
    remedy = '' if is_named else f'write `{line}` into the entry of {vehicle.name}'
    return [*findings, Finding('dialect', is_named, line, remedy)]


def _serves(named: Dialect | None, found: Dialect) -> bool:
    """Whether a vehicle can be commanded with the dialect of its entry, or without one."""
    if named is None:
        return found.horizon and not found.instant_actions
    return (
        named.instant_key in (found.instant_key, 'both')
        and named.theta in (found.theta, 'always')
        and found.blocking.items() <= named.blocking.items()
        and (named.horizon <= found.horizon and named.updates <= found.updates)
        and found.instant_actions.items() <= named.instant_actions.items()
    )


def _read(team_file: Path) -> tuple[Vda5050Entry, World]:
    team, world = read_team(team_file)
    if team.vda5050 is None:
        raise ConfigurationError(f'{team_file.name} has no section vda5050, so no broker to check')
    return team.vda5050, world


def _judge(name: RobotId, heard: VehicleHeard | Warn | None) -> Finding | None:
    if isinstance(heard, Warn):
        return Finding(
            name, False, heard.text, 'correct the vehicle, or its entry in the team file'
        )
    news = heard.news if heard is not None else None
    if not isinstance(news, VehicleState):
        return None
    if (at := news.pose) is None:
        remedy = 'localise it, or drive it to a node that the site has'
        return Finding(name, False, 'it reports no position', remedy)
    return Finding(name, True, f'at ({at.x:.2f}, {at.y:.2f}), battery {news.battery:.0%}')
