# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The states of a team that nobody may miss, each with who, since when, and the way back.

Whether a state holds is read from what robots and leaders report again and again. Events add who
and when, so a client that has missed one still shows the banner.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Literal, TypeAlias

import msgspec

from muster.client.freshness import CURRENT_S
from muster.client.incidents import place_of
from muster.client.team_state import RELEASE, STOP, TeamState, is_later
from muster.client.transport import Alert, missing_voters
from muster.core.alerts import NO_LEADER
from muster.core.stops.requests import FOR_ALL
from muster.core.stops.table import OpenStop
from muster.core.types import FALLEN, STOPPED, Pause, RobotId, person_of
from muster.runtime.site_listing import PlaceRecord

Kind: TypeAlias = Literal['stop', 'fall', 'evacuation', 'silence', 'majority', 'pause']
NAMED = 6
"""Robots that a headline names. The others are counted."""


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
    """Of a stop: the robots and vehicles of which no current report shows it."""
    as_of: float | None = None
    """[s] team time at which it was last known, if it may have changed since."""


def banners_of(
    state: TeamState, places: Sequence[PlaceRecord] = (), alerts: Collection[Alert] | None = None
) -> tuple[Banner, ...]:
    """Return the banners that a client shows, the most urgent first. `alerts` replace the
    state's."""
    alerts = state.active_alerts() if alerts is None else alerts
    missing = missing_voters(alerts)
    return (
        *_stop(state, missing, places),
        *_fall(state, places),
        *_evacuation(state),
        *_contact(state, alerts),
        *_pause(state, missing),
    )


def _stop(
    state: TeamState, missing: list[RobotId], places: Sequence[PlaceRecord]
) -> Iterator[Banner]:
    controls, reasons = state.controls, _unfit_reasons(state)
    reported = {x for x, why in reasons.items() if why == STOPPED or state.reports_stop(x)}
    vehicles = {one.name: one for one in controls.vehicles if one.is_commanded}
    # Only a leader lists the members. Without one, the robots say whom they miss.
    members = {*reasons, *vehicles, *(missing if state.team is None else ())}
    heard = {name for name, one in state.current_members.items() if one.is_alive}
    heard |= {name for name, one in vehicles.items() if one.is_heard and state.ledger.is_current}
    heard |= state.current_robots.keys()
    if controls.on_floor is not None:  # A body that was carried away needs no stop.
        members &= {*controls.on_floor, *heard}
    reported &= members
    told = [state.onsets[STOP, name] for name in sorted(reported) if (STOP, name) in state.onsets]
    ids = {one.data.get('request_id', '') for one in told if one.subject in heard}
    uncommitted = ids - {one.request_id for one in controls.stops}
    stops = [*controls.stops, *(OpenStop(x, (), True) for x in uncommitted if x.endswith(FOR_ALL))]
    held = [(stop, _held_by(stop, members, state)) for stop in stops]
    # The ledger is newer than the last report of a silent robot.
    wanted = (reported & heard if state.ledger.is_current else reported).union(
        *(names for _, names in held)
    )
    if not wanted:
        return
    reported |= {name for name, one in vehicles.items() if one.is_stopped}
    unconfirmed = wanted - (reported & heard)
    is_committed = all(any(stop.holds(name) for stop in controls.stops) for name in wanted)
    is_for_all = state.team is not None or any(one.is_for_all for one in stops)
    whom = 'all robots' if is_for_all and wanted >= members else _named(wanted)
    ids |= {stop.request_id for stop, names in held if names}
    texts = [
        *_unconfirmed_texts(state, unconfirmed, heard, reported, places),
        _commit_text(is_committed, state.ledger.is_current),
    ]
    way_back = 'See that nobody is near the robots, then let them go on.'
    if (unconfirmed - heard) and state.is_led:
        way_back += ' Carry away a robot that is off, and clear its floor.'
    yield Banner(
        kind='stop',
        title='STOP NOT CONFIRMED' if unconfirmed else 'STOPPED',
        headline=f'Emergency stop of {whom}.',
        text=' '.join(texts),
        way_back=way_back,
        by=', '.join(sorted({person_of(one) for one in ids if '/' in one})),
        since=min((one.at for one in told), default=None),
        robots=tuple(sorted(wanted)),
        is_committed=is_committed,
        unconfirmed=tuple(sorted(unconfirmed)),
        as_of=None if wanted & heard else _as_of(state),
    )


