# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot's detectors last saw, how old that is, and where it lies in the map.

People also count as neighbours. Reports of two sources within 0.25 m of each other are one body.
The age of the people is that of the oldest working source, so a slow camera slows a robot that
also has a fast tracker.

Each camera is a source of its own, by the name of its ladder, and states the floor that it shows.
So is each driver on a topic, where its identity is known. One of `people` has the view that the
team file states.

A laser scan adds to the floor that cameras have shown, and stands in for them while a load hides
the way. Whatever walks in it is followed on every robot, and may count among a camera's people.
"""

from __future__ import annotations

import cmath
import dataclasses
import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from muster.core.health.handicaps import Handicap
from muster.core.health.stamp_age import OTHER_CLOCK, StampAge
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.core.types import Pose2D, separation
from muster.execution.people.memory import PeopleMemory
from muster.execution.safeguards.pose_check import Shift
from muster.execution.scanned_floor import ScannedFloor
from muster.execution.seen_floor import Ahead, Remembered, SeenFloor, Surroundings
from muster.execution.senses.detector_watch import PERIOD_S, REPEATS_S, SLOWEST, DetectorWatch
from muster.execution.senses.inputs import (
    IS_HOLDING,
    NEIGHBOURS,
    OBJECTS,
    PEOPLE,
    SIGHTINGS,
    Setup,
)
from muster.execution.senses.limited_source import LimitedSource, sector
from muster.execution.senses.odometry import OdometryTrack
from muster.execution.senses.senders import Sender, Senders
from muster.execution.senses.walkers import Walkers
from muster.execution.skills import CAMERA, SensedPeople, Sight
from muster.runtime.files.floor import Floor

WATCHED = (NEIGHBOURS, PEOPLE, OBJECTS, IS_HOLDING, CAMERA)
SAME_BODY_M = 0.25
"""Within which two sources report the same body."""
GRACE_S = 2.0
"""[s] for which the body stands and waits for a silent detector, before it is unfit."""
CAMERA_GRACE_S = 30.0
"""[s] Likewise for a camera ladder, which needs time to change its rung or to restart a model."""
SAME_VIEW_M, SAME_VIEW_RAD = 0.3, 0.3
"""Within which a robot still stands where it took a picture."""
GLANCE_S = 3.0
"""[s] for which a robot may creep ahead over seen floor while its cameras look elsewhere."""
CAMERA_MISSES = 2
"""Pictures in a row that must show somebody's place free."""
NO_FLOOR_AHEAD = (
    'its camera shows no floor ahead: turn the head forward, or take away what hides the floor'
)
LOAD_HIDES_FLOOR = (
    'its camera shows no floor ahead while it holds a load: carry that lower, or publish a `scan` '
    'that looks past the load'
)


