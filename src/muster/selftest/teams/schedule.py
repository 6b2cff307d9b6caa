# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the faults of a team's run."""

from __future__ import annotations

import random
from collections.abc import Callable
from functools import partial
from typing import TypeAlias

from muster.core.types import RobotId
from muster.simulation.faults import (
    FILE_CHANGES,
    BadWeather,
    BodyFault,
    Crash,
    DeafLink,
    DiskFailure,
    Fault,
    HomeStay,
    LateConfirmation,
    LostLog,
    LostMajority,
    OldRelease,
    OtherFiles,
    Partition,
    Pinning,
    Replacement,
    ReusedId,
    Revocation,
    SlowDisk,
    Stall,
    TeamPause,
    ThinNetwork,
    Visit,
    WrongClock,
)

STOLEN = 0.2
"""Share of the runs in which robots have keys, and one loses them for a while."""

STEERED = 0.3
"""Share of the runs in which the team has to pause, and a robot to go home."""

SENT = 0.5
"""Share of the runs of several squads in which robots are sent to another one."""

REPLACED = 0.3
"""Share of the runs of several squads in which a robot leaves, and another joins in its name."""

WIPED = 0.3
"""Share of the runs of one squad with fixed members in which a robot loses its log."""

UPGRADED = 0.15
"""Share of the runs that begin with robots of the release before."""
MISTAKEN = 0.25
"""Share of the runs in which robots get other files, and of those in which an id is reused."""
MISTIMED = 0.15
"""Share of the runs in which a robot boots with a wrong wall clock."""
RECOVERED = 0.4
"""Share of the runs of one squad with fixed members, logs and release that lose their majority."""
UNCONFIRMED = 0.15
"""Share of the runs in which a mission waits long for a confirmation."""
CLOCK_ERRORS_S = (-1.8e9, -86_400.0, 3600.0, 5e6, 3.2e8)
_Squad: TypeAlias = tuple[RobotId, ...]


