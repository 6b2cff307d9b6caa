# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Everything that can be broken on purpose in a simulated team: one table, as data.

`muster inject`, scenario files and the simulator check what they are asked for against it, each
with its own names for the fields. What a failure then does to bodies, radios and processes is the
simulator's business (`muster_sim.failures`).
"""

from __future__ import annotations

import enum
import json
import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, fields
from typing import Any

from muster.core.types import RobotId


class Lasts(enum.Enum):
    """For how long a failure is there."""

    AN_INSTANT = 'instantaneous'
    UNTIL_MENDED = 'for the given duration, or until `mend`'
    AS_TOLD = 'for the given duration'


@dataclass(frozen=True)
class Severity:
    """How bad a failure is, as one number above 0."""

    what: str
    unit: str
    """Empty for a share, or a number of times."""
    usual: float
    most: float


@dataclass(frozen=True)
class FailureKind:
    """One row of the table."""

    name: str
    what: str
    """What happens, in a line."""
    lasts: Lasts = Lasts.UNTIL_MENDED
    severity: Severity | None = None
    """None: there is nothing to choose."""
    takes: frozenset[str] = frozenset()
    """Further fields of `Failure` that mean something."""
    without_physics: str = ''
    """`FALLS` or `STANDS`: its worst outcome, which replaces it in virtual time whatever its
    severity. Empty for one that is modelled there."""


@dataclass(frozen=True)
class Failure:
    """A failure that somebody asks for. What is left out (0, empty) is as usual for its kind."""

    robot: RobotId
    failure: str
    severity: float = 0.0
    direction: float = 0.0
    """[rad] in the map frame."""
    duration_s: float = 0.0
    joints: tuple[str, ...] = ()
    companions: tuple[RobotId, ...] = ()
    """Who shares the robot's fate."""
    sensor: str = ''
    """One of `SENSORS`, or of `INPUTS` for a failure of an input."""
    lane: tuple[str, ...] = ()
    """Two neighbouring places of the roadmap."""
    patience_s: float = 0.0
    """[s] of simulated time for which it waits to take effect. Meanwhile it is put off if it
    cannot begin, and renewed whenever its duration runs out."""
    center: str | tuple[float, ...] = ''
    """A place, or x and y [m] on the robot's level."""
    period_s: float = 0.0
    """[s] from the start of one gap to the start of the next."""


FALLS, STANDS = 'falls', 'is unfit for work'
"""What a robot does while a failure lasts. One that has fallen is helped up afterwards."""
MEND, DEAD_SPOT, ROAMING = 'mend', 'dead_spot', 'roaming'
FELL = ', fell'
"""Ends the `detail` of `InjectFailure`, which has no field for it, if the robot has fallen."""
ROAMING_PERIOD_S = 60.0
SENSORS = ('odometry', 'imu', 'joints', 'battery')
"""Those that can fail; the first is the usual one."""
SENSOR = frozenset({'sensor'})
ERRORS = Severity("error, as a multiple of the sensor's normal error", '', usual=30.0, most=1e4)
CLOCK_ERROR = Severity("error of the clock's rate", '%', usual=1.0, most=50.0)

