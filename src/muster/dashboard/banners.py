# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The states of a team that nobody may miss, each with who, since when, and the way back.

Whether a state holds is read from what robots and leaders report again and again. Events add who
and when, so a client that has missed one still shows the banner.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Literal, Protocol, TypeAlias

import msgspec

from muster.client.incidents import place_of
from muster.client.transport import Alert, missing_voters
from muster.core.alerts import NO_LEADER
from muster.core.coordinator.base.views import Controls, RobotView, TeamView
from muster.core.stops.requests import FOR_ALL
from muster.core.stops.table import OpenStop
from muster.core.types import FALLEN, STOPPED, Pause, RobotId, person_of
from muster.invariants.record import Record
from muster.runtime.site_listing import PlaceRecord

Kind: TypeAlias = Literal['stop', 'fall', 'evacuation', 'silence', 'majority', 'pause']
Onsets: TypeAlias = dict[tuple[str, RobotId], Record]
"""The newest event of each kind and subject."""
NAMED = 6
"""Robots that a headline names. The others are counted."""
_STOP, _RELEASE = 'robot_stopped', 'robot_released'
_ONSETS = {_STOP, _RELEASE, 'robot_unfit', 'robot_paused', 'team_paused', 'evacuation_started'}


class Banner(msgspec.Struct, frozen=True, kw_only=True):
    """One state of the team, in words."""

    kind: Kind
    title: str
    """A few words, for the browser's tab."""
    headline: str
    text: str
    way_back: str
    by: str = ''
    """Who ordered it; empty if nobody did, or that is not known."""
    since: float | None = None
    """[s] team time; None if it is not known."""
    robots: tuple[RobotId, ...] = ()
    """The robots and vehicles concerned, unless it is the whole team."""
    is_committed: bool | None = None
    """Of a stop: the team's ledger has it."""
    unconfirmed: tuple[RobotId, ...] = ()
    """Of a stop: the robots and vehicles that may still move."""


class Reports(Protocol):
    """What a client last heard. Every `Observer` has this."""

    @property
    def team(self) -> TeamView | None: ...

    @property
    def robots(self) -> Mapping[RobotId, RobotView]: ...


def newest_onsets(records: Iterable[Record], known: Onsets | None = None) -> Onsets:
    """Return the few events that `banners_of` needs, out of any number in any order."""
    newest = dict(known or {})
    for one in records:
        key = one.kind, one.subject
        if one.kind in _ONSETS and one.at >= newest.get(key, one).at:
            newest[key] = one
    return newest


def banners_of(
    heard: Reports,
    controls: Controls,
    records: Iterable[Record] = (),
    alerts: Collection[Alert] = (),
    *,
    unled_since: float | None = None,
    silent_since: float | None = None,
    places: Sequence[PlaceRecord] = (),
) -> tuple[Banner, ...]:
    """Return the banners that a client shows, the most urgent first.

    Parameters
    ----------
    records : the events that it has heard.
    unled_since, silent_since : [s] team time at which the leader, or any robot, was last heard, if
        that is too long ago.
    """
    onsets, missing = newest_onsets(records), missing_voters(alerts)
    return (
        *_stop(heard, controls, onsets, missing),
        *_fall(heard, controls, onsets, places),
        *_evacuation(controls, onsets),
        *_contact(heard, controls, alerts, unled_since, silent_since),
        *_pause(heard.team, controls, onsets, missing),
    )