def draw_schedule(
    rng: random.Random,
    robots: tuple[RobotId, ...],
    quiet_from_s: float,
    until_s: float,
    squads: int = 1,
) -> tuple[Fault, ...]:
    """A random schedule, sparse or dense, that ends in quiet.

    Every fault is over by `quiet_from_s`, but for one robot that may be away until `until_s`, and
    for most of one squad, which may be away for longer still: what they had must be done by
    others, and nothing happens that would set their work free by chance.
    """
    faults: list[Fault] = []
    absences: list[Fault] = []
    mean_gap_s = rng.choice((0.7, 1.5, 3.0, 6.0))
    at = 2.0
    while True:
        at += rng.expovariate(1.0 / mean_gap_s)
        lasts_s = rng.choice((0.3, 1.0, 3.0, 8.0)) * rng.uniform(0.5, 1.5)
        if at + lasts_s >= quiet_from_s:
            break
        faults.append(_draw(rng, robots, round(at, 3), round(lasts_s, 3)))
    part = partial(_draw_part, rng, quiet_from_s)
    any_squad = partial(_draw_squad, rng, robots, squads)
    if len(robots) > 2 and rng.random() < 0.3:
        faults += _draw_scattering(rng, robots, part(0.2, 0.4), part(0.45))
    if squads > 1 and rng.random() < 0.6:
        faults.append(_draw_loss_of_squad(rng, part(0.2, 0.7), any_squad(), quiet_from_s))
    if len(robots) > 2 and rng.random() < 0.5:
        at = part(0.7, 1.0)
        absences.append(_draw_absence(rng, robots, at, round(until_s - at, 3)))
    if len(robots) > 1 and rng.random() < 0.3:
        span = part(0.1, 0.6), part(0.3)
        faults.append(ThinNetwork(*span, rng.choice((1500.0, 3000.0, 5000.0)) * len(robots)))
    if squads == 1 and len(robots) > 2 and rng.random() < 0.5:
        faults += _draw_turnover(rng, robots, part)
    if squads > 1 and rng.random() < 0.5:
        faults.append(_draw_loss_of_majority(rng, part(0.1, 0.8), any_squad(), until_s))
    if len(robots) > 2 and rng.random() < STOLEN:
        faults.append(Revocation(part(0.1, 0.7), part(0.05, 0.3), rng.choice(robots)))
    if rng.random() < STEERED:
        at, lasts_s = part(0.1, 0.6), part(0.05, 0.3)
        faults.append(TeamPause(at, lasts_s, rng.random() < 0.5))
        faults.append(HomeStay(round(0.7 * at, 3), lasts_s, rng.choice(robots)))
    if squads > 1 and rng.random() < 0.5:
        span = part(0.1, 0.6), part(0.05, 0.3)
        name = rng.choice((rng.choice(robots), f'squad_{rng.randint(1, squads)}'))
        faults.append(Pinning(*span, name))
    if squads > 1 and rng.random() < SENT:
        for robot in rng.sample(robots, rng.randint(1, 3)):  # It may be sent to its own squad.
            span = part(0.1, 0.9), part(0.05, 0.5)
            faults.append(Pinning(*span, robot, f'squad_{rng.randint(1, squads)}'))
    is_fixed = squads == 1 and not any(isinstance(one, Visit | Replacement) for one in faults)
    if is_fixed and len(robots) > 1 and rng.random() < WIPED:
        span = part(0.1, 0.6), part(0.01, 0.15)
        faults.append(LostLog(*span, rng.choice(robots), rng.random() < 0.5))
    if rng.random() < UPGRADED:
        for robot in rng.sample(robots, min(len(robots), 2)):
            faults.append(OldRelease(part(0.1, 0.8), part(0.05), robot))
    span = part(0.1, 0.6), part(0.1, 0.3)
    if rng.random() < MISTAKEN:
        some = tuple(sorted(rng.sample(robots, rng.randint(1, len(robots)))))
        faults.append(OtherFiles(*span, some, rng.choice(FILE_CHANGES)))
    if rng.random() < MISTAKEN:
        faults.append(ReusedId(*span))
    if len(robots) > 2 and rng.random() < MISTIMED:
        span = part(0.3, 0.6), part(0.3)
        faults.append(WrongClock(*span, rng.choice(robots), rng.choice(CLOCK_ERRORS_S)))
    if rng.random() < UNCONFIRMED:
        faults.append(LateConfirmation(part(0.02, 0.3), part(0.7)))
    is_fixed &= not any(isinstance(one, LostLog | OldRelease) for one in faults)
    if is_fixed and len(robots) > 2 and rng.random() < RECOVERED:
        at = part(0.2, 0.7)
        survivors = tuple(sorted(rng.sample(robots, rng.randint(1, len(robots) // 2))))
        faults.append(LostMajority(at, round(quiet_from_s - at, 3), survivors, rng.random() < 0.5))
    if 1 < squads <= len(robots) // 3 and rng.random() < REPLACED:
        faults.append(Replacement(part(0.1, 0.7), part(0.2), rng.choice(robots)))
    return (*faults, *absences)


def _draw_part(rng: random.Random, whole_s: float, least: float, most: float = 0.0) -> float:
    """[s] a share of some time: a fixed one, or a random one between two bounds."""
    return round((rng.uniform(least, most) if most else least) * whole_s, 3)


def _draw_loss_of_squad(rng: random.Random, at: float, squad: _Squad, until_s: float) -> Fault:
    """A whole squad is off, or out of reach, perhaps for so long that its work goes elsewhere."""
    lasts_s = round(rng.choice((0.2, 0.5, 1.0)) * (until_s - at), 3)
    return rng.choice((Crash(at, lasts_s, squad), Partition(at, lasts_s, squad)))


def _draw_loss_of_majority(rng: random.Random, at: float, squad: _Squad, until_s: float) -> Fault:
    """Most robots of a squad are off for so long that the others are of no use there. When they
    are back, their squad may be no more."""
    lost = tuple(sorted(rng.sample(squad, len(squad) // 2 + 1)))
    return Crash(at, round(until_s + rng.uniform(0.0, 20.0) - at, 3), lost)


def _draw_squad(rng: random.Random, robots: tuple[RobotId, ...], squads: int) -> _Squad:
    number = rng.randrange(squads)
    return tuple(
        robot for place, robot in enumerate(robots) if place * squads // len(robots) == number
    )


def _draw_turnover(
    rng: random.Random, robots: tuple[RobotId, ...], part: Callable[[float, float], float]
) -> list[Fault]:
    """Robots that come and go. Some are there all the time: a name goes on to another machine only
    once the first has left, which takes a quorum."""
    times = [part(0.1, 0.7) for _ in range(rng.randint(1, 4))]
    names = rng.sample(robots, len(robots) // 2)
    faults: list[Fault] = []
    for number, at in enumerate(times):
        lasts_s = part(0.1, 0.3)
        if names and rng.random() < 0.5:
            faults.append(Replacement(at, lasts_s, names.pop()))
        else:
            faults.append(Visit(at, lasts_s, f'guest_{number}'))
    return faults


def _draw(rng: random.Random, robots: tuple[RobotId, ...], at: float, lasts_s: float) -> Fault:
    robot = rng.choice(robots)
    several = tuple(sorted(rng.sample(robots, rng.randint(1, len(robots)))))
    kinds = ['crash', 'crash', 'weather', 'slow disk', 'broken disk', 'stall', 'body']
    if len(robots) > 1:
        kinds += ['partition', 'partition', 'deaf', 'power cut']
    match rng.choice(kinds):
        case 'crash':
            return Crash(at, lasts_s, (robot,), rng.random() < 0.5)
        case 'power cut':
            return Crash(at, lasts_s, several, rng.random() < 0.5)
        case 'partition':
            side = several if len(several) < len(robots) else (robot,)
            return Partition(at, lasts_s, side)
        case 'deaf':
            sender, listener = rng.sample(robots, 2)
            return DeafLink(at, lasts_s, sender, listener)
        case 'weather':
            loss, duplication = rng.uniform(0.05, 0.4), rng.uniform(0.0, 0.3)
            delay_s = rng.choice((0.0, 0.05, 0.3, 2.0))
            return BadWeather(at, lasts_s, round(loss, 3), round(duplication, 3), delay_s)
        case 'broken disk':
            return DiskFailure(at, lasts_s, robot)
        case 'slow disk':
            return SlowDisk(at, lasts_s, several, round(rng.uniform(0.02, 0.5), 3))
        case 'stall':
            return Stall(at, lasts_s, robot)
        case _:
            return BodyFault(at, lasts_s, robot)


def _draw_scattering(
    rng: random.Random, robots: tuple[RobotId, ...], at: float, lasts_s: float
) -> list[Fault]:
    """Cuts that leave robots in pairs or by themselves, none of them with a majority."""
    size = 1 if len(robots) < 5 else rng.choice((1, 2))
    shuffled = rng.sample(robots, len(robots))
    part = {robot: place // size for place, robot in enumerate(shuffled)}
    bits = max(part.values()).bit_length()
    sides = (
        tuple(sorted(robot for robot in robots if part[robot] >> bit & 1)) for bit in range(bits)
    )
    return [Partition(at, lasts_s, side) for side in sides]


def _draw_absence(
    rng: random.Random, robots: tuple[RobotId, ...], at: float, lasts_s: float
) -> Fault:
    robot = rng.choice(robots)
    absences: tuple[Fault, ...] = (
        Crash(at, lasts_s, (robot,)),
        DiskFailure(at, lasts_s, robot),
        Stall(at, lasts_s, robot),
        BodyFault(at, lasts_s, robot),
        Partition(at, lasts_s, (robot,)),
    )
    return rng.choice(absences)