def _unfit_reasons(state: TeamState) -> dict[RobotId, str]:
    """Of every robot with a body: by its own report, unless only its leader's is current."""
    rows = {one.robot: one for one in state.team.robots if one.robot} if state.team else {}
    newer = {k: x for k, x in state.current_members.items() if x.is_alive and not state.hears(k)}
    reports = {x: newer.get(x) or state.robots.get(x) or rows[x] for x in rows or state.robots}
    return {name: one.unfit_reason for name, one in reports.items() if not one.is_witness}


def _held_by(stop: OpenStop, members: Iterable[RobotId], state: TeamState) -> set[RobotId]:
    """Without a leader, the ledger still lists robots that have been released."""
    stops = (one for (kind, _), one in state.onsets.items() if kind == STOP)
    told = [one for one in stops if one.data.get('request_id') == stop.request_id]
    releases = (one for (kind, _), one in state.onsets.items() if kind == RELEASE)
    released = {one.subject for one in releases if any(is_later(one, x) for x in told)}
    return {one for one in members if stop.holds(one) and one not in released}


def _unconfirmed_texts(
    state: TeamState,
    unconfirmed: set[RobotId],
    heard: set[RobotId],
    reported: set[RobotId],
    places: Sequence[PlaceRecord],
) -> Iterator[str]:
    if not unconfirmed:
        others = '' if state.team is not None else ' that is heard; others may still move'
        yield f'Confirmed by each robot{others}.'
    if names := unconfirmed & heard:
        yield f"NOT CONFIRMED by {_named(names)}, which may still move: use the robot's own stop."
    if names := (unconfirmed - heard) & reported:
        yield f'Not heard now: {_named(names)}, last reported as stopped.'
    if names := unconfirmed - heard - reported:
        poses = [state.robots[x].pose for x in sorted(names) if x in state.robots]
        where = f', last {place_of(poses[0], places)}' if len(poses) == len(names) == 1 else ''
        yield (
            f"NOT CONFIRMED by {_named(names)}: not heard{where}. Go there, and use the robot's "
            'own stop if it moves.'
        )


def _commit_text(is_committed: bool, is_current: bool) -> str:
    if is_committed:
        return 'The stop is committed: an absent robot stops before it may work again.'
    state = 'is not committed' if is_current else 'is not known to be committed'
    return f'The stop {state}: an absent robot may work until a teammate tells it.'


def _fall(state: TeamState, places: Sequence[PlaceRecord]) -> Iterator[Banner]:
    reasons, recorded = _unfit_reasons(state), state.controls.fallen
    falls = {
        name: one.at
        for (kind, name), one in state.onsets.items()
        if kind == 'robot_unfit' and one.detail == FALLEN
    }
    # A stopped robot reports the stop, and not its fall.
    known = falls if recorded is None else recorded
    told = {x for x, why in reasons.items() if why == FALLEN or (why and x in known)}
    if recorded is not None and state.ledger.is_current:
        fallen = sorted({*filter(state.hears, told), *recorded})
    else:
        is_up = {name for name, view in state.current_robots.items() if view.is_fit}
        fallen = sorted(told.union(recorded or ()) - is_up)
    if not fallen:
        return
    poses = {name: state.robots[name].pose for name in fallen if name in state.robots}
    where = [f'{name} lies {place_of(pose, places)}.' for name, pose in poses.items()]
    yield Banner(
        kind='fall',
        title=f'FALLEN: {_named(fallen)}',
        headline=f'{_named(fallen)} {"has" if len(fallen) == 1 else "have"} fallen.',
        text=' '.join(where[:NAMED]),
        way_back='Go there and keep people away. Then help it up, or have it get up.',
        since=min((falls[name] for name in fallen if name in falls), default=None),
        robots=tuple(fallen),
        as_of=None if all(map(state.hears, fallen)) else _as_of(state),
    )