def _stop(
    heard: Reports, controls: Controls, onsets: Onsets, missing: list[RobotId]
) -> Iterator[Banner]:
    reasons = _unfit_reasons(heard)
    stopped = {name for name, why in reasons.items() if _is_stopped(name, why, onsets)}
    vehicles = {one.name: one for one in controls.vehicles if one.is_commanded}
    # Only a leader lists the members. Without one, the robots say whom they miss.
    members = sorted({*reasons, *vehicles, *(missing if heard.team is None else ())})
    told = [onsets[_STOP, name] for name in sorted(stopped) if (_STOP, name) in onsets]
    ids = {one.data.get('request_id', '') for one in told}
    uncommitted = ids - {one.request_id for one in controls.stops}
    stops = [*controls.stops, *(OpenStop(x, (), True) for x in uncommitted if x.endswith(FOR_ALL))]
    held = [(stop, _held_by(stop, members, onsets)) for stop in stops]
    wanted = stopped.union(*(names for _, names in held))
    if not wanted:
        return
    stopped |= {name for name, one in vehicles.items() if one.is_stopped}
    unconfirmed = sorted(wanted - stopped)
    is_committed = all(any(stop.holds(name) for stop in controls.stops) for name in wanted)
    is_for_all = heard.team is not None or any(one.is_for_all for one in stops)
    whom = 'all robots' if is_for_all and wanted >= {*members} else _named(wanted)
    ids |= {stop.request_id for stop, names in held if names}
    yield Banner(
        kind='stop',
        title='STOP NOT CONFIRMED' if unconfirmed else 'STOPPED',
        headline=f'Emergency stop of {whom}.',
        text=_stop_text(unconfirmed, is_committed, knows_members=heard.team is not None),
        way_back='See that nobody is near the robots, then let them go on.',
        by=', '.join(sorted({person_of(one) for one in ids if '/' in one})),
        since=min((one.at for one in told), default=None),
        robots=tuple(sorted(wanted)),
        is_committed=is_committed,
        unconfirmed=tuple(unconfirmed),
    )


def _unfit_reasons(heard: Reports) -> dict[RobotId, str]:
    """Of every robot with a body: by its own report, or else by its leader's."""
    rows = {one.robot: one for one in heard.team.robots if one.robot} if heard.team else {}
    reports = {name: heard.robots.get(name) or rows[name] for name in rows or heard.robots}
    return {name: one.unfit_reason for name, one in reports.items() if not one.is_witness}


def _is_stopped(robot: RobotId, unfit_reason: str, onsets: Onsets) -> bool:
    """A robot reports one reason only, so a fault can hide its stop."""
    is_told = _time_of(onsets, _STOP, robot) > _time_of(onsets, _RELEASE, robot)
    return unfit_reason == STOPPED or (bool(unfit_reason) and is_told)


def _held_by(stop: OpenStop, members: Iterable[RobotId], onsets: Onsets) -> set[RobotId]:
    """Without a leader, the ledger still lists robots that have been released."""
    stops = (one for (kind, _), one in onsets.items() if kind == _STOP)
    times = (one.at for one in stops if one.data.get('request_id') == stop.request_id)
    began = min(times, default=math.inf)
    return {one for one in members if stop.holds(one) and _time_of(onsets, _RELEASE, one) <= began}


def _stop_text(unconfirmed: list[RobotId], is_committed: bool, knows_members: bool) -> str:
    commit = (
        'The stop is committed.'
        if is_committed
        else 'The stop is not committed: an absent robot may work until a teammate tells it.'
    )
    if not unconfirmed:
        others = '' if knows_members else ' that is heard; others may still move'
        return f'Confirmed by each robot{others}. {commit}'
    names = ', '.join(unconfirmed)
    return f"NOT CONFIRMED by {names}, which may still move: use the robot's own stop. {commit}"


def _fall(
    heard: Reports, controls: Controls, onsets: Onsets, places: Sequence[PlaceRecord]
) -> Iterator[Banner]:
    reasons = _unfit_reasons(heard)
    falls = {
        name: one.at
        for (kind, name), one in onsets.items()
        if kind == 'robot_unfit' and _tells_of_fall(one.detail)
    }
    # A stopped robot reports the stop, and not its fall.
    known = falls if controls.fallen is None else controls.fallen
    told = {x for x, why in reasons.items() if _tells_of_fall(why) or (why and x in known)}
    fallen = sorted(told.union(controls.fallen or ()))
    if not fallen:
        return
    poses = {name: heard.robots[name].pose for name in fallen if name in heard.robots}
    where = [f'{name} lies {place_of(pose, places)}.' for name, pose in poses.items()]
    yield Banner(
        kind='fall',
        title=f'FALLEN: {_named(fallen)}',
        headline=f'{_named(fallen)} {"has" if len(fallen) == 1 else "have"} fallen.',
        text=' '.join(where[:NAMED]),
        way_back='Go there and keep people away. Then help it up, or have it get up.',
        since=min((falls[name] for name in fallen if name in falls), default=None),
        robots=tuple(fallen),
    )


