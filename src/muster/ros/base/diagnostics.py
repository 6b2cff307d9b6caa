# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot tells on /diagnostics about its squad, its share in consensus, and how much it
talks: a level, a sentence for people and the numbers for programs.

The statuses of a robot, and their values:

- `<robot>: consensus`: The fields of GroupStatus; see monitoring.
- `<robot>: squad`: `squad`, `leader`, `voters`, `came_from`.
- `<robot>: link`: `leader`, `interval_s`, `round_trip_s`, `slowest_round_trip_s`, and `phi`: the
  current silence has a chance of 10 to the power of `-phi` on a healthy link.
- `<robot>: trust`: Names of the `keys`, and refused envelopes by reason.
- `<robot>: resources <kind> <name>`: From a squad's leader: `kind`, `name`, `user`, `task_id`,
  `waiting`.
- `<robot>: resources`: `closed_lanes`, as JSON.
- `<robot>: models`: Loaded models, their memory and the cache hit rate.
- `<robot>: <ladder> shared`: Requests by answering robot, and `unanswered`.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from contextlib import suppress

import msgspec
from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus, KeyValue

from muster.core.coordinator.base.views import (
    DiskView,
    GroupView,
    ResourceView,
    SquadView,
    TalkView,
)
from muster.core.coordinator.peers.doorkeeper import Doorkeeper
from muster.core.coordinator.status.consensus_health import SLOW_DISK_S as SLOW_DISK_S
from muster.core.coordinator.status.consensus_health import Level as Level
from muster.core.coordinator.status.consensus_health import judge as judge
from muster.core.membership.accrual import LinkView
from muster.core.site.roadmap import Lane
from muster.core.trust.keyring import Refusal
from muster.core.types import UNREADABLE, Blocker, RobotId
from muster.ros.base.conversions import group_view_to_msg
from muster.ros.base.same_names import text_to_msg
from muster.runtime.storage.log_writer import LogWriter

CONGESTED = 2.0
"""Talks so many times less often than usual: a few late answers in a row."""
SUSPICIOUS = 8.0
"""[phi] A silence that is by chance once in a hundred million."""
RESOURCES = 'resources'
CLOSED_LANES = 'closed_lanes'
BLOCKERS = 'blockers'
SQUAD_SUFFIX = ': squad'
"""Of the name of a status, after the robot's."""
TRUST_SUFFIX = ': trust'
"""The same."""
RECENT_S = 60.0
"""[s] A warning about the disk ends so long after the last slow sync, and one about refused
envelopes so long after the last of them."""


def consensus_status(robot: RobotId, group: GroupView) -> DiagnosticStatus:
    """The judgement with the fields of muster_msgs/GroupStatus that led to it."""
    level, text = judge(group)
    fields = group_view_to_msg(group)
    values = {name: _plain(getattr(fields, name)) for name in fields.get_fields_and_field_types()}
    values['role'] = group.role.name.lower()
    return DiagnosticStatus(
        level=bytes([level]),
        name=f'{robot}: consensus',
        message=text_to_msg(text),
        hardware_id=robot,
        values=[KeyValue(key=key, value=value) for key, value in values.items()],
    )


def squad_status(view: SquadView) -> DiagnosticStatus:
    """Where a robot belongs, and who votes there."""
    verb = 'votes' if view.robot in view.voters else 'follows'
    came = f'; it came from {view.came_from}' if view.came_from else ''
    values = {
        'squad': view.squad,
        'leader': view.leader,
        'voters': ' '.join(view.voters),
        'came_from': view.came_from,
        'pinned': 'yes' if view.is_pinned else '',
    }
    return DiagnosticStatus(
        level=bytes([Level.OK]),
        name=f'{view.robot}{SQUAD_SUFFIX}',
        message=text_to_msg(f'{verb} in {view.squad}{came}'),
        hardware_id=view.robot,
        values=[KeyValue(key=key, value=text_to_msg(value)) for key, value in values.items()],
    )


def squad_view_of(status: DiagnosticStatus) -> SquadView | None:
    """What `squad_status` made; None when it is the status of something else."""
    if not status.name.endswith(SQUAD_SUFFIX):
        return None
    values = {one.key: one.value for one in status.values}
    return SquadView(
        robot=status.hardware_id,
        squad=values.get('squad', ''),
        leader=values.get('leader', ''),
        voters=tuple(values.get('voters', '').split()),
        came_from=values.get('came_from', ''),
        is_pinned=bool(values.get('pinned')),
    )


def link_status(robot: RobotId, link: LinkView) -> DiagnosticStatus:
    """How a robot hears its leader."""
    values = {
        'leader': link.leader,
        'interval_s': f'{link.interval_s:.3f}',
        'round_trip_s': f'{link.round_trip_s:.3f}',
        'slowest_round_trip_s': f'{link.slowest_s:.3f}',
        'phi': f'{link.phi:.1f}',
    }
    level, message = Level.OK, f'{link.leader} answers within {1000 * link.round_trip_s:.0f} ms'
    if link.phi >= SUSPICIOUS:
        level, message = Level.WARN, f'{link.leader}, its leader, is silent for longer than usual'
    return DiagnosticStatus(
        level=bytes([level]),
        name=f'{robot}: link',
        message=text_to_msg(message),
        hardware_id=robot,
        values=[KeyValue(key=key, value=text_to_msg(value)) for key, value in values.items()],
    )