def _evacuation(state: TeamState) -> Iterator[Banner]:
    if state.controls.is_evacuating:
        by, since = _origin(state, 'evacuation_started', [''])
        unled = 'A robot that hears no leader stays where it is.'
        yield Banner(
            kind='evacuation',
            title='EVACUATION',
            headline='The site is being evacuated.',
            text='Robots that can move go to the marked places.' if state.is_led else unled,
            way_back='When the site is safe, end the evacuation.',
            by=by,
            since=since,
            as_of=_as_of(state),
        )


def _contact(state: TeamState, alerts: Collection[Alert]) -> Iterator[Banner]:
    team, controls, sight = state.team, state.controls, state.sight
    if controls.is_shut_down and not controls.is_evacuating:
        return
    told = [one.since for one in alerts if one.code == NO_LEADER]
    # A new connection needs a moment to hear the leader.
    began_at = min(state.opened_at, state.team_heard_at) if team else state.opened_at
    is_settled = bool(told) or state.clock() - began_at > CURRENT_S
    if sight == 'silent':
        silent_s = state.clock() - state.last_heard_at
        yield Banner(
            kind='silence',
            title='NO CONTACT',
            headline='The team is silent.',
            text='This is the last that was heard of it. A stop from here may not reach it.',
            way_back="Check that the robots are on, and the network of this page's server.",
            since=round(state.now - silent_s, 1) if team is not None else None,
        )
    elif sight == 'leaderless' and is_settled:
        missing = missing_voters(alerts)
        if not missing and team is not None:
            missing = [
                one.robot for one in team.robots if one.robot and not state.hears(one.robot)
            ]
        known = 'are as last heard' if team is not None else 'are not known'
        yield Banner(
            kind='majority',
            title='NO MAJORITY',
            headline='No leader with a majority is heard.',
            text=(
                f'Tasks, pauses and evacuations {known}. Robots without a leader end what they '
                'may, hold, and do not evacuate. A stop still works.'
            ),
            way_back=f'Switch on or reconnect {_named(missing) or "the missing robots"}.',
            since=round(state.team_stamp, 1) if team is not None else min(told, default=None),
            robots=tuple(missing),
        )


def _pause(state: TeamState, missing: list[RobotId]) -> Iterator[Banner]:
    team, controls = state.team, state.controls
    paused: tuple[RobotId, ...] = ()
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
    elif paused := controls.paused:
        title = f'Paused: {_named(paused)}'
        headline = f'{_named(paused)} {"is" if len(paused) == 1 else "are"} paused.'
        text = 'A paused robot stands, and keeps its tasks.'
        way_back = 'Select the robot to resume it.'
    else:
        return
    by, since = _origin(state, 'robot_paused' if paused else 'team_paused', paused or [''])
    yield Banner(
        kind='pause',
        title=title,
        headline=headline,
        text=text,
        way_back=way_back,
        by=by,
        since=since,
        robots=paused,
        as_of=_as_of(state),
    )


def _as_of(state: TeamState) -> float | None:
    """When the leader was last heard, if it is not now."""
    return round(state.team_stamp, 1) if state.leader.state == 'stale' else None


def _origin(state: TeamState, kind: str, subjects: Iterable[RobotId]) -> tuple[str, float | None]:
    """Who ordered something, and when."""
    told = [state.onsets[kind, one] for one in subjects if (kind, one) in state.onsets]
    people = {str(one.data['by']).rpartition('/')[2] for one in told if one.data.get('by')}
    return ', '.join(sorted(people)), min((one.at for one in told), default=None)


def _named(robots: Collection[RobotId]) -> str:
    names = sorted(robots)
    more = f' and {len(names) - NAMED} more' if len(names) > NAMED else ''
    return ', '.join(names[:NAMED]) + more