KINDS = (
    FailureKind(
        'push',
        "The robot's torso is pushed",
        Lasts.AN_INSTANT,
        Severity('impulse', 'N s', usual=20.0, most=500.0),
        frozenset({'direction'}),
        without_physics=FALLS,
    ),
    FailureKind(
        'torque_loss',
        'The motors deliver only part of their torque',
        severity=Severity('share that is lost', '', usual=0.7, most=1.0),
        takes=frozenset({'joints'}),
        without_physics=FALLS,
    ),
    FailureKind(
        'locked_joint',
        'The named joints are locked; by default, the left knee',
        takes=frozenset({'joints'}),
        without_physics=FALLS,
    ),
    FailureKind(
        'payload_shift',
        "A load on the robot's back slips to the left",
        severity=Severity('load', 'kg', usual=4.0, most=30.0),
        without_physics=FALLS,
    ),
    FailureKind(
        'slippery_floor',
        'The feet lose their grip',
        severity=Severity('share of the friction that is lost', '', usual=0.8, most=1.0),
        without_physics=FALLS,
    ),
    FailureKind(
        'battery_fault',
        'The battery loses charge at once',
        Lasts.AN_INSTANT,
        Severity('share of a full battery', '', usual=0.4, most=1.0),
    ),
    FailureKind(
        'brown_out',
        "The voltage sags under load, which reduces the motors' torque",
        severity=Severity('resistance between battery and motors', 'ohm', usual=5.0, most=20.0),
        without_physics=FALLS,
    ),
    FailureKind(
        'thermal_throttle',
        "The computer is throttled, so the walking policy's outputs are late",
        severity=Severity('delay', 'ms', usual=60.0, most=500.0),
        without_physics=FALLS,
    ),
    FailureKind(
        'fan_failure',
        'The computer overheats: the robot uses ever smaller models, and then stops',
        severity=Severity('temperature', 'C', usual=105.0, most=150.0),
        without_physics=STANDS,
    ),
    FailureKind(
        'poisoned_weights',
        "The best walking model's weights are corrupted, so its outputs are NaN",
        without_physics=STANDS,
    ),
    FailureKind(
        'model_kill', 'The process of the best walking model is killed', without_physics=STANDS
    ),
    FailureKind(
        'memory_pressure',
        'The computer has only enough memory for the smallest walking model',
        without_physics=STANDS,
    ),
    FailureKind(
        'cpu_starvation',
        'The inference node (`ladders`) or the walking policy (`walks_by`) loses processor time',
        severity=Severity('share that is lost', '', usual=0.8, most=1.0),
        without_physics=STANDS,
    ),
    FailureKind(
        'sensor_dropout', 'A sensor stops publishing', takes=SENSOR, without_physics=STANDS
    ),
    FailureKind(
        'sensor_freeze',
        'A sensor keeps repeating its last reading',
        takes=SENSOR,
        without_physics=STANDS,
    ),
    FailureKind(
        'sensor_bias',
        'A sensor has a constant offset',
        severity=ERRORS,
        takes=SENSOR,
        without_physics=STANDS,
    ),
    FailureKind(
        'sensor_drift',
        "A sensor's offset grows by the given error in every 10 s",
        severity=ERRORS,
        takes=SENSOR,
        without_physics=STANDS,
    ),
    FailureKind(
        'sensor_noise',
        "A sensor's readings are noisy",
        severity=ERRORS,
        takes=SENSOR,
        without_physics=STANDS,
    ),
    FailureKind('sensor_nan', "A sensor's readings are NaN", takes=SENSOR, without_physics=STANDS),
    FailureKind('camera_blackout', "The head camera's images are black, so nothing is detected"),
    FailureKind(
        'partition',
        'The robot is cut off from the others, alone or with the named robots',
        Lasts.AS_TOLD,
        takes=frozenset({'companions'}),
    ),
    FailureKind(
        'radio_range',
        "The radio's range shrinks, which cuts off the robots beyond it",
        severity=Severity('range', 'm', usual=4.0, most=1000.0),
    ),
    FailureKind('occlusion', 'Walls and shelves block the radio between this robot and others'),
    FailureKind(
        DEAD_SPOT,
        'No robot has radio around a center, the middle of a lane, or else where this robot is',
        severity=Severity('radius', 'm', usual=1.5, most=1000.0),
        takes=frozenset({'center', 'lane'}),
    ),
    FailureKind(
        ROAMING,
        f'The radio drops out now, and once in every period; by default {ROAMING_PERIOD_S:g} s',
        severity=Severity('length of each gap', 's', usual=3.0, most=600.0),
        takes=frozenset({'period_s'}),
    ),
    FailureKind(
        'message_loss',
        'Some messages to and from the robot are lost',
        severity=Severity('share that is lost', '', usual=0.3, most=1.0),
    ),
    FailureKind(
        'message_delay',
        'Messages to and from the robot are delayed',
        severity=Severity('delay', 'ms', usual=100.0, most=5000.0),
    ),
    FailureKind(
        'low_bandwidth',
        'The radio has little bandwidth, so messages queue or are dropped',
        severity=Severity('bandwidth in each direction', 'kB/s', usual=2.0, most=1e5),
    ),
    FailureKind(
        'blocked_aisle',
        'Crates block the named lane, or else the lane ahead of the robot',
        takes=frozenset({'lane'}),
    ),
    FailureKind(
        'jammed_door',
        'A door jams in the named lane, or else in the lane ahead of the robot',
        takes=frozenset({'lane'}),
    ),
    FailureKind(
        'slow_disk',
        'The disk is slow, which delays everything that waits for a write',
        severity=Severity('delay of each write', 'ms', usual=200.0, most=5000.0),
    ),
    FailureKind(
        'fast_clock',
        "The steady clock runs fast, so the robot's leases end early",
        severity=CLOCK_ERROR,
    ),
    FailureKind(
        'slow_clock',
        "The steady clock runs slow, so the robot's leases last too long",
        severity=CLOCK_ERROR,
    ),
    FailureKind('process_kill', "The robot's process is killed", Lasts.AN_INSTANT),
    FailureKind(
        'process_pause', "The robot's process is frozen, and then continues", Lasts.AS_TOLD
    ),
    FailureKind(MEND, "Clears all of the robot's failures", Lasts.AN_INSTANT),
)
FAILURES: Mapping[str, FailureKind] = {kind.name: kind for kind in KINDS}
"""By name, in the order in which they are shown."""
INPUTS = (
    'odometry',
    'battery',
    'neighbours',
    'people',
    'objects',
    'sightings',
    'is_holding',
    'scan',
    'is_fallen',
    'is_sitting',
    'level',
    'camera',
    'limits',
)
"""The inputs of a body that can fail in virtual time; the first is the usual one."""
INPUT_KINDS = (
    FailureKind('input_silent', 'An input sends nothing', takes=SENSOR),
    FailureKind(
        'input_late',
        "An input's readings arrive late, with their true stamps",
        severity=Severity('delay', 's', usual=2.0, most=600.0),
        takes=SENSOR,
    ),
    FailureKind('input_frozen', 'An input repeats its last reading and stamp', takes=SENSOR),
    FailureKind(
        'input_other_clock',
        "An input is stamped by a clock that is behind the robot's",
        severity=Severity('offset', 's', usual=600.0, most=1e9),
        takes=SENSOR,
    ),
    FailureKind(
        'camera_turned',
        "The head with a scenario's `sensors.camera` looks to the left, and reports that",
        severity=Severity('angle', 'rad', usual=1.3, most=3.1),
    ),
)
"""These exist only in virtual time."""
INPUT_FAILURES: Mapping[str, FailureKind] = {kind.name: kind for kind in INPUT_KINDS}
ALL_FAILURES = {**FAILURES, **INPUT_FAILURES}
WITHOUT_PHYSICS = {kind.name: kind.without_physics for kind in KINDS if kind.without_physics}
NEED_WALKING = frozenset(
    {'torque_loss', 'locked_joint', 'slippery_floor', 'brown_out', 'thermal_throttle'}
    | {'poisoned_weights', 'model_kill', 'memory_pressure', 'cpu_starvation', 'sensor_freeze'}
)
"""The failures that may have no effect on a robot that stands."""
MOST_PATIENCE_S = 3600.0

