# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the active alerts and the team's state into incidents, one for each cause.

The rules are in `muster.core.catalogue.incidents`. Every alert is in exactly one incident.
"""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Protocol, runtime_checkable

import msgspec

from muster.client.team_state import RELEASE, STOP, TeamState, is_later
from muster.client.transport import Alert, Transport, missing_voters
from muster.core.alerts import (
    MOST_NAMED,
    NEEDS_HELP,
    NO_LEADER,
    OF_THE_LEADER,
    TEAM,
    Cause,
    Episode,
    alert_id,
    cause_of_request,
)
from muster.core.catalogue.alerts import MEMBER_ALERTS, TEAM_ALERTS
from muster.core.catalogue.incidents import (
    ALTERNATIVES,
    AT_ONCE,
    BREAKS_BODY,
    INHIBITIONS,
    KINDS,
    PARTLY_STOPPED,
    PRIORITIES,
    SILENT_AFTER_FALL,
    STANDS,
    UP_AFTER_FALL,
    IncidentKind,
    Priority,
)
from muster.core.progress.alerts import BARRIER_KINDS
from muster.core.remedies import Remedy, remedy_for
from muster.core.stops.requests import FOR_ALL
from muster.core.types import FALLEN, WITNESS, HelpRequest, Pose2D, RobotId, separation
from muster.core.waits import LANE_MARK, Wait, WaitKind
from muster.runtime.brake import STOPPED
from muster.runtime.site_listing import PlaceRecord

AT_PLACE_M = 2.0
"""[m] within which something is said to be at a place."""
SAME_PLACE_M = 4.0
"""[m] within which a robot is held up by an obstacle."""
_UNLABELLED = 'waypoint'
_STATED = {
    **{one: one for one in (FALLEN, 'silent', 'stopped', 'unfit', 'paused')},
    **dict.fromkeys(('waiting', 'stalled'), 'robot_stuck'),
    'has_left': 'left_team',
}
"""The cause of an incident, by the condition that an alert ascribes to a robot."""
_NOT_REPORTED = ('robot_stuck', 'left_team')
"""No report of a robot or its leader contradicts these."""
_SAYS_SILENT = ('', 'silent', 'off_the_floor')
_OPERATIONS = {
    FALLEN: 'get_up',
    'stopped': 'release_estop',
    'paused': 'resume_robot',
    NEEDS_HELP: 'help_take',
    'team_paused': 'resume',
    'evacuating': 'end_evacuation',
}


class Incident(msgspec.Struct, frozen=True, kw_only=True):
    """One cause that needs a person, with the alerts that follow from it."""

    id: str
    """Made of the cause and the subject, so it is the same for every client."""
    cause: str
    """The code of an alert, or a state such as `fallen`, `silent` or `stopped`."""
    subject: str
    subject_kind: str
    priority: Priority
    title: str
    detail: str = ''
    """What is known, in the words of its first alert or of its robot."""
    place: str = ''
    """By a place that the map labels, such as "3 m from pharmacy"; empty if it has none."""
    where: Pose2D | None = None
    next_step: str
    remedies: tuple[Remedy, ...] = ()
    """The request for that step. There are several only if the step is a decision."""
    alerts: tuple[Alert, ...] = ()
    since: float = 0.0
    """[s] team time; 0 while that is not known."""
    view_of: RobotId = ''
    """The cut-off robot that alone reports it; empty if the team confirms it."""
    returns: int = 0
    """How often it has come back soon after it had ended."""
    is_acknowledged: bool = False
    """It has alerts, and all of them are acknowledged."""
    is_stale: bool = False
    """It may have ended: those who told of it are no longer heard, or newer reports lack it."""


@dataclass(frozen=True, eq=False)
class _Sign:
    """An alert, or a state that may explain alerts."""

    cause: str
    subject: str
    subject_kind: str = 'robot'
    alert: Alert | None = None
    detail: str = ''
    is_doubted: bool = False
    is_ending: bool = False
    """Only an alert still tells of this state, and newer reports do not."""
    known_from: Alert | None = None
    held: frozenset[RobotId] = frozenset()
    """The robots that a stop of all holds, unless that is all of them."""
    request: Cause | None = None
    """The request for help that alone makes this state."""


class Incidents(msgspec.Struct, frozen=True):
    """The causes that need a person, most urgent first."""

    incidents: tuple[Incident, ...]


@runtime_checkable
class IncidentSource(Protocol):
    """A transport that has incidents also while nobody leads."""

    async def incidents(self) -> tuple[Incident, ...]: ...


async def read_incidents(transport: Transport) -> tuple[Incident, ...]:
    """Return the incidents. For a transport that has none, they are made from its status."""
    if isinstance(transport, IncidentSource):
        return await transport.incidents()
    return await incidents_by_status(transport)


async def incidents_by_status(transport: Transport) -> tuple[Incident, ...]:
    """Return the incidents without their returns, which a status does not have."""
    status, state = await transport.status(), TeamState(lambda: 0.0)
    state.hear_status(status)
    return incidents_of(state, await transport.places(), status.alerts)


def incidents_of(
    state: TeamState, places: Sequence[PlaceRecord] = (), alerts: Sequence[Alert] | None = None
) -> tuple[Incident, ...]:
    """Return the incidents, by priority and then oldest first. `alerts` replace the state's."""
    alerts = state.active_alerts() if alerts is None else alerts
    signs = [_Sign(x.code, x.subject or x.robot, x.subject_kind, x, x.text) for x in alerts]
    signs += (*_states(alerts, state), *filter(None, map(_barrier_of, alerts)))
    by_cause: dict[str, list[_Sign]] = {}
    for sign in signs:
        by_cause.setdefault(sign.cause, []).append(sign)
    sources = {sign: _source_of(sign, by_cause, state) for sign in signs}
    groups: dict[str, list[_Sign]] = {}
    for sign in signs:
        chain = [sign]
        while (source := sources[chain[-1]]) is not None and source not in chain:
            chain.append(source)
        # Of robots that wait for each other, the one with the oldest alert stands for all.
        root = chain[-1] if source is None else min(chain[chain.index(source) :], key=signs.index)
        group = groups.setdefault(alert_id(root.cause, _subject_of(root)), [root])
        group += [sign] * (sign is not group[0])
    found = (
        _incident(key, group, state, places)
        for key, group in groups.items()
        if any(map(_makes_incident, group))
    )
    return tuple(sorted(found, key=lambda x: (PRIORITIES.index(x.priority), x.since, x.id)))


