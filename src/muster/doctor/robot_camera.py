# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Verifies a live camera ladder against a person who stands at a measured distance.

It listens to the readings that the robot's inference node publishes, so it tries the lens, the
mount or tf, the depth and the detector together. It publishes nothing.
"""

from __future__ import annotations

import cmath
import math
import statistics
from collections.abc import Iterator, Sequence

import numpy as np
from diagnostic_msgs.msg import DiagnosticStatus
from muster_msgs import msg

from muster.client.ros.ros_session import RosSession
from muster.core.floor.sight import inside, reach_m
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.doctor.findings import Finding
from muster.doctor.robot_topics import EVERY_MESSAGE
from muster.ros.base import names
from muster.ros.base.people_readings import reading_from_msg
from muster.sites.floor_drawing import draw_floor

LEAST_READINGS, LEAST_FOUND = 3, 0.8
"""The number of pictures that are judged, and the share of them that must show the person."""
TOO_FAR_M, TOO_FAR_SHARE, TOO_NEAR_M, TOO_NEAR_SHARE = 0.15, 0.05, 0.3, 0.15
"""Together, by how much a place may be off. Toes and chest are nearer than a person's centre."""
ASIDE_RAD = 0.5
"""From the heading, beyond which somebody is taken for a bystander."""
MOUNT = "measure the camera's height and pitch again, in `mount` or in tf"


def examine_camera(
    session: RosSession, robot: str, person_m: float, timeout_s: float, listen_s: float
) -> list[Finding]:
    """Judge each ladder that finds people. The person stands straight ahead of the robot."""
    namespace = names.of_team(session.node, f'/{robot}')
    readings: dict[str, list[PeopleReading]] = {}
    problems: dict[str, str] = {}

    def hear(message: msg.PeopleReading) -> None:
        readings.setdefault(message.source, []).append(reading_from_msg(message))

    def note(status: DiagnosticStatus) -> None:
        told = {one.key: one.value for one in status.values}
        problems[status.name] = told.get('camera_problem', '')

    topic, node = f'{namespace}/{names.PEOPLE_READINGS}', session.node
    node.create_subscription(msg.PeopleReading, topic, hear, EVERY_MESSAGE)
    node.create_subscription(DiagnosticStatus, f'{namespace}/{names.LADDERS}', note, EVERY_MESSAGE)
    session.spin_until(lambda: bool(readings or any(problems.values())), timeout_s)
    session.spin(listen_s)
    session.spin_until(lambda: all(len(x) >= LEAST_READINGS for x in readings.values()), timeout_s)
    findings = []
    for name, problem in problems.items():
        if problem:
            cause, _, remedy = problem.partition('; ')
            findings.append(Finding(f'camera {name}', False, cause, remedy))
    sound = {name: some for name, some in readings.items() if not problems.get(name)}
    findings += judge_cameras(sound, person_m)
    if not findings:
        remedy = "start the robot's inference node, with a ladder that has `neighbours: [person]`"
        return [Finding('camera', False, f'no reading arrives on {topic}', remedy)]
    return findings


def judge_cameras(readings: dict[str, list[PeopleReading]], person_m: float) -> Iterator[Finding]:
    """Of several cameras, one that does not look ahead is left out."""
    ahead = {
        name: some
        for name, some in readings.items()
        if any(x.blindness or _reach_m(x) for x in some)
    }
    for name, some in (ahead or readings).items():
        yield _judge(f'camera {name}', some, person_m)


def _judge(name: str, readings: Sequence[PeopleReading], person_m: float) -> Finding:
    if blindness := next((one.blindness for one in readings if one.blindness), ''):
        cause, _, remedy = blindness.partition('; ')
        return Finding(name, False, cause, remedy)
    found = [person for one in readings if (person := _nearest_ahead(one))]
    counted = f'{len(found)} of {len(readings)} pictures'
    if len(found) < LEAST_FOUND * max(len(readings), LEAST_READINGS):
        return _missed(name, readings, person_m, counted)
    at_m = statistics.median(abs(one.at) for one in found)
    farthest_m = statistics.median(abs(one.farthest or one.at) for one in found)
    bearing = statistics.median(cmath.phase(one.at) for one in found)
    is_bound = 2 * sum(one.is_bound for one in found) > len(found)
    place = f'between {at_m:.2f} and {farthest_m:.2f}' if is_bound else f'at {at_m:.2f}'
    detail = f'a person at {person_m:g} m is placed {place} m, in {counted}'
    if at_m > person_m + TOO_FAR_M + TOO_FAR_SHARE * person_m:
        return Finding(name, False, f'{detail}: too far', _remedy('further down'))
    if farthest_m < person_m - TOO_NEAR_M - TOO_NEAR_SHARE * person_m:
        return Finding(name, False, f'{detail}: too near', _remedy('further up'))
    if abs(person_m * math.sin(bearing)) > TOO_NEAR_M:
        side = (
            f'{abs(math.degrees(bearing)):.0f} degrees to the {"left" if bearing > 0 else "right"}'
        )
        remedy = "have them stand straight ahead, or correct the camera's yaw"
        return Finding(name, False, f'{detail}, but {side}', remedy)
    if is_bound:
        remedy = (
            'have them stand where their feet show, clear of other things. If they do, the depth '
            f'contradicts the feet: {MOUNT}'
        )
        return Finding(name, False, f'{detail}, which verifies nothing', remedy)
    if readings[-1].is_delay_unknown:
        remedy = "stamp them with the time of exposure, on the robot's clock"
        return Finding(name, False, f'{detail}, but their age is unknown', remedy)
    widest = max(readings, key=lambda one: max(map(abs, one.floor), default=0.0))
    return Finding(name, True, '\n'.join((detail, *draw_floor(widest.floor))))


def _missed(
    name: str, readings: Sequence[PeopleReading], person_m: float, counted: str
) -> Finding:
    widest = max(readings, key=_reach_m)
    detail = f'a person is found ahead in {counted}'
    if person_m > (ahead_m := _reach_m(widest)) + 0.3:
        detail = '\n'.join(
            (f'{detail}; the view ends at {ahead_m:.1f} m', *draw_floor(widest.floor))
        )
        return Finding(name, False, detail, 'have them stand within the view, or raise the camera')
    remedy = (
        'the robot takes their place for free floor: use a better detector or a lower min_score, '
        'raise camera.visible_m, or listen for longer'
    )
    return Finding(name, False, detail, remedy)


def _remedy(direction: str) -> str:
    return (
        f'the camera may look {direction} than muster takes it to; {MOUNT}, and check its '
        'calibration and camera.rectified'
    )


def _nearest_ahead(reading: PeopleReading) -> SeenPerson | None:
    ahead = (one for one in reading.people if abs(cmath.phase(one.at)) < ASIDE_RAD)
    return min(ahead, key=lambda one: abs(one.at), default=None)


def _reach_m(reading: PeopleReading) -> float:
    corners = np.array(reading.floor, complex)
    return reach_m(lambda points: inside(corners, points), 0j, 1 + 0j, 20.0)