def _tells_of_fall(unfit_reason: str) -> bool:
    return unfit_reason in (FALLEN, f'it has {FALLEN}')


def _evacuation(controls: Controls, onsets: Onsets) -> Iterator[Banner]:
    if controls.is_evacuating:
        by, since = _origin(onsets, 'evacuation_started', [''])
        yield Banner(
            kind='evacuation',
            title='EVACUATION',
            headline='The site is being evacuated.',
            text='Robots go to the marked places.',
            way_back='When the site is safe, end the evacuation.',
            by=by,
            since=since,
        )


def _contact(
    heard: Reports,
    controls: Controls,
    alerts: Collection[Alert],
    unled_since: float | None,
    silent_since: float | None,
) -> Iterator[Banner]:
    team = heard.team
    if controls.is_shut_down and not controls.is_evacuating:
        return
    if silent_since is not None:
        yield Banner(
            kind='silence',
            title='NO CONTACT',
            headline='The team is silent.',
            text='This is the last that was heard of it. A stop from here may not reach it.',
            way_back="Check that the robots are on, and the network of this page's server.",
            since=silent_since if team is not None else None,
        )
    elif unled_since is not None or (not team.has_quorum if team else heard.robots):
        # A client learns the team's time from a leader.
        told = (one.since for one in alerts if one.code == NO_LEADER)
        missing = missing_voters(alerts)
        if not missing and team is not None:
            missing = [one.robot for one in team.robots if one.robot and not one.is_alive]
        yield Banner(
            kind='majority',
            title='NO MAJORITY',
            headline='No leader with a majority is heard.',
            text='Robots end what they may, and hold. A stop still works.',
            way_back=f'Switch on or reconnect {_named(missing) or "the missing robots"}.',
            since=unled_since if team is not None else min(told, default=None),
            robots=tuple(missing),
        )


def _pause(
    team: TeamView | None, controls: Controls, onsets: Onsets, missing: list[RobotId]
) -> Iterator[Banner]:
    if controls.is_evacuating:
        return
    if controls.is_shut_down:
        title, headline = 'Shut down', 'The team is shut down.'
        text = 'Switch each robot off once it has finished its task.'
        way_back = 'Work resumes when the robots are switched on again.'
        way_back += f' Switch on or reconnect {_named(missing)}.' if missing else ''
    elif team is not None and team.pause:
        title, headline, way_back = 'Paused', 'The team is paused.', 'Resume it to go on.'
        is_holding = team.pause is Pause.HOLDING
        text = 'Robots stand still.' if is_holding else 'Robots begin nothing new.'
    else:
        yield from _paused_robots(controls.paused, onsets)
        return
    by, since = _origin(onsets, 'team_paused', [''])
    yield Banner(
        kind='pause',
        title=title,
        headline=headline,
        text=text,
        way_back=way_back,
        by=by,
        since=since,
    )


def _paused_robots(paused: tuple[RobotId, ...], onsets: Onsets) -> Iterator[Banner]:
    if paused:
        by, since = _origin(onsets, 'robot_paused', paused)
        yield Banner(
            kind='pause',
            title=f'Paused: {_named(paused)}',
            headline=f'{_named(paused)} {"is" if len(paused) == 1 else "are"} paused.',
            text='A paused robot stands, and keeps its tasks.',
            way_back='Select the robot to resume it.',
            by=by,
            since=since,
            robots=paused,
        )


def _origin(onsets: Onsets, kind: str, subjects: Iterable[RobotId]) -> tuple[str, float | None]:
    """Who ordered something, and when."""
    told = [onsets[kind, one] for one in subjects if (kind, one) in onsets]
    people = {str(one.data['by']).rpartition('/')[2] for one in told if one.data.get('by')}
    return ', '.join(sorted(people)), min((one.at for one in told), default=None)


def _time_of(onsets: Onsets, kind: str, robot: RobotId) -> float:
    return onsets[kind, robot].at if (kind, robot) in onsets else -math.inf


def _named(robots: Collection[RobotId]) -> str:
    names = sorted(robots)
    more = f' and {len(names) - NAMED} more' if len(names) > NAMED else ''
    return ', '.join(names[:NAMED]) + more