def _makes_incident(sign: _Sign) -> bool:
    return bool(sign.alert) or (sign.cause in (*AT_ONCE, NO_LEADER) and not sign.is_doubted)


def _silent(alerts: Iterable[Alert], state: TeamState) -> set[RobotId]:
    """Find the robots that the team does not hear. A squad without a leader cannot report a loss,
    but its robots say whom they miss."""
    members = state.team.robots if state.team else ()
    silent = {one.robot for one in members if one.robot and not one.is_alive}
    silent -= set() if state.is_led else state.current_robots.keys()
    for alert in (one for one in alerts if one.code == NO_LEADER and state.is_led):
        unheard = [x for x in missing_voters([alert]) if not state.hears(x)]
        silent.update(unheard or [alert.robot])
    return silent


def _states(alerts: Sequence[Alert], state: TeamState) -> Iterator[_Sign]:
    controls, members = state.controls, state.team.robots if state.team else ()
    reasons = {x.robot: x.unfit_reason for x in members if x.robot and x.is_alive}
    reasons |= {name: x.unfit_reason for name, x in state.current_robots.items()}
    reasons = {name: x for name, x in reasons.items() if x != WITNESS}
    found = {('silent', name): '' for name in _silent(alerts, state)}
    # A robot that is silent, stopped or has another fault does not tell of its fall.
    found |= {(FALLEN, name): '' for name in controls.fallen or ()}
    for name, reason in ((name, x) for name, x in reasons.items() if x):
        is_known = (FALLEN, name) in found or alert_id(FALLEN, name) in controls.episodes
        if reason == FALLEN or is_known:
            found[FALLEN, name] = ''
        else:
            found['stopped' if reason == STOPPED else 'unfit', name] = reason
    found |= {('stopped', one.name): '' for one in controls.vehicles if one.is_stopped}
    found |= {('paused', name): '' for name in controls.paused}
    stated = set(_stated(alerts))
    answered = (x for x in state.last_requests.values() if (NEEDS_HELP, x.robot) in stated)
    # A moment of silence raises no alert, so nothing would take the place of the request.
    hiding = {key for key in found if key[0] != 'silent' or key in stated}
    ended, asked = (_requests(some, hiding) for some in (answered, controls.help))
    requests = ended | asked
    found |= {key: one.text for key, one in asked.items()}
    ending = (stated | ended.keys()) - found.keys()
    yield from _stop_of_all(found.keys(), ending, reasons.keys(), state)
    ending |= set(_outlasted_faults(alerts, ending, state))
    found |= dict.fromkeys(ending, '')
    vehicles = {one.name for one in controls.vehicles}
    for (cause, name), detail in sorted(found.items()):
        is_ending = (cause, name) in ending and cause not in _NOT_REPORTED and name in reasons
        kind = 'vehicle' if name in vehicles else 'robot'
        request = requests.get((cause, name))
        yield _Sign(cause, name, kind, detail=detail, is_ending=is_ending, request=request)
    of_team = {
        'evacuating': controls.is_evacuating,
        'team_paused': bool(state.team and state.team.pause),
    }
    operations = {x.operation for one in alerts for x in one.remedies}
    for cause, holds in of_team.items():
        if holds or _OPERATIONS[cause] in operations:
            yield _Sign(cause, TEAM.name, TEAM.kind, is_ending=not holds)
    # The alert ends with the robot that has raised it, but only a leader ends its cause.
    if state.has_lost_leader and all(one.code != NO_LEADER for one in alerts):
        yield _Sign(NO_LEADER, TEAM.name, TEAM.kind)


