# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rules about which loads a mission holds, shared by the ledger, the planner and the robots."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from functools import lru_cache
from itertools import dropwhile

import msgspec

from muster.core.parameters import is_too_deep, read_parameters
from muster.core.types import LEVEL_MARK, WAITS, Cargo, ConfigurationError, Step, Stop, TaskSpec

PICK, DROP = 'pick', 'drop'
"""Kinds of steps between which the robot carries a load."""
CARRY = 'carry_parcel'
"""The kind of task or step that picks a load and drops it."""
CARRY_TOGETHER = 'carry_together'
HANDLING = (PICK, DROP, CARRY, CARRY_TOGETHER)
"""All kinds that move loads."""
PARCEL = 'parcel'
"""The task parameter that names a load."""
LOADS = 'loads'
"""The quantity by which a robot states how many loads it can hold at once."""
LIES_AT_M = 1.0
"""[m] within which a load counts as lying at a place."""
TRAIL_M = 2.0
"""[m] between two reports of a carried load's position, by which it is found if its robot dies."""
UNNAMED = 'unnamed load'
"""As `SkillStep.carries`, a load that the robot cannot recognise. It is named after its task."""
LAST_SEEN = 'parcel_last_seen'
"""The parameter in which the ledger gives a skill a `LastSeen`."""
ACCESS = 'station_access'
"""The parameter in which the ledger gives a body an `Access`. No skill gets it."""
TRANSFERS = TO_ROBOT, FROM_ROBOT = 'to_robot', 'from_robot'
"""The values of `Step.transfer` with which a robot must stand at the machine."""
FIRST_PICKED = 'first_picked'
"""The value with which a drop sets down only the load that the robot has held longest."""
_KEEPS_HANDS = ('go_to', *WAITS)
_NOT_PERFORMED = ('skipped', 'failed')


class LoadEvent:
    """The values of `Cargo.event`. They are strings, so that a later release can add more."""

    PICKED, CARRIED, DELIVERED = 'picked', 'carried', 'delivered'
    LOST = 'lost'
    """It has slipped from the hands on the way."""
    LEFT = 'left'
    """Its attempt has ended early."""
    MISSING = 'missing'
    """A later attempt has looked where it was last known to be, and has not found it."""
    RELEASED = 'released'
    """A person or another skill has emptied the hands at a stop."""
    FOUND, REMOVED = 'found', 'removed'
    """An operator says that it lies at a place, or has left the site."""
    REPORTED = 'reported'
    """No robot has moved it, but a station, a vehicle or a mission has named it."""
    SEEN, ABSENT = 'seen', 'absent'
    """A robot has seen it at a station, or has looked for it there in vain."""
    REMAINS = 'remains'
    """A robot has left a station with its own load, and still sees this one there."""
    BARRED_TAKE, BARRED_PUT = 'barred take', 'barred put'
    """A step has to grasp or release at a station where it is not admitted."""


IN_HANDS = (LoadEvent.PICKED, LoadEvent.CARRIED)
UNDER_WAY = (*IN_HANDS, LoadEvent.LOST, LoadEvent.LEFT, LoadEvent.MISSING)
"""The events after which a load has yet to be delivered."""
FINDINGS = (
    LoadEvent.SEEN,
    LoadEvent.ABSENT,
    LoadEvent.REMAINS,
    LoadEvent.BARRED_TAKE,
    LoadEvent.BARRED_PUT,
)
"""The events that move nothing, and belong to no history. Their `step` is the one that ran."""


class LastSeen(msgspec.Struct, frozen=True):
    """Where the team last knew a load to be."""

    spots: tuple[Stop, ...]
    is_under_way: bool
    """Its delivery was interrupted, so the robot looks here before it tries the first stop."""
    time: float = 0.0
    """[s] team time."""
    is_in_hands: bool | msgspec.UnsetType = msgspec.UNSET
    """A robot was last known to hold it, and may still do so."""


class Access(msgspec.Struct, frozen=True, omit_defaults=True):
    """What the ledger adds to a step for the body's hands. Most steps need nothing."""

    admitted: tuple[str, ...] = ()
    """The stations at which it may work, besides its stops."""
    source: str = ''
    """The station that has its load, if that is not its first stop."""
    container: str = ''
    """Into which it is to drop."""
    packed: tuple[str, ...] = ()
    """Loads that take no room at its destination, because they are in a container."""
    was_full: bool = False
    """An earlier attempt has seen the destination full."""
    containers: dict[str, Stop | None] = {}
    """Loads that are known to be containers, each with where it lies unless it is carried."""


