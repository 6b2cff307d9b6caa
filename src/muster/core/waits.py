# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why a robot or a task waits, as data.

The code that decides on a wait makes a `Wait`. Every text about it is derived from that value, and
nothing reads those texts again.

A robot's `since` is when that kind and blocker began. A task's is when it was last submitted,
awarded or started, or when help was requested. A skill states a wait of its own with
`SkillStep().waiting(Wait(WaitKind.INPUT, 'the scale'))`.
"""

from __future__ import annotations

import enum

import msgspec

LANE_MARK = '~'
"""Stands between the two places of a lane in `Wait.blocked_by`."""

BLOCKS_THE_WAY = ' blocks the way to it'
"""Follows the blocker's name in a refusal. Bids and ledgers hold only that sentence."""


def blocker_in(refusal: str) -> str:
    """Return the robot or thing for which a task was refused or given back; empty if none."""
    name, found, _ = refusal.partition(BLOCKS_THE_WAY)
    return name if found else ''


class WaitKind(str, enum.Enum):
    """What is waited for. The values are stored and sent, so never change one."""

    FLOOR = 'floor'
    TURN = 'turn'
    ZONE = 'zone'
    DOOR = 'door'
    LIFT = 'lift'
    DOCK = 'dock'
    TOOL = 'tool'
    OBSTACLE = 'obstacle'
    AREA = 'area'
    ROUTE = 'route'
    LEADER = 'leader'
    PAUSE = 'pause'
    EVACUATION = 'evacuation'
    EVACUATION_PLACE = 'evacuation_place'
    HELP = 'help'
    CONFIRMATION = 'confirmation'
    RESUMPTION = 'resumption'
    PARTNER = 'partner'
    INPUT = 'input'
    SITE = 'site'
    UPGRADE = 'upgrade'
    STOP = 'stop'
    PREDECESSOR = 'predecessor'
    START_TIME = 'start_time'
    QUEUE = 'queue'
    MEETING_PLACE = 'meeting_place'
    JOINT_AWARD = 'joint_award'
    READINESS = 'readiness'
    FILES = 'files'
    ROBOT = 'robot'
    SKILL = 'skill'
    RADIO = 'radio'
    STATION = 'station'
    OUTCOME = 'outcome'
    PERSON = 'person'
    LOAD = 'load'
    CONTACT = 'contact'
    OTHER = 'other'

    @classmethod
    def _missing_(cls, value: object) -> WaitKind:
        """A later release may send further kinds."""
        return cls.OTHER


_WORDS = {
    WaitKind.FLOOR: 'floor from {by}',
    WaitKind.TURN: 'its turn at {by}',
    WaitKind.OBSTACLE: 'an obstacle to move',
    WaitKind.PERSON: 'a person to move on',
    WaitKind.AREA: 'a way to it: {detail} pass {by}',
    WaitKind.ROUTE: 'a way to it',
    WaitKind.LEADER: 'the leader',
    WaitKind.PAUSE: '{by} to go on: it is paused',
    WaitKind.EVACUATION: 'an operator to end the evacuation',
    WaitKind.EVACUATION_PLACE: 'an evacuation place',
    WaitKind.HELP: '{by} to help {detail}',
    WaitKind.CONFIRMATION: 'an operator to confirm it',
    WaitKind.RESUMPTION: 'an operator to resume {detail}',
    WaitKind.PARTNER: 'its partner at {by}',
    WaitKind.SITE: "the team's version of the site",
    WaitKind.UPGRADE: 'the upgrade of {by}',
    WaitKind.STOP: '{by} to stop',
    WaitKind.PREDECESSOR: '{by} to be done first; it is {detail}',
    WaitKind.START_TIME: 'its earliest start, {detail}',
    WaitKind.QUEUE: 'its turn: {by} has {detail} before it',
    WaitKind.MEETING_PLACE: 'its meeting places, which {by} has first',
    WaitKind.JOINT_AWARD: '{by}, with which it sets out, to be awarded as well',
    WaitKind.READINESS: '{by} to stand ready for {detail}',
    WaitKind.FILES: 'a robot whose files have {by}',
    WaitKind.RADIO: 'permission to enter {by}, which has no radio',
    WaitKind.STATION: '{by}, which is {detail}',
    WaitKind.OUTCOME: 'somebody to say whether {detail} was done',
    WaitKind.LOAD: '{by} to set {detail} down',
    WaitKind.CONTACT: '{by} to be heard again, or to be given up',
    WaitKind.ROBOT: 'a robot',
    WaitKind.SKILL: 'its skill {by}, which gets no further',
}
"""The other kinds only name what blocks."""
_UNNAMED = {
    WaitKind.FLOOR: 'the leader',
    WaitKind.TURN: 'a dead end',
    WaitKind.PAUSE: 'the team',
    WaitKind.HELP: 'a person',
    WaitKind.PARTNER: 'the meeting place',
    WaitKind.UPGRADE: 'a member',
}


class Wait(msgspec.Struct, frozen=True):
    """Why a robot or a task waits."""

    kind: WaitKind
    blocked_by: str = ''
    """The name of the robot, task, person, place or thing; empty if it has none."""
    detail: str = ''
    """Further words for people."""
    since: float = 0.0
    """[s] team time; 0 until a coordinator has seen the wait."""

    @property
    def words(self) -> str:
        """What follows "it waits for"."""
        form = _WORDS.get(self.kind, '{by}')
        if self.detail and '{detail}' not in form:
            form += ': {detail}'
        by = self.blocked_by or _UNNAMED.get(self.kind, f'a {self.kind.value}')
        return form.format(by=by, detail=self.detail)

    @property
    def activity(self) -> str:
        """What a robot with this wait shows that it is doing."""
        return f'waiting for {self.words}'

    def after(self, before: Wait | None, now: float) -> Wait:
        """This wait with its start, which is that of the one before if the cause is the same."""
        if before is not None and (before.kind, before.blocked_by) == (self.kind, self.blocked_by):
            now = min(before.since, now)
        return Wait(self.kind, self.blocked_by, self.detail, now)