ALWAYS = frozenset({'robot', 'failure', 'severity', 'duration_s', 'patience_s'})
"""Fields that every failure may have, or that have checks of their own."""
PARAMETERS = {'with': 'companions'} | {
    name: name for name in ('sensor', 'lane', 'patience_s', 'center', 'period_s')
}
"""Fields that travel in the `parameters` of muster_msgs/InjectFailure, by their names there."""


def severity_of(wanted: Failure) -> float:
    """The severity that is asked for, or else the usual one; 0 where there is none to choose."""
    severity = ALL_FAILURES[wanted.failure].severity
    return wanted.severity or (severity.usual if severity else 0.0)


def renewed_duration(wanted: Failure, waited_s: float) -> float:
    """[s] that a failure lasts in all, if it has waited for so long to take effect."""
    if not (wanted.duration_s and wanted.patience_s):
        return wanted.duration_s or math.inf
    return waited_s - waited_s % wanted.duration_s + wanted.duration_s


def parameters_of(wanted: Failure) -> str:
    """The fields that `PARAMETERS` names, as JSON."""
    given = {name: getattr(wanted, field) for name, field in PARAMETERS.items()}
    return json.dumps({name: value for name, value in given.items() if value})


def read_parameters(text: str) -> dict[str, Any]:
    """The same fields, from JSON; ValueError says what is wrong with it."""
    given = json.loads(text or '{}')
    if not isinstance(given, dict) or not given.keys() <= PARAMETERS.keys():
        raise ValueError(f'may have the names {", ".join(PARAMETERS)}')
    read: dict[str, Any] = {
        PARAMETERS[name]: tuple(map(str, value)) if isinstance(value, list) else str(value)
        for name, value in given.items()
    }
    for name in sorted(given.keys() & {'patience_s', 'period_s'}):
        if type(given[name]) not in (int, float):
            raise ValueError(f'{name} must be a number of seconds')
        read[name] = float(given[name])
    if isinstance(given.get('center'), list):
        read['center'] = tuple(given['center'])
    return read


