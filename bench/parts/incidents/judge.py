# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a shift, and compares its incidents and banners with the simulation's truth.

It uses neither the table of inhibitions nor the texts of incidents. An incident stands for the
first true cause on the chain of true blockers that begins at its subject.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass, field

from muster.client.incidents import Incident, incidents_of
from muster.core.stops.table import NO_STOPS
from muster.core.types import Pose2D, separation
from muster.dashboard.banners import banners_of
from muster.scenarios.checks import causes
from muster.scenarios.checks.finding import FALSE_ALERT, SILENT_STALL
from muster.scenarios.checks.silence import ALERT_S
from muster.scenarios.checks.truth import PERIOD_S, STALE_S, UNSEEN_S, Fact
from muster.selftest.shifts.run import ShiftRun
from muster.selftest.shifts.shift import Shift

LOOK_S = 0.1
FALL_S = 3.0
"""[s] after which a fall of a robot that is in contact must be an incident."""
Key = tuple[str, str]
"""The kind of a cause and its subject, which is empty for the team."""
FAMILIES = {
    'dismissed': (Fact.DISMISSED,),
    'fallen': (Fact.FALLEN,),
    'silent': (Fact.SILENT, Fact.NO_RADIO, Fact.CUT_OFF, Fact.OFF_THE_FLOOR),
    'stopped': (Fact.STOPPED,),
    'defective': (Fact.DEFECTIVE, Fact.INPUT_FAILED),
    'displaced': (Fact.DISPLACED,),
    'paused': (Fact.PAUSED,),
    'taken': (Fact.TAKEN,),
    'sent_home': (Fact.SENT_HOME,),
    'shut_down': (Fact.SHUT_DOWN,),
    'evacuating': (Fact.EVACUATING,),
    'team_paused': (Fact.TEAM_PAUSED,),
    'broker': (Fact.BROKER_DISTURBED,),
    'closed': (Fact.CLOSED,),
    'keep_out': (Fact.KEEP_OUT,),
    'broken': (Fact.BROKEN,),
    'unavailable': (Fact.UNAVAILABLE,),
    'held': (Fact.INTERRUPTED, Fact.UNCONFIRMED),
}
"""The facts that are one cause while any of them holds of a subject."""
CLAIMS = {
    **{x: (x,) for x in ('fallen', 'silent', 'stopped', 'paused', 'evacuating', 'team_paused')},
    'team_stopped': ('team_stopped',),
    'no_leader': ('no_majority',),
    'shut_down': ('shut_down',),
    'left_team': ('dismissed',),
    'clock_differs': ('clock',),
    'broker_unreachable': ('broker',),
    'broker_disconnected': ('broker',),
}
"""An incident with such a cause is false unless one of these holds of its subject."""
OF_THE_POSE = ('pose_doubted', 'off_roadmap', 'drifted')
"""These stand for a displacement if there was one, even if the robot was also switched off."""
OF_A_DEFECT = ('unfit', 'sensor_failed', 'source_silent')
"""These stand for a defect if there is one, even if the robot is also stopped or has fallen."""
_OF_THE_TEAM = {
    causes.PAUSE: 'team_paused',
    causes.EVACUATION: 'evacuating',
    causes.BROKER: 'broker',
}


@dataclass(eq=False)
class Cause:
    """One stretch of time in which a cause has held."""

    key: Key
    began: float
    seen_at: float
    due_s: float = 0.0
    """[s] in a row for which the team could have told of it."""
    is_due: bool = False
    shown: list[str] = field(default_factory=list)


@dataclass
class Verdict:
    seed: int
    incidents: int = 0
    causes: int = 0
    missed: list[str] = field(default_factory=list)
    false: list[str] = field(default_factory=list)
    repeated: list[str] = field(default_factory=list)
    banner_s: list[float] = field(default_factory=list)
    stale: list[str] = field(default_factory=list)
    violation: str = ''


