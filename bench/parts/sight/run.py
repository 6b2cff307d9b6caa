# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One walk of a robot with a camera rig, in virtual time.

The boxes pass through the shipped reader of pictures, the senses, the skill `go_to` and the table
of limits. The ladder's own speed limit is left out, so nothing else slows the robot.
"""

from __future__ import annotations

import cmath
import itertools
import math
import random
from collections import deque
from dataclasses import dataclass
from typing import Any

import numpy as np
from parts.sight.ranges import RANGES, box
from parts.sight.rigs import FROM_THE_START, MOUNTS, OPTICAL, Rig, Shelf, TrueCamera, camera_pose

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import PeopleConfig
from muster.core.people_reading import PeopleReading
from muster.core.site.zones import Zones
from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec
from muster.execution.authority import Authority
from muster.execution.controller import BodyController, Settings
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.senses.alerts import InputAlerts
from muster.execution.senses.inputs import NEIGHBOURS, PEOPLE, Setup
from muster.execution.senses.ranges import RangeInputs, RangeSettings
from muster.execution.senses.senses import Senses
from muster.execution.skills import Twist2D
from muster.models.vision.camera_reader import CameraReader
from muster.models.vision.lens import Calibration
from muster.models.vision.picture_age import PictureAge
from muster.models.vision.positions import mounted
from muster.models.vision.settings import CameraSource, MountEntry
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo

STEP_S, CLOCK_S = 0.1, 1e6
"""[s] of one step, and what the robot's clock shows at the start."""
SETS_OUT_S, FAILS_S, NOTICED_S, MOST_S = 1.5, 3.0, 25.0, 150.0
"""[s] at which the task begins, a failure begins, its run ends, and any other run ends."""
LATE_S, TOUCH_M, STILL_SPEED = 4.0, 0.5, 0.03
LEARNS_S = 0.7
"""[s] for which somebody who walks must be shown, so that their course is known."""
BODY = FloorConfig()
SETTINGS = Settings(lambda: Limits(1.0, 1.0), lambda: 0.0, lambda: math.inf)
SHELVES: tuple[Shelf, ...] = ((0.0, 1.0, 3.0, 4.0), (5.0, -1.0, 8.0, 2.0))
WALLS = [(-3.2, -5, 0, -3, 7, 3), (11, -5, 0, 11.2, 7, 3), (-3, -5.2, 0, 11, -5, 3)]
WALLS += [(-3, 7, 0, 11, 7.2, 3)]
CRATE = box(4.0, 0.4)
"""Only range sensors show these, and the map lacks them."""


def _world(places: list[complex], shelves: tuple[Shelf, ...] = ()) -> World:
    names = [f'p{n}' for n in range(len(places) - 1)] + ['goal']
    boxes = [
        {'name': f's{n}', 'center': ((a + c) / 2, (b + d) / 2), 'size': (c - a, d - b, 2.2)}
        for n, (a, b, c, d) in enumerate(shelves)
    ]
    return World.model_validate(
        {
            'name': 'hall',
            'bounds': (-3, -5, 11, 7),
            'places': {
                x: {'x': at.real, 'y': at.imag} for x, at in zip(names, places, strict=True)
            },
            'lanes': list(itertools.pairwise(names)),
            'boxes': boxes,
        }
    )


CORNERS, LANE = _world([0j, 4 + 0j, 4 + 3j, 8 + 3j], SHELVES), _world([0j, 6.5 + 0j])