def _requests(
    requests: Iterable[HelpRequest], states: Collection[tuple[str, RobotId]]
) -> dict[tuple[str, RobotId], Cause]:
    """Return requests for help by the state that each makes. One about a fall goes on as that
    fall, unless its robot still lies or has other trouble that hides whether it does."""
    hidden = {robot for state, robot in states if state in (FALLEN, 'silent', 'unfit')}
    causes = {one.robot: cause_of_request(one) for one in requests}
    return {(NEEDS_HELP if x in hidden else one.code, x): one for x, one in causes.items()}


def _outlasted_faults(
    alerts: Iterable[Alert], ending: Collection[tuple[str, RobotId]], state: TeamState
) -> Iterator[tuple[str, RobotId]]:
    """Yield the faults that have ended while the leader still calls their robots unfit. A robot
    ends its own alert first, and what is left of the incident is no new one."""
    for one in (x for x in alerts if x.condition == 'unfit' and ('unfit', x.subject) in ending):
        ends = state.alert_ends.get(one.subject, {})
        yield from ((x, one.subject) for x in BREAKS_BODY if ends.get(x, -math.inf) > one.since)


def _stop_of_all(
    found: Collection[tuple[str, RobotId]],
    ending: Collection[tuple[str, RobotId]],
    heard: Collection[RobotId],
    state: TeamState,
) -> Iterator[_Sign]:
    """Yield one sign for as long as a stop of all holds anybody, or an alert outlasts it."""
    stopped, stops = {x for cause, x in found if cause == 'stopped'}, state.controls.stops
    freed = {x for cause, x in ending if cause == 'stopped' and _was_stopped_with_all(x, state)}
    held = {x for x in stopped if {one.is_by_name for one in stops if one.holds(x)} == {False}}
    unheard = ', '.join(sorted(name for cause, name in found if cause == 'silent'))
    detail = f'nothing is heard of {unheard}, which may still move' * bool(unheard)
    sign = _Sign('team_stopped', TEAM.name, TEAM.kind, detail=detail)
    is_whole = len(heard) > 1 and stopped.issuperset(heard)
    if is_whole and not (unheard and held):
        yield replace(sign, is_doubted=bool(unheard))
    elif held or freed:
        yield replace(sign, is_ending=not held, is_doubted=not held, held=frozenset(held | freed))


