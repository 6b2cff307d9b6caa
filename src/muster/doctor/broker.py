# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that this computer reaches the team's broker, and that its vehicles can be understood."""

from __future__ import annotations

import time
from pathlib import Path

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import VehicleHeard
from muster.core.types import ConfigurationError, RobotId
from muster.core.vehicles.messages import Connection, VehicleState
from muster.doctor.findings import Finding
from muster.runtime.files.team_file import read_team
from muster.vda5050.codec import Codec
from muster.vda5050.link import BrokerLink

LISTEN_S = 35.0
"""[s] The standard demands a state every 30 s."""
POLL_S = 0.05


def examine_broker(team_file: Path, connect_s: float, listen_s: float) -> list[Finding]:
    """Connect, and listen until every vehicle has sent a state. Nothing is published."""
    team, world = read_team(team_file)
    if (section := team.vda5050) is None:
        raise ConfigurationError(f'{team_file.name} has no section vda5050, so no broker to check')
    # A codec limits its alerts, so each vehicle gets its own.
    codecs = {
        one.name: Codec(section.model_copy(update={'vehicles': (one,)}), world)
        for one in section.vehicles
    }
    topics = [topic for codec in codecs.values() for topic in codec.topics]
    link = BrokerLink(section.broker, team_file.parent, 'doctor', topics)
    found: dict[RobotId, Finding] = {}
    deadline, is_connected = time.monotonic() + connect_s, False
    try:
        while time.monotonic() < deadline and len(found) < len(codecs):
            time.sleep(POLL_S)
            connection, messages = link.take()
            if connection and not is_connected:
                deadline, is_connected = time.monotonic() + listen_s, True
            for name, codec in codecs.items():
                for message in messages:
                    if finding := _judge(name, codec.decode(message, time.monotonic())):
                        found.setdefault(name, finding)
        trouble = link.trouble or 'it does not answer'
    finally:
        link.close()
    if not is_connected:
        remedy = "start the broker, or correct the team file's vda5050.broker"
        return [Finding('broker', False, f'{link.address}: {trouble}', remedy)]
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


def _judge(name: RobotId, heard: VehicleHeard | Warn | None) -> Finding | None:
    if isinstance(heard, Warn):
        return Finding(
            name, False, heard.text, 'correct the vehicle, or its entry in the team file'
        )
    news = heard.news if heard is not None else None
    if news == Connection(False):
        return Finding(name, False, 'the broker has it as offline', 'check its power and network')
    if not isinstance(news, VehicleState):
        return None
    if (at := news.pose) is None:
        remedy = 'localise it, or drive it to a node that the site has'
        return Finding(name, False, 'it reports no position', remedy)
    return Finding(name, True, f'at ({at.x:.2f}, {at.y:.2f}), battery {news.battery:.0%}')