class Person:
    """Heeds no robot. One who crosses aims to meet it, and may stand on its lane for a while."""

    def __init__(self, rig: Rig, kind: str) -> None:
        rng = random.Random(f'{rig.seed}/{kind}')
        self._x, self._speed = rng.uniform(2.5, 4.5), rng.uniform(0.4, 1.4)
        self._side, self._rests_s = rng.choice((-1, 1)), rng.choice((0.0, 0.0, 4.0))
        self._ahead_m, self._sets_out_at = rng.uniform(0.3, 1.8), 20.0
        self.at = complex(self._x, 2.5 * self._side)
        if kind == 'standing':
            self.at, self._ahead_m = complex(self._x, rng.uniform(-0.4, 0.4)), -math.inf
            self._rests_s = 0.0
            # A separation lets no robot pass, so they have to leave.
            self._sets_out_at = 20.0 if rig.separation_m else math.inf

    @property
    def has_left(self) -> bool:
        return self._side * self.at.imag < -2.5

    def move(self, now: float, robot: complex, speed: float) -> None:
        if self._x - robot.real < self._ahead_m + speed * 2.5 / self._speed:
            self._sets_out_at = min(self._sets_out_at, now)
        if self._rests_s > 0.0 and self._side * self.at.imag < 0.0:
            self._rests_s -= STEP_S
        elif now >= self._sets_out_at and self._side * self.at.imag > -4.5:
            self.at -= 1j * self._side * self._speed * STEP_S


@dataclass
class Moment:
    """The truth at one step."""

    now: float
    robot: complex
    yaw: float
    speed: float
    person: complex | None


@dataclass
class Result:
    """Of one walk."""

    seconds: float | None = None
    """None if the task was not done."""
    walked_into: bool = False
    touched: bool = False
    """Also if no sound camera would have shown the person in time."""
    too_far_m: float = 0.0
    """The largest error of those that count."""
    is_refused: bool = False
    alerts: tuple[str, ...] = ()
    unseen_m: float = 0.0
    """That the robot has walked after its camera failed."""