NO_ACCESS = Access()


class _Granted(msgspec.Struct, rename={'access': ACCESS}):
    access: Access = NO_ACCESS


def access_in(parameters: str) -> Access:
    """Return what the ledger has added to a step's parameters."""
    if ACCESS not in parameters or is_too_deep(parameters):
        return NO_ACCESS
    try:
        return msgspec.json.decode(parameters, type=_Granted).access
    except (msgspec.DecodeError, RecursionError):
        return NO_ACCESS  # A user's skill may take any text.


def with_access(parameters: str, access: Access = NO_ACCESS) -> str:
    """Return a step's parameters with this access in place of any other."""
    if access == access_in(parameters) or (given := read_parameters(parameters)) is None:
        return parameters
    given.pop(ACCESS, None)
    given |= {} if access == NO_ACCESS else {ACCESS: msgspec.to_builtins(access)}
    return json.dumps(given) if given else ''


class _Hint(msgspec.Struct, rename={'last_seen': LAST_SEEN}):
    last_seen: LastSeen | None = None


def last_seen(spec: TaskSpec) -> LastSeen | None:
    """Return what the ledger has added to a task about the position of its load."""
    try:
        return msgspec.json.decode(spec.parameters or '{}', type=_Hint).last_seen
    except (msgspec.DecodeError, RecursionError) as error:
        raise ConfigurationError(f'parameters: {error}') from error


def split_hint(spec: TaskSpec) -> tuple[TaskSpec, LastSeen | None]:
    """Return a task without what the ledger has added, and the position of its load."""
    if ACCESS in spec.parameters:
        spec = msgspec.structs.replace(spec, parameters=with_access(spec.parameters))
    try:
        hint = last_seen(spec) if LAST_SEEN in spec.parameters else None
    except ConfigurationError:
        hint = None  # A user's skill may take any text.
    if hint is None or (given := read_parameters(spec.parameters)) is None:
        return spec, None
    given.pop(LAST_SEEN, None)
    return msgspec.structs.replace(spec, parameters=json.dumps(given)), hint


def hint_for_skill(spec: TaskSpec) -> LastSeen | None:
    """Return where a skill is to look for its load, besides its first stop."""
    seen, access = split_hint(spec)[1], access_in(spec.parameters)
    if access.source:
        return LastSeen((Stop(access.source),), True, seen.time if seen else 0.0)
    return seen


def in_words(report: Cargo) -> str:
    """Return the place or position of a report as `muster submit` takes it; '' if it has none."""
    at = report.at
    if report.place or at is None:
        return report.place
    return f'{at.x:.1f},{at.y:.1f}' + (at.level and f'{LEVEL_MARK}{at.level}')


def capacity_of(quantities: Mapping[str, float]) -> int:
    """Return how many loads a robot with these quantities can hold."""
    return max(1, int(quantities.get(LOADS, 1)))


@lru_cache(maxsize=256)
def named_load(parameters: str) -> str:
    """Return the load that a task's or step's parameters name, or '' if they name none."""
    return str((read_parameters(parameters) or {}).get(PARCEL) or '')


def open_picks(steps: Sequence[Step], index: int) -> tuple[int, ...]:
    """Return the steps whose loads the robot holds when `steps[index]` begins, oldest first."""
    return tuple(pick for pick in _undropped(steps, index) if not steps[pick].is_handed_over)


def picks_to_drop(steps: Sequence[Step], index: int) -> tuple[int, ...]:
    """Return those of `open_picks` that `steps[index]` sets down if it names no load."""
    is_one = index < len(steps) and steps[index].transfer == FIRST_PICKED
    picks = _undropped(steps, index)[: 1 if is_one else None]
    return tuple(pick for pick in picks if not steps[pick].is_handed_over)


def first_picked(steps: Sequence[Step], index: int) -> int | None:
    """Return the oldest pick that no drop before `steps[index]` has closed."""
    return min(_undropped(steps, index), default=None)


def is_needless_drop(steps: Sequence[Step], index: int) -> bool:
    """Return whether receivers have already taken all that a step was to set down."""
    picks = set(_undropped(steps, index)) - set(_undropped(steps, index + 1))
    return bool(picks) and all(steps[pick].is_handed_over for pick in picks)