def offences(wanted: Failure) -> Iterator[tuple[str, str]]:
    """What is wrong with a request: the field, and in words that follow its name why it cannot be
    and what could."""
    kind = ALL_FAILURES.get(wanted.failure)
    if kind is None:
        yield 'failure', f'is {wanted.failure!r}, but failures are {", ".join(ALL_FAILURES)}'
        return
    yield from _severity_offences(kind, wanted.severity)
    yield from _duration_offences(kind, wanted.duration_s)
    for field in fields(wanted):
        if getattr(wanted, field.name) and field.name not in ALWAYS | kind.takes:
            yield field.name, f'means nothing to {kind.name}: leave it out'
    if not math.isfinite(wanted.direction):
        yield 'direction', f'is {wanted.direction}, but must be an angle in radians'
    if not 0.0 <= wanted.patience_s <= MOST_PATIENCE_S:
        yield 'patience_s', f'is {wanted.patience_s:g}, but must be 0 to {MOST_PATIENCE_S:g} s'
    if len(wanted.lane) not in (0, 2):
        yield 'lane', f'is {", ".join(wanted.lane)}, but must be two neighbouring places'
    sensors = INPUTS if kind.name in INPUT_FAILURES else SENSORS
    if wanted.sensor not in ('', *sensors):
        yield 'sensor', f'is {wanted.sensor!r}, but sensors are {", ".join(sensors)}'
    yield from _outage_offences(wanted)


def _outage_offences(wanted: Failure) -> Iterator[tuple[str, str]]:
    center, period_s = wanted.center, wanted.period_s or ROAMING_PERIOD_S
    if center and not (isinstance(center, str) or _is_point(center)):
        yield 'center', f'is {center}, but must be a place, or x and y in metres'
    if wanted.failure == DEAD_SPOT and center and wanted.lane:
        yield 'center', 'is given together with a lane: leave one of them out'
    if wanted.failure == ROAMING and not (gap_s := severity_of(wanted)) < period_s < math.inf:
        yield 'period_s', f'is {period_s:g}, but must be more than the gap of {gap_s:g} s'


def _is_point(given: object) -> bool:
    if not (isinstance(given, tuple | list) and len(given) == 2):
        return False
    return all(isinstance(one, int | float) and abs(one) < math.inf for one in given)


def _severity_offences(kind: FailureKind, given: float) -> Iterator[tuple[str, str]]:
    severity = kind.severity
    if severity is None:
        if given:
            yield 'severity', f'means nothing to {kind.name}: leave it out'
    elif not 0.0 <= given <= severity.most:
        most = f'{severity.most:g} {severity.unit}'.rstrip()
        what = f'the severity of {kind.name} ({severity.what})'
        yield 'severity', f'is {given:g}, but {what} is more than 0 and at most {most}'


def _duration_offences(kind: FailureKind, given: float) -> Iterator[tuple[str, str]]:
    if not 0.0 <= given < math.inf:
        yield 'duration_s', f'is {given:g}, but must be seconds'
    elif given and kind.lasts is Lasts.AN_INSTANT:
        yield 'duration_s', f'means nothing to {kind.name}, which is over at once: leave it out'
    elif not given and kind.lasts is Lasts.AS_TOLD:
        yield 'duration_s', f'is missing or 0, but {kind.name} must end: give it seconds'