class Walk:
    """`kind` is `empty`, `standing`, `crossing`, `crate`, or `all_seeing` for the empty route's
    peer."""

    def __init__(self, rig: Rig, kind: str, camera: TrueCamera) -> None:
        self.now, self.at, self.yaw, self.velocity = 0.0, 0j, 0.0, Twist2D()
        self.result, self.history = Result(), list[Moment]()
        self._rig, self._kind, self._camera = rig, kind, camera
        self._person = Person(rig, kind) if kind in ('standing', 'crossing') else None
        self._shelves = () if self._person or kind == 'crate' else SHELVES
        self._command, self._frozen = Twist2D(), None
        self._under_way: deque[tuple[Moment, Any, Any]] = deque()
        people = None if rig.separation_m is None else PeopleConfig(rig.separation_m)
        self.senses = Senses(Setup(*[lambda: CLOCK_S + self.now] * 3))
        self._authority, self._alerts = Authority(), InputAlerts('robot', self.senses)
        executor = SkillExecutor(
            CORNERS if self._shelves else LANE,
            {'go_to': GoTo},
            self._authority,
            Zones(),
            floor=BODY,
            people=people,
        )
        self.controller = BodyController('robot', executor, self.senses, SETTINGS)
        self.controller.open()
        self.senses.detections.expect_people(people is not None, bool(rig.separation_m))
        max_age_s = 2 * (rig.period_s + max(rig.period_s, rig.delay_s))
        if kind != 'all_seeing':
            self.senses.detections.expect_camera(max_age_s, True, False, 'people')
        height, ahead_m, pitch = MOUNTS[rig.mount]
        has_tf = rig.head != 'fixed' or rig.failure in ('turned', 'raised', 'body_frame')
        self._mount = None if has_tf else MountEntry(height=height, x=ahead_m, pitch=pitch)
        topic = 'image_rect' if rig.is_rectified else 'image_raw'
        source = CameraSource(topic=topic, mount=self._mount, neighbours=('person',))
        self._reader, self._age = CameraReader('people', source), PictureAge(max_age_s)
        lacks = {'k': np.zeros(9), 'p': np.zeros(12)} if rig.failure == 'uncalibrated' else {}
        self._calibration = Calibration(**camera.info | lacks)
        self.drivers, self._things = dict[str, Any](), list[Any]()
        self.ranges = [x.fit(self, self._things) for x in RANGES.get(rig.ranges, list)()]
        if self.ranges:
            senses, settings = self.senses, RangeSettings(heights_m=lambda: (0.15, 1.8))
            senses.ranges = RangeInputs(senses.setup, senses.odometry, senses.posture, settings)

    @property
    def failure(self) -> str:
        failure = self._rig.failure
        return failure if self.now >= FAILS_S or failure in FROM_THE_START else ''

    def play(self, until_crossed: bool = False) -> Result:
        """Walk until the task has ended, or the person has crossed and is far from the lane. The
        task begins once the robot is fit."""
        has_begun = False
        is_short = self._kind == 'crate' or not self._rig.is_sound
        for number in range(round((NOTICED_S if is_short else MOST_S) / STEP_S)):
            self.now = number * STEP_S
            self._move()
            self._sense(number)
            self._authority.renew(self.now, 1.0)
            is_due = number >= round(SETS_OUT_S / STEP_S) and not has_begun
            if is_due and not self.controller.flaw() and self.controller.admit('task', 1):
                has_begun = True
                self.controller.begin('task', 1, TaskSpec(kind='go_to', stops=(Stop('goal'),)))
            step = self.controller.step(self.now, self.now).output.step
            self._command = step.command
            if number % 10 == 0:
                alerts = self._alerts.check(False)
                self.result.alerts += tuple(one.code for one in alerts if one.is_active)
            if step.outcome is Outcome.SUCCEEDED:
                self.result.seconds = self.now - SETS_OUT_S
            if step.outcome is not None if self._rig.is_sound else self._has_stopped_for_failure:
                break
            if until_crossed and self._person is not None and self._person.has_left:
                break
        return self.result

    @property
    def _has_stopped_for_failure(self) -> bool:
        return 'sensor_failed' in self.result.alerts and self.velocity == Twist2D()

    def _move(self) -> None:
        """The legs follow a command with limited acceleration."""
        now, wish = self.velocity, self._command
        parts = zip(
            (now.vx, now.vy, now.wz), (wish.vx, wish.vy, wish.wz), (0.8, 0.8, 2.5), strict=True
        )
        self.velocity = Twist2D(
            *(a + max(min(b - a, x * STEP_S), -x * STEP_S) for a, b, x in parts)
        )
        velocity = complex(now.vx, now.vy) * cmath.rect(1.0, self.yaw)
        self.at, self.yaw = self.at + velocity * STEP_S, self.yaw + now.wz * STEP_S
        self.result.unseen_m += abs(velocity) * STEP_S * bool(self.failure)
        if self._person is not None:
            self._person.move(self.now, self.at, abs(velocity))
        person = self._person.at if self._person is not None else None
        self.history.append(Moment(self.now, self.at, self.yaw, abs(velocity), person))
        if self._kind == 'crate':
            x, y = np.clip((self.at.real, self.at.imag), CRATE[:2], CRATE[3:5])
            self.result.walked_into |= bool(abs(complex(x, y) - self.at) < BODY.radius_m)
        if person is None or self.result.touched or abs(offset := person - self.at) >= TOUCH_M:
            return
        if (velocity * offset.conjugate()).real > STILL_SPEED * abs(offset):
            self.result.touched, self.result.walked_into = True, self._was_shown_in_time()

    def _was_shown_in_time(self) -> bool:
        """Whether a sound camera would have shown the person while the robot could still stop: at
        any time if they have stood since, and otherwise walking, for `LEARNS_S`."""
        rig, speed = self._rig, max(one.speed for one in self.history[-20:])
        due = self.now - rig.period_s - rig.delay_s - BODY.reaction_s - speed / BODY.deceleration

        def is_shown(one: Moment) -> bool:
            pose = camera_pose(rig, one.now, min(one.speed / 0.3, 1.0))
            return bool(self._camera.shoot(pose, one.robot, one.yaw, one.person, ())[2])

        early = [one for one in self.history[:: round(rig.period_s / STEP_S)] if one.now <= due]
        if any(is_shown(one) for one in early if one.person == self.history[-1].person):
            return True
        watched = [one for one in early if one.now >= due - LEARNS_S - rig.period_s]
        first_steps = (b.now for a, b in itertools.pairwise(self.history) if a.person != b.person)
        has_walked = next(first_steps, math.inf) <= due - LEARNS_S
        has_set_off = has_walked and len(watched) > 1 and watched[0].person != watched[1].person
        return has_set_off and all(map(is_shown, watched))

    def _sense(self, number: int) -> None:
        rig, seen, stamp_s = self._rig, self.senses.detections, CLOCK_S + self.now
        yaw = math.remainder(self.yaw, math.tau)
        self.senses.odometry.hear(Pose2D(self.at.real, self.at.imag, yaw), self.velocity, stamp_s)
        if self._kind == 'all_seeing':
            seen.hear_bodies(PEOPLE, (), stamp_s - 0.15)
            return
        self._range()
        if rig.has_driver:
            seen.hear_bodies(NEIGHBOURS, (), stamp_s, is_relative=True)
        if number % round(rig.period_s / STEP_S) == 0 and self.failure != 'silent':
            self._shoot(self.history[-1])
        delay_s = LATE_S if self.failure == 'late' else rig.delay_s
        while self._under_way and self._under_way[0][0].now + delay_s <= self.now + 1e-6:
            self._read(*self._under_way.popleft())

    def _range(self) -> None:
        """Send a reading of each range sensor."""
        things, failure = self._things, self._rig.range_failure * (self.now >= FAILS_S)
        things[:] = [*WALLS, *((a, b, 0, c, d, 2.2) for a, b, c, d in self._shelves)]
        things += [CRATE] * (self._kind == 'crate')
        if self._person is not None:
            at = self._person.at
            things.append(box(at.real - 0.17, self._rig.person_m, 0.34, 0.34, at.imag))
        for sensor in self.ranges[failure == 'silent' :]:
            sensor.sway_rad = self._rig.sway * min(self.history[-1].speed / 0.3, 1.0)
            if failure.endswith('covered'):
                sensor.cover(360 if failure == 'covered' else 180)
            sensor.send(self.senses.ranges)

    def _shoot(self, then: Moment) -> None:
        camera, failure = self._camera, self.failure
        pose = camera_pose(self._rig, then.now, min(then.speed / 0.3, 1.0), failure)
        shot = camera.shoot(pose, then.robot, then.yaw, then.person, self._shelves)
        if failure in ('black', 'white'):
            shot = camera.picture(253 * (failure == 'white'), 3), shot[1], []
        elif failure == 'noise':
            shot = camera.static(), shot[1], []
        elif failure == 'frozen':
            shot = self._frozen or shot
        self._frozen = shot
        if failure == 'body_frame':
            pose[:3, :3] = pose[:3, :3] @ OPTICAL.T
        self._under_way.append((then, pose if self._mount is None else mounted(self._mount), shot))

    def _read(self, then: Moment, pose: Any, shot: Any) -> None:
        """Do what the inference node does with the result of a picture."""
        (picture, depth, boxes), now = shot, CLOCK_S + self.now
        stamp_s = CLOCK_S + then.now - 5000.0 * (self.failure == 'other_clock')
        age_s = self._age.age_s(stamp_s, now, now)
        try:
            reading = self._reader.read(
                boxes,
                self._calibration,
                pose,
                picture=picture,
                depth=depth,
                odometry=self.senses.odometry.pose_before(age_s + 1e-6),
                is_delay_unknown=self._age.is_unknown,
            )
        except ConfigurationError as error:
            reading, self.result.is_refused = PeopleReading('people', blindness=str(error)), True
        self.senses.detections.hear_camera(reading, now - age_s - 1e-6)
        if boxes and then.person is not None:
            self._judge_place(reading, abs(then.person - then.robot), then.robot)

    def _judge_place(self, reading: PeopleReading, true_m: float, robot: complex) -> None:
        """Judge the reading and what skills are told of it, unless the camera is not trusted."""
        view = self.senses.view(CLOCK_S + self.now)
        if true_m > 5.0 or view.silent_input:
            return
        told_m = min((abs(complex(x.x, x.y) - robot) for x in view.neighbours), default=math.inf)
        error_m = max(told_m, abs(reading.people[0].at)) - true_m
        if error_m > max(0.3, true_m / 10):
            self.result.too_far_m = max(self.result.too_far_m, min(error_m, 99.0))