def _was_stopped_with_all(robot: RobotId, state: TeamState) -> bool:
    """Return whether a robot's last stop was one of all. If it has stayed stopped through a
    release of all, it was also stopped by name."""
    of_all = {
        key: one
        for key, one in state.onsets.items()
        if one.data.get('request_id', '').endswith(FOR_ALL)
    }
    if (stop := of_all.get((STOP, robot))) is None:
        return False
    freed = [x.subject for x in of_all.values() if x.kind == RELEASE and is_later(x, stop)]
    return not freed or robot in freed


def _stated(alerts: Iterable[Alert]) -> Iterator[tuple[str, RobotId]]:
    """Yield the states that alerts ascribe to robots. An alert outlasts its state by a moment, and
    a stuck robot's changes its code when others begin to wait. Neither is a new incident."""
    for one in (x for x in alerts if x.code in STANDS):
        cause = _STATED.get(one.condition) if one.subject_kind == 'robot' else None
        if one.subject_kind == 'vehicle' and one.condition in ('silent', 'unfit'):
            yield 'vehicle_unfit', one.subject
        elif cause == 'robot_stuck' and one.wait and one.wait.kind is WaitKind.HELP:
            yield NEEDS_HELP, one.subject
        elif cause and cause != one.code and not _barrier_of(one):
            yield cause, one.subject


def _barrier_of(alert: Alert) -> _Sign | None:
    """Return the door, lift or obstacle at which a robot is stuck. The leader reports it only when
    it has found no other route, which is some seconds later."""
    if alert.condition != 'waiting' or not alert.wait or alert.wait.kind not in BARRIER_KINDS:
        return None
    name, kind = next(iter(alert.involved), alert.wait.blocked_by), BARRIER_KINDS[alert.wait.kind]
    return _Sign('floor_blocked', name, kind, None, alert.text, known_from=alert) if name else None


def _source_of(
    target: _Sign, by_cause: Mapping[str, Sequence[_Sign]], state: TeamState
) -> _Sign | None:
    """Find what inhibits an alert or a state."""
    for rule in (one for one in INHIBITIONS if target.cause in one.targets):
        for source in (x for cause in rule.sources for x in by_cause.get(cause, ())):
            # While the team has a leader, `no_leader` is the view of one robot.
            is_view = source.cause == NO_LEADER and state.is_led
            # Otherwise it is a cause of its own, beside that of each robot that was lost before.
            is_view |= (source.cause, target.cause) == ('silent', NO_LEADER) and not state.is_led
            if source is not target and not is_view and _equal(rule.equal, source, target, state):
                return source
    return None


def _equal(label: str, source: _Sign, target: _Sign, state: TeamState) -> bool:
    own = state.robots.get(target.subject)
    wait = _wait_of(target, state)
    match label:
        case 'subject':
            return (source.subject, _is_body(source)) == (target.subject, _is_body(target))
        case 'raiser':
            return target.alert is not None and target.alert.robot == source.subject
        case 'remedy' if target.alert is not None:
            return any(x.arguments.get('robot') == source.subject for x in target.alert.remedies)
        case 'involved' if target.alert is not None:
            return source.subject in target.alert.involved
        case 'awaited' if wait is not None:
            return source.subject in wait.blocked_by.replace(LANE_MARK, ' to ').split(', ')
        case 'place' if own and source.alert and (not wait or wait.kind is WaitKind.OBSTACLE):
            at = source.alert.where
            return at is not None and separation(at, own.pose) < SAME_PLACE_M
        case 'person' if own and wait and wait.kind is WaitKind.PERSON:
            other, awaited = state.robots.get(source.subject), _wait_of(source, state)
            if other is None or other is own or awaited is None or awaited.kind is not wait.kind:
                return False
            return separation(other.pose, own.pose) < SAME_PLACE_M
        case 'wait' if wait is not None and source.alert is not None:
            return wait.kind is WaitKind.ROBOT and wait == source.alert.wait
        case 'held':
            return not source.held or target.subject in source.held
    return label == 'any'


def _wait_of(sign: _Sign, state: TeamState) -> Wait | None:
    """An alert keeps its wait while the robot already reports another one, or none."""
    own = state.robots.get(sign.subject)
    return (sign.alert and sign.alert.wait) or (own.wait if own else None)


def _is_body(sign: _Sign) -> bool:
    return sign.subject_kind in ('robot', 'vehicle')


