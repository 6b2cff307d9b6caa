# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Converts the reading of a camera to and from its messages.

A ladder also publishes its people on `neighbours`, for programs. That message has no field for its
sender, so the last five digits of its stamp's nanoseconds mark it as a copy of a reading.
"""

from __future__ import annotations

from builtin_interfaces.msg import Time
from geometry_msgs.msg import Point, Pose, PoseArray
from muster_msgs import msg

from muster.core.people_reading import PeopleReading, SeenPerson

MARK_NS, MARK_STEP_NS = 27_183, 100_000


def reading_to_msg(reading: PeopleReading, stamp: Time) -> msg.PeopleReading:
    people = []
    for one in reading.people:
        person = msg.SeenPerson(x=one.at.real, y=one.at.imag, is_bound=one.is_bound)
        if one.farthest is not None:
            person.farthest_x, person.farthest_y = one.farthest.real, one.farthest.imag
        people.append(person)
    return msg.PeopleReading(
        stamp=stamp,
        source=reading.source,
        people=people,
        floor_x=[one.real for one in reading.floor],
        floor_y=[one.imag for one in reading.floor],
        eye_x=reading.eye.real,
        eye_y=reading.eye.imag,
        blindness=reading.blindness,
        is_delay_unknown=reading.is_delay_unknown,
    )


def reading_from_msg(message: msg.PeopleReading) -> PeopleReading:
    """Coordinates of the floor that do not pair up give no floor."""
    people = tuple(
        SeenPerson(complex(x.x, x.y), complex(x.farthest_x, x.farthest_y) if x.is_bound else None)
        for x in message.people
    )
    is_paired = len(message.floor_x) == len(message.floor_y)
    floor = tuple(map(complex, message.floor_x, message.floor_y)) if is_paired else ()
    eye = complex(message.eye_x, message.eye_y)
    return PeopleReading(
        message.source, people, floor, eye, message.blindness, message.is_delay_unknown
    )


def copy_for_programs(reading: PeopleReading, stamp: Time, frame: str) -> PoseArray:
    """Return the marked message for `neighbours`."""
    points = (Point(x=one.at.real, y=one.at.imag) for one in reading.people)
    message = PoseArray(poses=[Pose(position=one) for one in points])
    nanosec = stamp.nanosec - stamp.nanosec % MARK_STEP_NS + MARK_NS
    message.header.stamp, message.header.frame_id = Time(sec=stamp.sec, nanosec=nanosec), frame
    return message


def is_copy(message: PoseArray) -> bool:
    return bool(message.header.stamp.nanosec % MARK_STEP_NS == MARK_NS)
