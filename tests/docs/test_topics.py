# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The reference of topics, services and envelopes against the code."""

from __future__ import annotations

import re
from typing import Any

from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy

from muster.core.coordinator.base import wire
from muster.ros.base import names, qos
from muster_sim.ros.robot_port import TOPICS

from .pages import REFERENCE, table, unquoted

PAGE = REFERENCE / 'topics.md'
SERVICES = {
    *(names.ESTOP, names.EXECUTE_TASK, names.EXPLAIN_TASK, names.GRIP, names.INFER),
    *(names.INFER_TENSORS, names.OPERATE_BODY, names.GET_UP, names.LOAD_MAP),
    *(names.NAVIGATE_TO_POSE, names.DOCK_ROBOT, names.UNDOCK_ROBOT, names.READ_ARCHIVE, names.SIT),
}
NODES = {name for constant, name in vars(names).items() if constant.endswith('_NODE')}
STATUSES = {names.HEALTH}
"""Names on `/diagnostics`."""
TICK_S = 0.02


def constants(module: Any, kind: type) -> dict[str, Any]:
    return {
        name: value
        for name, value in vars(module).items()
        if name.isupper() and isinstance(value, kind)
    }


def documented(*headings: str) -> dict[str, dict[str, str]]:
    return {unquoted(row['topic']): row for heading in headings for row in table(PAGE, heading)}


def test_every_topic_of_the_nodes_is_described_and_no_other() -> None:
    in_code = {
        name if name.startswith('/') else f'/<robot>/{name}'
        for name in set(constants(names, str).values()) - SERVICES - NODES - STATUSES
    } - {names.SIM_SET_LOADS}
    in_code |= {names.squad_topic('<squad>'), *names.board_topics('<squad>')}
    in_code.add(names.probe_topic('<squad>'))
    in_code |= {f'/<robot>/{name}' for name in TOPICS}
    described = documented('Topics of the team', 'Topics of a robot', 'Topics of a body')
    assert set(described) == in_code


def test_types_and_rates_of_the_simulator_are_those_described() -> None:
    described = documented('Topics of a body')
    for name, topic in TOPICS.items():
        row = described[f'/<robot>/{name}']
        package, kind = topic.kind.__module__.split('.')[0], topic.kind.__name__
        expected = kind if package == 'muster_msgs' else f'{package}/{kind}'
        assert unquoted(row['type']) == expected
        assert row['from'] == f'body, {1 / (topic.every * TICK_S):g} Hz'


def test_qualities_of_service_are_those_described() -> None:
    rows = {unquoted(row['QoS']): row for row in table(PAGE, 'Topics and messages')}
    profiles: dict[str, QoSProfile] = constants(qos, QoSProfile)
    assert set(rows) == set(profiles)
    reliabilities = {
        ReliabilityPolicy.RELIABLE: 'reliable',
        ReliabilityPolicy.BEST_EFFORT: 'best effort',
    }
    durabilities = {
        DurabilityPolicy.VOLATILE: 'volatile',
        DurabilityPolicy.TRANSIENT_LOCAL: 'transient local',
    }
    for name, profile in profiles.items():
        assert rows[name]['reliability'] == reliabilities[profile.reliability]
        assert rows[name]['durability'] == durabilities[profile.durability]
        assert rows[name]['history'] == f'last {profile.depth}'
    used = documented('Topics of the team', 'Topics of a robot', 'Topics of a body')
    named = {unquoted(name) for row in used.values() for name in row['QoS'].split(', ')}
    assert named == set(profiles)


def test_every_kind_of_envelope_is_described_and_no_other() -> None:
    described = dict(re.findall(r'^- `([\w.]+)` \(`(\w+)`\): ', wire.__doc__ or '', re.M))
    assert described == {kind: message.__name__ for kind, message in wire.KINDS.items()}


def test_every_service_is_described() -> None:
    rows = table(REFERENCE / 'services.md', 'Services and actions')
    described = {unquoted(row['name']) for row in rows}
    assert described == {f'/<robot>/{name}' for name in SERVICES} | {
        '/sim/inject_failure',
        '/sim/pause',
        names.SIM_SET_LOADS,
        '/sim/step',
        '/sim/reset',
        '/sim/save',
        '/sim/restore',
    }