def _kind_of(cause: str) -> IncidentKind:
    """A later release, or a user's node, may raise further codes."""
    return KINDS.get(cause) or IncidentKind('{name}: ' + re.sub(r'[\W_]+', ' ', cause))


def _kind_of_sign(sign: _Sign) -> IncidentKind:
    if sign.held:
        return PARTLY_STOPPED
    return UP_AFTER_FALL if sign.request and sign.cause == FALLEN else _kind_of(sign.cause)


def _subject_of(sign: _Sign) -> str:
    return TEAM.name if _kind_of(sign.cause).is_shared else sign.subject


def _incident(
    key: str, group: Sequence[_Sign], state: TeamState, places: Sequence[PlaceRecord]
) -> Incident:
    root, subject = group[0], _subject_of(group[0])
    kind = _kind_of_sign(root)
    alerts = tuple(one.alert for one in group if one.alert)
    ranks = [kind.priority, *(_kind_of_sign(x).priority for x in group if x.cause in AT_ONCE)]
    if not kind.is_meant:
        ranks += ('critical' if x.level > 1 else _kind_of(x.code).priority for x in alerts)
    own = [root.alert] if root.alert else [x for x in alerts if _tells_of(x, root, subject)]
    keys = [key] if root.cause in (FALLEN, NEEDS_HELP) else [one.id for one in own]
    episodes = [state.controls.episodes.get(one, Episode(0.0)) for one in keys]
    returns = max((one.returns for one in episodes), default=0)
    step, remedies = _next_step(root, own)
    if root.cause == FALLEN and any((x.cause, x.subject) == ('silent', subject) for x in group):
        step, remedies = SILENT_AFTER_FALL, (remedy_for('clear_floor', subject),)
    if returns:
        step, remedies = _after_return(step, remedies, returns, state)
    # An alert may still tell of the state in which a robot was before it fell silent.
    since = (x.since for x in alerts if root.cause != 'silent' or x.condition in _SAYS_SILENT)
    starts = [*since, *(one.since for one in episodes)]
    if root.request and root.request.facts and root.request.facts.wait:
        starts.append(root.request.facts.wait.since)
    where = None if kind.is_shared else _where(group, state, places)
    name = 'an obstacle' if root.subject_kind == 'obstacle' else subject
    if held := sorted(root.held):
        name = ', '.join(held) if len(held) <= MOST_NAMED else f'{len(held)} robots'
    others = [x for x in places if x.name != subject or x.kind != _UNLABELLED]
    return Incident(
        id=key,
        cause=root.cause,
        subject=subject,
        subject_kind=TEAM.kind if kind.is_shared else root.subject_kind,
        priority=min(ranks, key=PRIORITIES.index),
        title=_labelled(kind.title.format(name=name), others),
        detail=_labelled(root.detail, others),
        place=place_of(where, places) if where else '',
        where=where,
        next_step=_labelled(step, others),
        remedies=remedies,
        alerts=alerts,
        since=min(filter(None, starts), default=0.0),
        view_of=_view_of(root, alerts, state),
        returns=returns,
        is_stale=_is_stale(root, state),
        is_acknowledged=bool(alerts) and all(one.is_acknowledged for one in alerts),
    )


def _is_stale(root: _Sign, state: TeamState) -> bool:
    if root.is_ending:
        return True
    if root.alert is None or root.alert.code in OF_THE_LEADER:
        return not (state.is_led or (root.alert is None and state.hears(root.subject)))
    return state.sight == 'silent'


def _tells_of(alert: Alert, state: _Sign, subject: str) -> bool:
    """Return whether an alert is about a state's subject, or is what the state is known from."""
    return alert.subject == subject or alert is state.known_from


def _next_step(root: _Sign, own: Sequence[Alert]) -> tuple[str, tuple[Remedy, ...]]:
    remedies = next((one.remedies for one in own if one.remedies), ())
    if root.request is not None:
        return _kind_of_sign(root).step, root.request.remedies
    if root.cause == 'silent' and (gone := [x for x in own if x.condition == 'off_the_floor']):
        return _advice(gone, root.cause), remedies
    if root.cause in _OPERATIONS:
        remedies = (remedy_for(_OPERATIONS[root.cause], root.subject),)
    return _kind_of(root.cause).step or _advice(own, root.cause), remedies