def _undropped(steps: Sequence[Step], index: int) -> tuple[int, ...]:
    """Return the picks before a step that no drop has closed.

    A drop sets everything down unless it names a load. It then closes the pick of that name, or
    else the newest pick without a name. With `FIRST_PICKED` it closes the oldest.
    """
    held: list[int] = []
    for number, step in enumerate(steps[:index]):
        if step.status in _NOT_PERFORMED:
            continue
        if step.kind == PICK:
            held.append(number)
        elif step.kind == DROP and (name := named_load(step.parameters)):
            by_name = {named_load(steps[pick].parameters): pick for pick in held}
            held = [pick for pick in held if pick != by_name.get(name, by_name.get(''))]
        elif step.kind == DROP:
            held = held[1:] if step.transfer == FIRST_PICKED else []
    return tuple(held)


def delivered_by(steps: Sequence[Step], index: int) -> list[int]:
    """Return the steps that have taken up the loads which `steps[index]` delivers."""
    if steps[index].kind in (CARRY, CARRY_TOGETHER):
        return [] if steps[index].status in _NOT_PERFORMED else [index]
    return sorted(set(open_picks(steps, index)) - set(open_picks(steps, index + 1)))


def delivery_of(steps: Sequence[Step], pick: int) -> int | None:
    """Return the step that sets down the load of an earlier one, if any does."""
    ends = (index for index in range(len(steps)) if steps[index].kind in HANDLING)
    return next((index for index in ends if pick in delivered_by(steps, index)), None)


def with_default_transfers(spec: TaskSpec, spares_own_loads: bool = True) -> TaskSpec:
    """Read `dispense` and `ingest` as Open-RMF does, unless the mission picks the load itself, or
    the machine fills one of the mission's own loads. If a robot has as many drops ahead as it
    holds loads, give each drop one."""
    steps, place, is_loaded = list(spec.steps), '', False
    for index, step in enumerate(spec.steps):
        place = (step.stops[-1].group or step.stops[-1].place) if step.stops else place
        if step.command == 'dispense' and place and not step.transfer:
            later = (
                one for one in steps[index:] if one.kind in HANDLING or one.command == 'ingest'
            )
            following = next(later, None)
            is_filling = spares_own_loads and _fills_own_load(spec.steps, index)
            if (following.command if following else place == step.station) and not is_filling:
                steps[index] = msgspec.structs.replace(step, transfer=TO_ROBOT)
        elif step.command == 'ingest' and is_loaded and not step.transfer:
            steps[index] = msgspec.structs.replace(step, transfer=FROM_ROBOT)
        is_loaded |= steps[index].transfer == TO_ROBOT
    for index in (n for n, step in enumerate(steps) if step.kind == DROP and not step.transfer):
        if 1 < _drops_in_a_row(steps[index:]) == len(_undropped(steps, index)):
            steps[index] = msgspec.structs.replace(steps[index], transfer=FIRST_PICKED)
    return (
        spec if spec.steps == tuple(steps) else msgspec.structs.replace(spec, steps=tuple(steps))
    )


def _fills_own_load(steps: Sequence[Step], index: int) -> bool:
    """Return whether a command's mission has left a load at its station, and does not walk on to
    a machine or a person who could receive another."""
    place, is_left = '', False
    for step in steps[:index]:
        place = (step.stops[-1].group or step.stops[-1].place) if step.stops else place
        if step.kind in HANDLING and place == steps[index].station:
            is_left = step.kind != PICK
    onward = dropwhile(lambda one: not one.stops, steps[index + 1 :])
    return is_left and not any(one.kind == 'confirm' or one.command == 'ingest' for one in onward)


def _drops_in_a_row(steps: Sequence[Step]) -> int:
    """Count the first drops that each need a load, up to a step that may bring another."""
    count = 0
    for step in steps:
        if step.kind == DROP and step.stops and not (step.when or named_load(step.parameters)):
            count += 1
        elif step.kind not in _KEEPS_HANDS and (not step.command or step.transfer in TRANSFERS):
            break
    return count


def takes_from_hands(step: Step) -> bool:
    """Return whether a step is a command that takes the load of the waiting robot."""
    return step.transfer == FROM_ROBOT or (step.command == 'ingest' and not step.transfer)


def most_held(steps: Sequence[Step]) -> int:
    """Return the most loads that a robot holds at once during a mission."""
    fetches = (index for index, step in enumerate(steps) if step.kind in (PICK, CARRY))
    return max((len(open_picks(steps, index)) + 1 for index in fetches), default=0)