class Detections:
    """Serves one robot. A reading has the stamp of its picture, and `sent_s`: when it was
    published, by its sender's clock, or 0 if that is not known."""

    def __init__(self, setup: Setup, odometry: OdometryTrack) -> None:
        self.watches = {name: DetectorWatch(name != OBJECTS) for name in WATCHED}
        self.objects: Mapping[str, Pose2D] = {}
        self.held: tuple[str, ...] = ()
        self.sight: Sight | None = None
        self.is_looking = False
        """A skill wants `sight`."""
        self.neighbours_at = -math.inf
        """When a driver that senses everything around the robot was last heard."""
        self._setup, self._odometry = setup, odometry
        self._tells_people = self._needs_people = False
        self._bodies: dict[str, tuple[Pose2D, ...]] = {}
        self._sight_age, self._sight_max_age_s, self._sight_at = StampAge(), 0.0, -math.inf
        self._cameras: dict[str, LimitedSource] = {}
        """By the name of their watch."""
        self._unplaced_at: dict[str, float] = {}
        """When each of them last had a result that only the lack of a pose made useless."""
        self._driver: LimitedSource | None = None
        """That of `people`, if it does not see all round."""
        self._senders: dict[str, Senders] = {}
        """By topic."""
        self._around = Surroundings()
        self._held_up_since = math.inf
        """Since when the body has stood because no camera shows floor ahead."""
        self._scanned: ScannedFloor | None = None
        self._is_loaded = False
        self._walkers = Walkers()
        self._walking: tuple[Pose2D, ...] = ()
        """Where those were at the time of the newest picture, so all people have one age."""

    def require(self, inputs: Collection[str]) -> None:
        """Take the silence of these inputs for a failure."""
        for name, watch in self.watches.items():
            watch.is_expected |= name in inputs

    def expect_camera(
        self, max_age_s: float, has_neighbours: bool, has_sightings: bool, source: str = ''
    ) -> None:
        """Take the results of a camera ladder, for as long as it says. `source` is its name.

        If the team file requires `neighbours`, the ladder fulfils that until a driver is heard.
        """
        if has_neighbours:
            name, watch = _camera_name(source), DetectorWatch()
            watch.is_expected, watch.max_age_s = True, max_age_s
            self.watches = self.watches | {name: watch}  # Other threads read both.
            memory = PeopleMemory(CAMERA_MISSES if source else 1)
            self._cameras = self._cameras | {name: LimitedSource(memory)}
            driver = self.watches[NEIGHBOURS]
            driver.is_required |= driver.is_expected
            driver.is_expected &= driver.was_heard
        if has_sightings:
            self._sight_max_age_s = self._sight_max_age_s or max_age_s

    @property
    def has_camera(self) -> bool:
        """A camera ladder tells it of people."""
        return bool(self._cameras)

    def follow(self, around: Surroundings) -> None:
        """Take what hides the floor, and where the robot wants to walk."""
        self._around, now, watch = around, self._setup.time(), self.watches[PEOPLE]
        if around.is_held_up:
            self._held_up_since = min(self._held_up_since, now)
        elif self._ahead is not Ahead.AVERTED:
            self._held_up_since = math.inf
        if self._driver is not None and not watch.is_expected and watch.has_paused(now):
            self._remember(self._bodies[PEOPLE], 0.0)  # Its silence says that nothing has changed.

    def take_scan(
        self, scanned: ScannedFloor | None, walls: Floor | None, is_loaded: bool
    ) -> None:
        """Take the floor that a laser scanner shows now, and whether the hands hold a load."""
        self._scanned, self._is_loaded = scanned, is_loaded
        self._walkers.hear(scanned, walls)

    def walkers(self) -> SensedPeople | None:
        """Those in the newest scan, if there is one."""
        if self._scanned is None:
            return None
        now = self._setup.time()
        return SensedPeople(self._walkers_at(now), now - self._scanned.taken_at)

    @property
    def _are_walkers_people(self) -> bool:
        """They include teammates, from whom a separation would leave no room to work."""
        return self._tells_people and not (
            self.watches[PEOPLE].is_expected or self._around.people.separation_m
        )

    def forget(self) -> None:
        """Drop the seen floor and the remembered people, as when an operator has looked."""
        for source in (*self._cameras.values(), self._driver):
            if source is not None:
                source.forget()
        for senders in self._senders.values():
            senders.forget(self._setup.time())
        for watch in self.watches.values():
            watch.invalid_since = math.inf

    def expect_people(self, tells_people: bool, keeps_separation: bool) -> None:
        """Set whether people are told from other neighbours, anew for each version of the site.

        A separation needs a source of people, and makes the silence of `people` a failure.
        """
        self._tells_people, self._needs_people = tells_people, keeps_separation
        watch = self.watches[PEOPLE]
        watch.is_required = keeps_separation
        watch.is_expected |= keeps_separation and watch.was_heard

    def look(self, looks: bool) -> None:
        """Set whether a skill wants sightings. A detector may work only while one does."""
        self.is_looking = looks
        if not looks:
            self.sight = None

    def hear_bodies(
        self,
        source: str,
        poses: Sequence[Pose2D],
        stamp_s: float,
        sent_s: float = 0.0,
        is_relative: bool = False,
        content: object = None,
        sender: str = '',
    ) -> None:
        """Take the bodies that `NEIGHBOURS` or `PEOPLE` reports.

        Parameters
        ----------
        is_relative : they are in the robot's frame, instead of the map. That needs odometry.
        content : the reading as it was sent, if the driver has converted it since.
        sender : tells the drivers on one topic apart; empty where that is not possible.
        """
        now, watch, seen = self._setup.time(), self.watches[source], tuple(poses)
        if source == NEIGHBOURS:
            self.neighbours_at = now
        news = content or seen, now, stamp_s, self._odometry.clocks(now), sent_s
        watch.hear(*news)
        if sender:
            driver = self._sender(source, sender)
            watch = driver.watch
            watch.hear(*news)
        if is_relative:
            seen = tuple(self.from_base(one, watch.age_s) for one in seen)
        if sender:
            driver.bodies = seen
            seen = _without_doubles(self._senders[source].bodies)
        self._bodies[source] = seen
        if source == PEOPLE and self._around.people.view_deg < 360.0:
            self._remember(seen, watch.age_s)

    def _sender(self, source: str, name: str) -> Sender:
        """The driver on a topic that has just sent a message."""
        if source not in self._senders:
            self._senders = self._senders | {source: Senders()}
        is_expected = self.watches[source].is_expected
        return self._senders[source].heard(name, self._setup.time(), is_expected)

    def _remember(self, seen: Sequence[Pose2D], age_s: float) -> None:
        """Follow the people on the path for a driver that does not see all round."""
        if not self._odometry.was_heard or not (seen or self._driver):
            return
        stated = self._around.people
        driver = self._driver or LimitedSource(PeopleMemory(keep_s=0.0))
        robot = self._odometry.pose_before(age_s)
        origin, turn = complex(robot.x, robot.y), cmath.rect(1.0, -robot.yaw)
        people = tuple(SeenPerson((complex(at.x, at.y) - origin) * turn) for at in seen)
        floor = sector(math.radians(stated.view_deg) / 2, stated.sight_m)
        reading = PeopleReading(PEOPLE, people, floor)
        driver.hear(reading, robot, self._setup.time() - age_s, self._around)
        self._driver = driver if driver.poses(robot) else None

    def hear_camera(self, reading: PeopleReading, stamp_s: float, sent_s: float = 0.0) -> None:
        """Take the result of one picture. It counts as silence before the first odometry, with a
        place that is not finite, and from a ladder that is not expected."""
        name, now, odometry = _camera_name(reading.source), self._setup.time(), self._odometry
        places = [x.at + (x.farthest or 0j) for x in reading.people]
        is_finite = cmath.isfinite(sum((*places, *reading.floor, reading.eye)))
        if not (name in self._cameras and is_finite):
            return
        if not odometry.was_heard:
            self._unplaced_at[name] = now
            return
        camera, watch = self._cameras[name], self.watches[name]
        if not watch.hear(reading, now, stamp_s, odometry.clocks(now), sent_s):
            return
        robot = odometry.pose_before(watch.age_s)
        if reading.is_delay_unknown:
            oldest_s = watch.age_s + watch.max_age_s
            walked_m = separation(robot, odometry.pose_before(oldest_s))
            nearer = tuple(_nearer(one, walked_m) for one in reading.people)
            reading = dataclasses.replace(reading, people=nearer)
        others = self._bodies.get(NEIGHBOURS, ())
        camera.hear(reading, robot, now - watch.age_s, self._around, others, self._scanned)
        self._walking = self._walkers_at(now - watch.age_s) if self._are_walkers_people else ()
        self._bodies[
            name
        ] = ()  # It was heard. Where its people are depends on where the robot is.

    def _walkers_at(self, time_s: float) -> tuple[Pose2D, ...]:
        """Those in the scan of a time, except the neighbours and people that drivers report."""
        others, level = self._bodies.get(NEIGHBOURS, ()), self._odometry.pose.level
        if self._tells_people and self.watches[PEOPLE].is_expected:
            others += self._bodies.get(PEOPLE, ())
        poses = (Pose2D(at.real, at.imag, 0.0, level) for at in self._walkers.places(time_s))
        return tuple(x for x in poses if all(separation(x, y) > 2 * SAME_BODY_M for y in others))

    def hear_invalid(
        self, source: str, usable: Sequence[Pose2D], is_relative: bool, sender: str = ''
    ) -> None:
        """Take a reading with a body that cannot be placed, which counts as silence. For people,
        the last valid reading stays in use, with its age."""
        now, watch = self._setup.time(), self.watches[source]
        watch.invalid_since = min(watch.invalid_since, now)
        if sender:  # The valid messages of another driver must not hide it.
            watch = self._sender(source, sender).watch
            watch.invalid_since = min(watch.invalid_since, now)
        if source == NEIGHBOURS:
            age_s, self.neighbours_at = self.watches[source].age_s, -math.inf
            placed = (self.from_base(one, age_s) if is_relative else one for one in usable)
            self._bodies[source] = tuple(placed)

    def hear_objects(
        self,
        objects: Mapping[str, Pose2D],
        held: tuple[str, ...],
        stamp_s: float,
        sent_s: float = 0.0,
    ) -> None:
        """Take the recognised objects, and the names of those in the hands."""
        now, self.objects, self.held = self._setup.time(), objects, held
        self.watches[OBJECTS].hear(objects, now, stamp_s, self._odometry.clocks(now), sent_s)

    def hear_sightings(
        self, things: tuple[tuple[str, Pose2D], ...], stamp_s: float, sent_s: float = 0.0
    ) -> None:
        """A late picture still shows what the robot is looking at, unless it has moved since."""
        now = self._sight_at = self._setup.time()
        age_s = self._sight_age.age_s(stamp_s, now, *self._odometry.clocks(now), sent_s=sent_s)
        is_late = age_s > (self._sight_max_age_s or self._setup.timeout_s())
        is_outdated = is_late and self._has_moved(age_s)
        self.sight = None if is_outdated else Sight(stamp_s or now, things, age_s)

    def _has_moved(self, age_s: float) -> bool:
        if not self._odometry.remembers(age_s):
            return True
        then, pose = self._odometry.pose_before(age_s), self._odometry.pose
        turned = abs(math.remainder(pose.yaw - then.yaw, math.tau))
        return separation(then, pose) > SAME_VIEW_M or turned > SAME_VIEW_RAD

    def from_base(self, seen: Pose2D, age_s: float) -> Pose2D:
        """Place something by where the robot was when it was seen."""
        robot = self._odometry.pose_before(age_s)
        return Shift(complex(robot.x, robot.y), robot.yaw).apply(seen)

    def failed(self, grace_s: float = 0.0) -> list[str]:
        """Return the detectors that have been silent, late or blind for longer than this."""
        now, limit_s = self._setup.time(), self._limit_s
        failed = [name for name, x in self.watches.items() if x.failed_s(now, limit_s) > grace_s]
        for name, senders in self._senders.items():
            has_failed = any(x.failed_s(now, limit_s) > grace_s for x in senders.watches)
            if has_failed and name not in failed:
                failed.append(name)
        for name, camera in self._cameras.items():
            if now - camera.blind_since >= grace_s and name not in failed:
                failed.append(name)
        return [*failed, PEOPLE] if self._lacks_people else failed

    @property
    def _lacks_people(self) -> bool:
        """It must keep a separation, and knows of no source of people."""
        return self._needs_people and not (self.watches[PEOPLE].is_expected or self._cameras)

    def handicap(self) -> Handicap:
        """The speed limit for detections that are old, or of an unknown age."""
        if doubt := next(self._unknown_delays(), ''):
            return Handicap(SLOWEST, reason=doubt)
        now, limit_s = self._setup.time(), self._limit_s
        factor, name = min((x.speed_factor(now, limit_s), n) for n, x in self.watches.items())
        return Handicap(factor, reason=self._problem_of(name) if factor < 1.0 else '')

    @property
    def _limit_s(self) -> float:
        return max(self._setup.timeout_s(), PERIOD_S)

    def neighbours(self, failed: Collection[str]) -> tuple[Pose2D, ...]:
        """Everybody whom the working sources report, including all of `people`."""
        others = () if NEIGHBOURS in failed else self._bodies.get(NEIGHBOURS, ())
        people = [self._people_of(name) for name in self._sources_of_people(failed)]
        if not people:
            return others
        return _without_doubles((*people, others) if self._tells_people else (others, *people))

    def people(self, failed: Collection[str]) -> SensedPeople | None:
        """None without a working source, or if the team does not tell people from others."""
        if not (self._tells_people and (sources := self._sources_of_people(failed))):
            return None
        now, limit_s = self._setup.time(), self._limit_s
        watches = [self.watches[name] for name in sources]
        if PEOPLE in sources and PEOPLE in self._senders:
            watches += self._senders[PEOPLE].watches
        return SensedPeople(
            _without_doubles(map(self._people_of, sources)),
            max(one.reading_age_s(now, limit_s) for one in watches),
        )

    def _sources_of_people(self, failed: Collection[str]) -> list[str]:
        return [x for x in (PEOPLE, *self._cameras) if x in self._bodies and x not in failed]

    def _people_of(self, name: str) -> tuple[Pose2D, ...]:
        if name in self._cameras:
            return _without_doubles(
                (self._walking, self._cameras[name].poses(self._odometry.pose))
            )
        if self._driver is not None:
            return self._bodies[name] + self._driver.poses(self._odometry.pose, with_seen=False)
        return self._bodies[name]

    def remembered(self) -> tuple[Remembered, ...]:
        """Those of the people whom their source no longer sees."""
        if self._driver is None and not self._cameras:
            return ()
        now, sources = self._setup.time(), {PEOPLE: self._driver, **self._cameras}
        return tuple(
            one
            for name, source in sources.items()
            if source is not None
            for one in source.remembered(self._odometry.pose, now, self.watches[name].max_age_s)
        )

    def seen_floor(self) -> SeenFloor | None:
        """None unless cameras are the robot's only sense of people."""
        if not self._cameras or self.watches[PEOPLE].is_expected:
            return None
        now, cameras = self._setup.time(), self._cameras.values()
        views = sorted((x for one in cameras for x in one.views(now)), key=lambda x: -x.taken_at)
        newest = tuple(one.newest for one in cameras if one.newest is not None)
        width_rad = max(one.width_rad for one in cameras)
        people = _without_doubles(map(self._people_of, self._cameras))
        age_s = max((now - one.taken_at for one in newest), default=0.0)
        is_away = all(now - one.averted_since > GLANCE_S for one in cameras)
        ahead, scanned = self._ahead, self._scanned
        return SeenFloor(tuple(views), newest, ahead, width_rad, people, age_s, is_away, scanned)

    @property
    def _ahead(self) -> Ahead:
        """With empty hands, a camera that does not show the way has a fault that must be told."""
        if self._is_loaded and self._scanned is not None and self._scanned.watches_way:
            return Ahead.SHOWN
        return max((one.ahead for one in self._cameras.values()), default=Ahead.SHOWN)

    @property
    def _no_floor_ahead(self) -> str:
        return LOAD_HIDES_FLOOR if self._is_loaded else NO_FLOOR_AHEAD

    @property
    def problem(self) -> str:
        """Why the robot cannot rely on its detectors; empty if it can."""
        failed = self.failed(GRACE_S)
        if self._cameras:
            for_long = self.failed(CAMERA_GRACE_S)
            failed = [name for name in failed if name in for_long or name not in self._cameras]
            is_for_long = self._setup.time() - self._held_up_since > CAMERA_GRACE_S
            if is_for_long and self._ahead is Ahead.AVERTED and not failed:
                return self._no_floor_ahead
        return '; '.join(map(self._problem_of, failed))

    @property
    def outage(self) -> str:
        """The same for an alert, which also tells of a camera ladder that is still waited for."""
        now = self._setup.time()
        sound = {x for x, at in self._unplaced_at.items() if now - at < self.watches[x].max_age_s}
        failures = '; '.join(self._problem_of(x) for x in self.failed(GRACE_S) if x not in sound)
        is_held_up = self._setup.time() - self._held_up_since > GRACE_S
        return failures or (self._no_floor_ahead if is_held_up else '')

    def doubts(self) -> Iterator[str]:
        """Describe the detectors whose delays cannot be told from their stamps."""
        ages = {name: one.age for name, one in self.watches.items() if not one.max_age_s}
        limit_s = self._limit_s
        yield from self._unknown_delays()
        # A detector that works only on request could not show that it has been repaired.
        if self._sight_age.problem and (
            self.is_looking or self._setup.time() - self._sight_at <= REPEATS_S
        ):
            yield f'{self._setup.topic_of(SIGHTINGS)} {self._sight_age.problem}'
        for name, age in ages.items():
            if age.problem:
                yield f'{self._setup.topic_of(name)} {age.problem}'
            elif limit_s < age.least_s < math.inf:
                yield f'{self._setup.topic_of(name)} is always late, or {OTHER_CLOCK}'

    def _unknown_delays(self) -> Iterator[str]:
        for camera in self._cameras.values():
            if camera.reading.is_delay_unknown:
                yield f'the pictures of {camera.reading.source} are of an unknown age'

    def _problem_of(self, name: str) -> str:
        if (camera := self._cameras.get(name)) is not None:
            ladder = f'its camera ladder{name.removeprefix(CAMERA)}'
            if self.watches[name].failed_s(self._setup.time(), 0.0) <= 0.0:
                return f'{ladder} is blind: {camera.reading.blindness}'
            return f'{ladder} gives no fresh results: check the camera and the computer'
        topic = self._setup.topic_of(name)
        if name == PEOPLE and self._lacks_people:
            return (
                'it must keep a separation from people, but has no source of them: publish '
                f'{topic}, or give it a camera ladder with `neighbours: [person]`'
            )
        now, senders = self._setup.time(), self._senders.get(name, Senders())
        if (
            0
            < sum(x.failed_s(now, self._limit_s) > 0 for x in senders.watches)
            < len(senders.watches)
        ):
            return (
                f'one of the drivers on {topic} is silent or late: restart it, or run '
                '`muster locate --confirm` if it is gone for good'
            )
        if self.watches[name].age_s <= self._limit_s:
            return f'no new valid data on {topic}: check the driver and its frame'
        return (
            f'the data on {topic} is too old: have its detector take only the newest picture, '
            'synchronise its clock, or raise sensing_timeout_s'
        )


def _camera_name(source: str) -> str:
    """A ladder may have the name of a topic, so the name of its watch begins with `CAMERA`."""
    return f'{CAMERA} {source}' if source else CAMERA


def _nearer(person: SeenPerson, metres: float) -> SeenPerson:
    """Return a bound for somebody towards whom the robot may have walked since the picture."""
    if not (metres and person.at):
        return person
    share = max(1.0 - metres / abs(person.at), 0.1)
    return SeenPerson(share * person.at, person.farthest or person.at)


def _without_doubles(groups: Iterable[tuple[Pose2D, ...]]) -> tuple[Pose2D, ...]:
    """Join the reports of several sources. Of two reports of one body, the earlier counts."""
    joined: tuple[Pose2D, ...] = ()
    for poses in groups:
        if joined:
            poses = tuple(x for x in poses if all(separation(x, y) > SAME_BODY_M for y in joined))
        joined += poses
    return joined