def _after_return(
    step: str, remedies: tuple[Remedy, ...], returns: int, state: TeamState
) -> tuple[str, tuple[Remedy, ...]]:
    """Say that an incident has come back, and offer something else."""
    told = f'It has come back {"once" if returns == 1 else f"{returns} times"}'
    others = ALTERNATIVES.get(remedies[0].operation, {}) if remedies else {}
    if not others:
        return f'{told}, so find out what brings it about. {step}', remedies
    other = others[max(least for least in others if least <= returns)]
    names = dict(remedies[0].arguments)
    for request in (one for one in state.controls.help if one.robot == names.get('robot')):
        names['task_id'] = request.task_id
    if other.argument not in names:
        return f'{told}. {other.step}', ()
    arguments = {str(other.argument): names[other.argument]}
    return f'{told}. {other.step}', (
        Remedy(other.label.format(**names), other.operation, arguments),
    )


def _advice(alerts: Sequence[Alert], cause: str) -> str:
    """Return the advice of an alert, or else that of the catalogue."""
    for code, own in [(one.code, one.advice) for one in alerts] or [(cause, '')]:
        row = TEAM_ALERTS.get(code) or MEMBER_ALERTS.get(code)
        general = re.sub(r'\[(.*?)\]\(.*?\)', r'\1', row.remedy) if row else ''
        if advice := own or general:
            return advice[0].upper() + advice[1:]
    return 'Go there, and remove the cause that it names'


def _view_of(root: _Sign, alerts: Sequence[Alert], state: TeamState) -> RobotId:
    """Name the robot that has raised all these alerts, if the leader does not hear it."""
    if root.cause == FALLEN and root.subject in (state.controls.fallen or ()):
        return ''
    raisers = {'' if one.code in OF_THE_LEADER else one.robot for one in alerts} or {root.subject}
    lost = _silent(alerts, state) if state.is_led else set()
    return min(raisers) if len(raisers) == 1 and raisers <= lost else ''


def _where(
    group: Sequence[_Sign], state: TeamState, places: Sequence[PlaceRecord]
) -> Pose2D | None:
    """Find the position of the cause, or else of the first thing that it holds up."""
    vehicles = {one.name: one.pose for one in state.controls.vehicles}
    for sign in group:
        if sign.alert and sign.alert.where:
            return sign.alert.where
        if _is_body(sign) and (own := state.robots.get(sign.subject)) and not own.is_witness:
            return own.pose
        if sign.subject_kind == TEAM.kind:
            return None
        names = sign.subject.split(' to ')
        named = (Pose2D(x.x, x.y, 0.0, x.level) for x in places if x.name in names)
        if at := vehicles.get(sign.subject) or next(named, None):
            return at
    return None


def place_of(at: Pose2D, places: Sequence[PlaceRecord]) -> str:
    """Say where a pose is, by the nearest place of its level that the map labels."""
    levels = {one.level for one in places}
    level = at.level or (places[0].level if places else '')
    on_level = f' on {level}' if len(levels) > 1 else ''
    labelled = [x for x in places if x.kind != _UNLABELLED and (x.level == level or not on_level)]
    if not labelled:
        return f'at ({at.x:.0f}, {at.y:.0f}){on_level}'
    metres, name = min((math.hypot(x.x - at.x, x.y - at.y), x.name) for x in labelled)
    return (f'at {name}' if metres < AT_PLACE_M else f'{metres:.0f} m from {name}') + on_level


def _labelled(text: str, places: Sequence[PlaceRecord]) -> str:
    """Replace the names that the map does not label, except in commands."""
    words = set(re.findall(r'[\w-]+', text))
    unlabelled = {x.name: x for x in places if x.kind == _UNLABELLED and x.name in words}

    def label(found: re.Match[str]) -> str:
        one = unlabelled.get(found['word'])
        if one is None or (one.name.isalpha() and found['near'] != 'near '):  # It may be a word.
            return found[0]
        place = place_of(Pose2D(one.x, one.y, 0.0, one.level), places)
        return place if found['near'] else f'the point {place}'

    return re.sub(r'`[^`]*`|(?P<near>\b(?:near|at) )?(?P<word>[\w-]+)', label, text)