class JudgedShift(ShiftRun):
    """A shift with a client that always watches."""

    def __init__(self, shift: Shift) -> None:
        super().__init__(shift)
        self._verdict, self._truth = Verdict(shift.seed), self.referee.truth
        self._all: list[Cause] = []
        self._newest: dict[Key, Cause] = {}
        self._shown: dict[str, Cause | None] = {}
        self._people: dict[str, Pose2D] = {}
        self._away: set[str] = set()
        self._stops = NO_STOPS
        """As last committed. After a restart of all, no ledger has them until one leads."""
        self._moved_at: dict[str, float] = {}
        """When each robot was last carried off the floor, or back."""
        self._heard_at: dict[Key, float] = {}
        """When the team heard of each state that needs a banner; nan once that has been shown."""
        self.team.agenda.after(LOOK_S, self._look_at_banners)

    def judge(self) -> Verdict:
        verdict, found = self._verdict, self.referee.found
        verdict.violation = self.run().violation
        verdict.stale = self.shown.found
        verdict.causes = sum(bool(one.shown) or one.is_due for one in self._all)
        for one in self._all:
            text = f'{" ".join(one.key)} from {one.began:.0f} s'
            verdict.missed += [text] * (one.is_due and not one.shown)
            verdict.repeated += [f'{text}: {", ".join(one.shown)}'] * (len(one.shown) > 1)
        verdict.missed += [verdict.violation] * found[SILENT_STALL]
        verdict.false += [verdict.violation] * found[FALSE_ALERT]
        verdict.causes += found[SILENT_STALL]
        return verdict

    def _tick(self) -> None:
        super()._tick()
        self._end_causes_of_carried_robots()
        for key in self._true_causes():
            cause = self._note(key, 2 * PERIOD_S)
            cause.due_s = cause.due_s + PERIOD_S if self._can_be_told(key) else 0.0
            cause.is_due |= cause.due_s > (FALL_S if key[0] == 'fallen' else ALERT_S)
        self._link.observer.look()
        before, self._shown = self._shown, {}
        for one in incidents_of(self._link.observer):
            cause = self._shown[one.id] = before.get(one.id) or self._origin(self._cause_of(one))
            text = f'{one.id} at {self._truth.now:.0f} s'
            if one.id not in before:
                self._verdict.incidents += 1
                (cause.shown if cause else self._verdict.false).append(text)
            for other in self._also_told_by(one):
                other.shown = other.shown or [text]

    def _end_causes_of_carried_robots(self) -> None:
        """Carrying a robot off the floor settles its incidents. Its absence is a new cause, and
        so is any trouble with which a person switches it on or brings it back."""
        truth = self._truth
        off = (x for x in truth.bodies if not truth.run.robots[x].is_up)
        away = {x for x in off if truth.holds(x, Fact.OFF_THE_FLOOR)}
        self._moved_at |= dict.fromkeys(away ^ self._away, truth.now)
        self._away = away

    def _note(self, key: Key, gap_s: float) -> Cause:
        now, cause = self._truth.now, self._newest.get(key)
        is_settled = cause is not None and cause.began < self._moved_at.get(key[1], -math.inf)
        if cause is None or is_settled or now - cause.seen_at > gap_s:
            cause = self._newest[key] = Cause(key, now, now)
            self._all.append(cause)
        cause.seen_at = now
        return cause

    def _true_causes(self) -> Iterator[Key]:
        truth = self._truth
        for family, facts in FAMILIES.items():
            yield from ((family, name) for name in truth.subjects(*facts, within_s=0.0))
        if all(truth.holds(name, Fact.CUT_OFF, Fact.SILENT) for name in truth.run.robots):
            yield 'no_majority', ''
        powered = [x for x in truth.bodies if not truth.holds(x, Fact.SILENT)]
        running = {x for x in powered if not truth.holds(x, Fact.DISMISSED)}
        stopped = {name for name in powered if truth.holds(name, Fact.STOPPED)}
        stops = self._stops = truth.ledger.duty.stops or self._stops
        is_held = any(stops.holds(x) and x not in stops.held_by_name() for x in stopped)
        if is_held or (running and stopped >= running):
            yield 'team_stopped', ''
        if {*truth.subjects(Fact.WRONG_CLOCK, within_s=0.0)} - self._away:
            yield 'clock', ''
        people = truth.run.terrain.people
        yield from (('person', x) for x, at in people.items() if self._people.get(x) == at)
        self._people = dict(people)

    def _can_be_told(self, key: Key) -> bool:
        """Return whether a robot's trouble needs a person even if it holds no work up."""
        (kind, name), truth = key, self._truth
        if name not in truth.bodies or truth.holds(name, Fact.OFF_THE_FLOOR, Fact.DISMISSED):
            return False
        if kind == 'silent':
            is_led = not all(truth.holds(x, Fact.CUT_OFF, Fact.SILENT) for x in truth.run.robots)
            is_planned = truth.holds('', Fact.SHUT_DOWN) or truth.held(name, Fact.CROSSING)
            return is_led and not is_planned
        is_down = kind == 'fallen' or (kind == 'defective' and truth.holds(name, Fact.DEFECTIVE))
        return is_down and not truth.holds(name, *FAMILIES['silent'])

    def _also_told_by(self, incident: Incident) -> Iterator[Cause]:
        """Yield the troubles that have begun in a robot to which an incident sends a person."""
        tells_of_fall = incident.cause == 'fallen' and not incident.is_stale
        for kind in ('silent', 'defective', *['fallen'] * tells_of_fall):
            cause = self._newest.get((kind, incident.subject))
            if cause is not None and cause.is_due and cause.seen_at == self._truth.now:
                yield cause

    def _recent(self, kind: str, subject: str) -> Cause | None:
        cause, within_s = self._newest.get((kind, subject)), STALE_S
        within_s = UNSEEN_S if kind == 'broken' else within_s
        return None if cause is None or self._truth.now - cause.seen_at > within_s else cause

    def _origin(self, cause: Cause | None) -> Cause | None:
        """Return the stop of all for a stop that is part of it. One by name outlasts that."""
        everybody = self._newest.get(('team_stopped', ''))
        if cause is None or everybody is None or cause.key[0] != 'stopped':
            return cause
        is_named = cause.key[1] in self._stops.held_by_name()
        is_left = is_named and cause.seen_at > everybody.seen_at
        return cause if is_left or cause.began > everybody.began else everybody

    def _cause_of(self, incident: Incident) -> Cause | None:
        """Return the true cause for which an incident stands; None if it is false."""
        subject = '' if incident.subject_kind == 'team' else incident.subject
        if incident.cause in CLAIMS:
            return next(
                filter(None, (self._recent(x, subject) for x in CLAIMS[incident.cause])), None
            )
        if incident.cause == 'battery_low':  # No stop, fall or dismissal empties a battery.
            return self._note(('battery', subject), UNSEEN_S)
        if incident.cause in OF_A_DEFECT and (defect := self._recent('defective', subject)):
            return defect  # It may also have been cut off lately, which makes nobody unfit.
        if incident.cause in OF_THE_POSE and (moved := self._recent('displaced', subject)):
            return moved
        if incident.cause == 'outcome_unknown' and (task := self._truth.tasks.get(subject)):
            return self._note(('outcome', f'{subject} attempt {task.attempt}'), UNSEEN_S)
        chain = [incident.subject]
        if incident.subject_kind == 'obstacle':  # It may be known only from the robots before it.
            chain += (x.subject for x in incident.alerts if incident.subject in x.involved)
        for one in incident.alerts:
            if one.subject == incident.subject:
                chain += sorted(self.referee.alerts.subjects_of(one.code, one.subject) - {*chain})
        for name in chain:
            chain += sorted(self.referee.waits.blockers.get(name, set()) - {*chain})
        for name in chain:
            keys = [(_OF_THE_TEAM[name], '')] if name in _OF_THE_TEAM else []
            keys += ((kind, name) for kind in FAMILIES)
            if found := [x for key in keys if (x := self._recent(*key))]:
                return max(found, key=lambda one: one.seen_at)
        if incident.cause == 'unfit' and not self._truth.held(subject, Fact.RUN_DOWN):
            return None
        # The referee of the shift checks the facts of such alerts, and finds the false ones.
        things = (x for x in chain if x.startswith((causes.CRATES, causes.PERSON)))
        thing = next(things, incident.subject)
        person = self._person_at(subject) if thing == causes.PERSON else None
        return person or self._note(('other', thing), UNSEEN_S)

    def _person_at(self, robot: str) -> Cause | None:
        """Return the stay of the nearest person who stands. It ends when they walk on."""
        if (track := self._truth.tracks.get(robot)) is None:
            return None
        gaps = sorted((separation(at, track.pose), name) for name, at in self._people.items())
        stays = (self._recent('person', name) for metres, name in gaps if metres < causes.SENSED_M)
        return next(filter(None, stays), None)

    def _look_at_banners(self) -> None:
        run, now = self.team, self.team.agenda.now
        run.agenda.after(LOOK_S, self._look_at_banners)
        heard = set(self._banner_states())
        for key in self._heard_at.keys() - heard:
            if (late_s := now - self._heard_at.pop(key)) > 0:  # It has ended without a banner.
                self._verdict.banner_s.append(late_s)
        self._heard_at = {key: self._heard_at.get(key, now) for key in sorted(heard)}
        if awaited := [key for key, at in self._heard_at.items() if not math.isnan(at)]:
            observer = self._link.observer
            observer.look()
            banners = banners_of(observer)
            for kind, name in awaited:
                if any(x.kind == kind and name in ('', *x.robots) for x in banners):
                    self._verdict.banner_s.append(now - self._heard_at[kind, name])
                    self._heard_at[kind, name] = math.nan

    def _banner_states(self) -> Iterator[Key]:
        """Yield what is true of bodies that are in contact, and an evacuation that is in force."""
        truth = self._truth
        linked = [x for x in self._link.observer.hosts if not truth.holds(x, Fact.CUT_OFF)]
        for name in (
            x for x in linked if x in truth.bodies and not truth.holds(x, Fact.DISMISSED)
        ):
            yield from [('fall', name)] * truth.bodies[name].has_fallen
            yield from [('stop', name)] * truth.bodies[name].is_stopped
        if linked and self.team.ledger.duty.is_evacuating:
            yield 'evacuation', ''