def talk_status(
    robot: RobotId, envelopes: int, size_bytes: int, talk: Iterable[TalkView], slowdown: float
) -> DiagnosticStatus:
    """What a robot has sent since its process began, by kind of message."""
    values = [KeyValue(key='envelopes_sent', value=str(envelopes))]
    values.append(KeyValue(key='bytes_sent', value=str(size_bytes)))
    values.append(KeyValue(key='slowdown', value=_plain(slowdown)))
    for one in talk:
        values.append(KeyValue(key=f'{one.kind} sent', value=str(one.sent)))
        values.append(KeyValue(key=f'{one.kind} sent_bytes', value=str(one.sent_bytes)))
    level, message = Level.OK, f'{envelopes} envelopes with {size_bytes / 1e6:.1f} MB sent so far'
    if slowdown >= CONGESTED:
        level = Level.WARN
        message = f'the network has too much to carry: talks {slowdown:.1f} times less often'
    return DiagnosticStatus(
        level=bytes([level]),
        name=f'{robot}: talk',
        message=message,
        hardware_id=robot,
        values=values,
    )


def trust_status(robot: RobotId, doorkeeper: Doorkeeper, now: float) -> DiagnosticStatus:
    """By which keys a robot knows the others, and whom it did not believe."""
    names = ' '.join(key.name for key in doorkeeper.keyring.keys)
    values = [KeyValue(key='keys', value=names)]
    for refusal in Refusal:
        count = str(doorkeeper.refused[refusal])
        values.append(KeyValue(key=f'refused: {refusal.value}', value=count))
    level, message = Level.OK, f'goes by {names}'
    if now - doorkeeper.refused_at < RECENT_S:
        level = Level.WARN
        counts = (f'{count} {refusal.value}' for refusal, count in doorkeeper.refused.items())
        message = f'refuses envelopes; so far {", ".join(counts)}'
    return DiagnosticStatus(
        level=bytes([level]),
        name=f'{robot}{TRUST_SUFFIX}',
        message=message,
        hardware_id=robot,
        values=values,
    )


def keys_in(status: DiagnosticStatus) -> tuple[RobotId, tuple[str, ...]] | None:
    """Whose keys `trust_status` told of, and their names; None when it is the status of something
    else."""
    if not status.name.endswith(TRUST_SUFFIX):
        return None
    values = {one.key: one.value for one in status.values}
    return status.hardware_id, tuple(values.get('keys', '').split())


def resource_statuses(
    leader: RobotId,
    resources: Iterable[ResourceView],
    closed_lanes: Iterable[Lane],
    blockers: tuple[Blocker, ...] = (),
) -> Iterator[DiagnosticStatus]:
    """What the leader of a squad tells of lanes, docks, zones and tools: a summary, then each."""
    lanes = {CLOSED_LANES: json.dumps(sorted(closed_lanes))}
    if blockers:
        lanes[BLOCKERS] = msgspec.json.encode(blockers).decode()
    yield _about_resources(leader, RESOURCES, f'{leader} knows who has what', lanes)
    for one in resources:
        wait = f'; {", ".join(one.waiting)} wait' if one.waiting else ''
        user = f'{one.user} has it' if one.user else 'free'
        yield _about_resources(
            leader,
            f'{RESOURCES} {one.kind} {one.name}',
            f'{user}{wait}',
            {
                'kind': one.kind,
                'name': one.name,
                'user': one.user,
                'task_id': one.task_id,
                'waiting': ' '.join(one.waiting),
            },
        )


def _about_resources(
    leader: RobotId, name: str, message: str, values: dict[str, str]
) -> DiagnosticStatus:
    return DiagnosticStatus(
        level=bytes([Level.OK]),
        name=f'{leader}: {name}',
        message=message,
        hardware_id=leader,
        values=[KeyValue(key=key, value=value) for key, value in values.items()],
    )


def resources_in(message: DiagnosticArray) -> tuple[RobotId, tuple[ResourceView, ...]] | None:
    """Who tells of resources, and what; None where nobody does."""
    leader, views = '', []
    for status in message.status:
        if status.name == f'{status.hardware_id}: {RESOURCES}':
            leader = status.hardware_id
        elif status.name.startswith(f'{status.hardware_id}: {RESOURCES} '):
            values = {one.key: one.value for one in status.values}
            waiting = tuple(values.get('waiting', '').split())
            said = {name: values.get(name, '') for name in ('kind', 'name', 'user', 'task_id')}
            views.append(ResourceView(waiting=waiting, **said))
    return (leader, tuple(views)) if leader else None


def closed_lanes_in(message: DiagnosticArray) -> frozenset[Lane] | None:
    """Lanes on which nobody can walk; None where nobody tells."""
    for status in message.status:
        for one in status.values:
            if one.key == CLOSED_LANES:
                with suppress(*UNREADABLE):
                    return msgspec.json.decode(one.value, type=frozenset[Lane])
    return None


def blockers_in(message: DiagnosticArray) -> tuple[Blocker, ...]:
    """What blocks lanes."""
    for one in (one for status in message.status for one in status.values if one.key == BLOCKERS):
        with suppress(*UNREADABLE):
            return msgspec.json.decode(one.value, type=tuple[Blocker, ...])
    return ()


def disk_view(writer: LogWriter) -> DiskView:
    """What the writer of a log has measured."""
    lately, recently = writer.sync_times.summary(), writer.sync_times.summary(RECENT_S)
    return DiskView(
        size_bytes=writer.bytes_on_disk,
        segments=writer.segments,
        sync_p50_s=lately.p50_s,
        sync_p99_s=lately.p99_s,
        recent_sync_p99_s=recently.p99_s,
    )


def _plain(value: object) -> str:
    match value:
        case bool():
            return str(value).lower()
        case float():
            return f'{value:.6g}'
    return str(value)
