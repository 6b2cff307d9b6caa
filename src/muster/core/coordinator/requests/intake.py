# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which requests the team can honour. What it cannot is refused at once, with the reason and the
remedy.

Accepting a task that nobody will ever be able to do would make it wait for ever, so everything
that can be known at intake is checked at intake: form, skill, capabilities and amounts, places,
times, predecessors, partners. Robots are judged by what they have when nothing is wrong with
them, and the roadmap with all lanes open: what is wrong today may be mended before the task's
turn.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator

import msgspec
import scipy

from muster.core.allocation.mission_profile import skill_of
from muster.core.allocation.outline import planned_work
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.coordinator.planning.site_rules import objections_of_rules
from muster.core.coordinator.requests.company import objections_to_company
from muster.core.coordinator.requests.hand_over_checks import is_order, meeting_flaws, order_flaws
from muster.core.coordinator.requests.job_checks import (
    label_flaws,
    mission_flaws,
    step_lists,
)
from muster.core.coordinator.requests.rescue import STAND_BY
from muster.core.coordinator.requests.station_checks import station_flaws
from muster.core.ledger.hand_over.parts import parts_of
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.receipts import task_number
from muster.core.loads import with_default_transfers
from muster.core.missions import CHARGE, from_step, step_spec
from muster.core.parameters import ACCEPTED_LEVELS, is_too_deep
from muster.core.rounds import round_flaws
from muster.core.services.learning.types.corrections import STATED, Corrections
from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.step_checks import NESTED_FOLLOW_UPS, has_follow_ups
from muster.core.task_fields import FIELDS
from muster.core.time_steps import EARLIEST_DATE, LATEST_DATE
from muster.core.transfer.messages import file_flaw
from muster.core.types import (
    HAND_OVER,
    MEET,
    MISSION,
    NOTICES,
    AcknowledgeAlert,
    ApplySite,
    NoteDelivery,
    Pose2D,
    Request,
    SetTime,
    Submit,
    TaskSpec,
    TaskState,
    separation,
)

MAX_REQUEST_BYTES = 16 * 1024
MAX_NOTICES_BYTES = 4096
"""Of a webhook's record of alerts and stops."""
MAX_NOTE_BYTES = 640
"""The size limit for requests whose content every snapshot and every status repeats."""
MAX_ID_LENGTH = 128
MAX_WORLD_BYTES = 64_000_000
_NUMBERS = [x for x in FIELDS.values() if x.most and x.name != 'robots_needed']
"""The team's size limits `robots_needed`, which `objections_to_company` checks."""
_ENCODER = msgspec.msgpack.Encoder()
_JSON_OBJECT = msgspec.json.Decoder(dict)


def flaw_in_form(request: Request) -> str:
    """Why a request cannot even be recorded; empty when it can. Depends on nothing but the
    request."""
    if not 1 <= len(request.request_id) <= MAX_ID_LENGTH:
        return (
            f'request_id must have 1 to {MAX_ID_LENGTH} characters, not {len(request.request_id)}'
        )
    try:
        size = len(_ENCODER.encode(request))
    except (UnicodeEncodeError, OverflowError, TypeError, ValueError, RecursionError) as error:
        return f'the request cannot be encoded: {error}'
    if size > MAX_REQUEST_BYTES:
        return (
            f'the request is {size} bytes long, but at most {MAX_REQUEST_BYTES} are allowed; '
            'hand large data to the skill by reference'
        )
    spec = getattr(getattr(request, 'schedule', request), 'spec', None)
    for step in (*spec.steps, *spec.on_cancel, *spec.on_failure) if spec is not None else ():
        if step.task is not None and has_follow_ups(step.task):  # Later checks are recursive.
            return NESTED_FOLLOW_UPS
    if isinstance(request, ApplySite) and (flaw := file_flaw(request.file, MAX_WORLD_BYTES)):
        return f'file: {flaw}'
    if isinstance(request, SetTime) and not EARLIEST_DATE <= request.to < LATEST_DATE:
        return f'to: {request.to}, but must be a moment from 2020 to 2199, in seconds since 1970'
    is_of_notices = isinstance(request, NoteDelivery) and request.delivery.name.endswith(NOTICES)
    most = MAX_NOTICES_BYTES if is_of_notices else MAX_NOTE_BYTES
    if isinstance(request, AcknowledgeAlert | NoteDelivery) and size > most:
        return f'the request is {size} bytes long, but one of its kind has {most} at most'
    return ''


def reason_to_refuse(
    request: Submit,
    config: CoordinatorConfig,
    ledger: Ledger,
    robots_at: Collection[Pose2D],
    now: float,
) -> str:
    """Why the team cannot do what is asked for; empty when it can.

    Parameters
    ----------
    robots_at : where the robots that could do it stand; empty when that is not known of all.
    now : node time [s].
    """
    for reason in _objections(request.spec, config, ledger, robots_at, now):
        return reason
    return ''


def _objections(
    spec: TaskSpec,
    config: CoordinatorConfig,
    ledger: Ledger,
    robots_at: Collection[Pose2D],
    now: float,
) -> Iterator[str]:
    yield from label_flaws(spec)
    if spec.load_kind and spec.load_kind not in config.load_kinds:
        known = ', '.join(sorted(config.load_kinds)) or 'none'
        yield f"load_kind: the team file's `load_kinds` has no {spec.load_kind!r}; known: {known}"
    if config.stations or spec.steps:
        yield from station_flaws(with_default_transfers(spec), config.stations)
    if spec.any_order:
        yield from round_flaws(spec)
    if spec.once or spec.keeps_load:
        yield 'once: only a step has such rules; submit a mission with this task as its step'
    if any(step.kind == MEET for steps in step_lists(spec).values() for step in steps):
        yield (
            f'steps: only the missions of a {HAND_OVER} have {MEET} steps, and they cannot be '
            f'submitted or changed alone; submit a {HAND_OVER}'
        )
    if not is_order(spec, config):
        yield from _objections_to_work(spec, config, ledger, robots_at, now)
        return
    yield from order_flaws(spec, config)
    yield from objections_to_places(spec, config, robots_at)
    yield from meeting_flaws(spec, config, ledger)
    for part in parts_of(spec):
        yield from _objections_to_work(part, config, ledger, (), now)


def _objections_to_work(
    spec: TaskSpec,
    config: CoordinatorConfig,
    ledger: Ledger,
    robots_at: Collection[Pose2D],
    now: float,
) -> Iterator[str]:
    yield from mission_flaws(spec)
    for field, steps in step_lists(spec).items():
        for index, step in enumerate(steps):
            if step.task is not None:
                reasons = _objections(step.task, config, ledger, (), 0.0)
                yield from (f'{field}[{index}].task.{reason}' for reason in reasons)
            elif step.is_skill:
                reasons = _objections_to_work(step_spec(spec, step, 0), config, ledger, (), now)
                yield from (f'{field}[{index}].{reason}' for reason in reasons)
            if not step.is_skill and (step.command or step.inputs):
                yield from (f'{field}[{index}].{x}' for x in _parameters(step_spec(spec, step, 0)))
    spec = from_step(spec, 0)
    skill = skill_of(spec, config.skills)
    if skill is None:
        known = ', '.join(sorted(config.skills)) or 'none'
        if spec.kind == MISSION:
            yield 'steps: a mission needs at least one'
        yield f'kind: no robot has a skill {spec.kind!r}; known: {known}'
        return
    is_for_vehicle = spec.robot in config.vehicles or VEHICLE in spec.capabilities
    if spec.kind == CHARGE and config.docks and not (config.vehicles and is_for_vehicle):
        yield f'kind: {CHARGE} is what robots do by themselves; they take turns at the docks'
    yield from _numbers(spec, now)
    if not skill.min_stops <= len(spec.stops) <= skill.max_stops:
        yield (
            f'stops: {spec.kind} takes {skill.min_stops} to {skill.max_stops}, '
            f'not {len(spec.stops)}'
        )
    yield from _energy(spec, config, ledger)
    yield from _parameters(spec)
    yield from _tools(spec, config)
    yield from _amounts(spec)
    yield from objections_to_company(spec, config, ledger)
    yield from objections_to_places(spec, config, robots_at)
    yield from objections_of_rules(spec, config, ledger, robots_at)
    yield from _predecessors(spec, ledger)


def _numbers(spec: TaskSpec, now: float) -> Iterator[str]:
    for field in _NUMBERS:
        name, value = field.name, getattr(spec, field.name)
        if field.least <= value <= field.most:
            continue
        if field.kind == 'count':
            yield f'{name}: {value}, but must be within {field.least} to {field.most}'
        elif not math.isfinite(value) or value < 0:
            yield f'{name}: {value}, but must be finite and not negative'
        elif value > field.most:
            yield f'{name}: {value:g}, but {field.most:g} is the most'
        else:
            yield f'{name}: {value:g}, but {field.least:g} is the least'
    if spec.deadline_is_soft and not spec.deadline_s:
        yield 'deadline_is_soft: true, but there is no deadline; give deadline_s'
    if spec.deadline_s and not spec.deadline_is_soft and spec.deadline_s <= now:
        yield (
            f'deadline_s: {spec.deadline_s:.1f} is past; it is {now:.1f} now; give a later one, '
            'or a soft one'
        )
    if spec.deadline_s and spec.deadline_s <= spec.earliest_start_s:
        yield (
            f'deadline_s: {spec.deadline_s:.1f} is not after earliest_start_s '
            f'({spec.earliest_start_s:.1f})'
        )


def _amounts(spec: TaskSpec) -> Iterator[str]:
    sources = {'quantities': spec.quantities}
    sources |= {f'roles[{n}].quantities': role.quantities for n, role in enumerate(spec.roles)}
    for field, amounts in sources.items():
        for name, needed in amounts.items():
            if not name:
                yield f'{field}: an amount has no name; say what of, such as payload_kg'
            if not (math.isfinite(needed) and needed > 0):
                yield (
                    f'{field}: {name} is {needed:g}, but must be finite and more than 0; leave '
                    'out what is not needed'
                )


def _energy(spec: TaskSpec, config: CoordinatorConfig, ledger: Ledger) -> Iterator[str]:
    roster = Roster(config, ledger)
    robots = [roster[spec.robot]] if spec.robot in roster else roster.values()
    motions = [config.motion.of(robot.motion) for robot in robots]
    usable_j = max(motion.usable_j for motion in motions)
    if spec.energy_j > usable_j:
        yield f'energy_j: {spec.energy_j:.3g}, but a full battery yields {usable_j:.3g}'
    deviations = float(scipy.special.ndtri(config.auction.duration_quantile))
    is_learned = config.learning and ledger.learned.parameters
    learned = Corrections(ledger.learned, deviations) if is_learned else STATED
    work_s, power_w = planned_work(spec, config.skills, deviations, learned, config.motion.idle_w)
    if all(
        spec.energy_j + work_s * (motion.idle_w + power_w) > motion.usable_j for motion in motions
    ):
        yield (
            f'duration_s: {work_s:.0f} s of work outlast a full battery; make several tasks of '
            'it, one after the other'
        )
    way_m = _shortest_way_m(spec, config) if spec.steps else 0.0
    if way_m and all(
        way_m / one.speed * one.walking_w * learned.least_walking_j(one.speed, one.walking_w)
        > one.usable_j - work_s * one.idle_w
        for one in motions
    ):
        yield (
            f'steps: at least {way_m:.0f} m and {work_s:.0f} s of work outlast a full battery, '
            'and robots charge only between tasks; make several missions of it'
        )


def _shortest_way_m(spec: TaskSpec, config: CoordinatorConfig) -> float:
    """In straight lines, which no closed lane makes longer: a refusal is for ever."""
    poses = [pose for pose in map(config.roadmap.pose_of, spec.stops) if pose is not None]
    return sum(filter(math.isfinite, map(separation, poses, poses[1:])))


def _parameters(spec: TaskSpec) -> Iterator[str]:
    if not spec.parameters:
        return
    if is_too_deep(spec.parameters, ACCEPTED_LEVELS):
        yield f'parameters: not a JSON object: it is nested over {ACCEPTED_LEVELS} levels deep'
        return
    try:
        _JSON_OBJECT.decode(spec.parameters)
    except (msgspec.MsgspecError, RecursionError, ValueError) as error:
        yield f'parameters: not a JSON object: {error}'


def _tools(spec: TaskSpec, config: CoordinatorConfig) -> Iterator[str]:
    if not config.tools:
        return
    try:
        needed = tools_for(spec, config.skills)
    except msgspec.MsgspecError as error:
        yield f'parameters.tools: {error}; give a list of names, such as ["{config.tools[0]}"]'
        return
    for name in needed:
        if name not in config.tools:
            yield f'tools: the team has no {name!r}; it has {", ".join(config.tools)}'
    if needed and not spec.exclusive:
        yield (
            f'exclusive: false, but it takes {", ".join(needed)}, which one robot at a time can '
            'use; leave it true'
        )


def objections_to_places(
    spec: TaskSpec, config: CoordinatorConfig, robots_at: Collection[Pose2D]
) -> Iterator[str]:
    """Say why a task's stops do not fit the site."""
    roadmap = config.roadmap
    poses: list[Pose2D] = []
    for index, stop in enumerate(spec.stops):
        pose = roadmap.pose_of(stop)
        if pose is None:
            yield (
                f'stops[{index}]: the roadmap has no place {stop.place!r}; '
                'name one of the world file'
            )
            return
        if not all(map(math.isfinite, (pose.x, pose.y, pose.yaw))):
            yield f'stops[{index}]: the coordinates are not finite'
            return
        if pose.level and pose.level not in roadmap.levels:
            known = ', '.join(roadmap.levels) or 'none'
            yield f'stops[{index}]: the roadmap has no level {pose.level!r}; it has {known}'
            return
        if not roadmap.is_reachable(pose):
            yield (
                f'stops[{index}]: ({pose.x:.1f}, {pose.y:.1f}) is more than '
                f'{roadmap.access_m:.1f} m from every place of the roadmap, and from its lanes'
            )
            return
        # Whoever has fallen may lie anywhere, and robots know where to stand beside it.
        obstacle = config.obstacle_at(pose) if not stop.place and spec.kind != STAND_BY else ''
        if obstacle:
            yield (
                f'stops[{index}]: there is no room to stand at ({pose.x:.1f}, {pose.y:.1f}): too '
                f'near to {obstacle}; choose another'
            )
            return
        zone = config.zones.at(pose)
        if zone and spec.robots_needed > 1:
            yield (
                f'stops[{index}]: it is in {zone}, where one robot at a time has room, but the '
                f'task takes {spec.robots_needed}; choose a place outside'
            )
            return
        if poses and not roadmap.is_connected(poses[-1], pose):
            yield f'stops[{index}]: the roadmap has no way to it from stops[{index - 1}]'
            return
        poses.append(pose)
    if poses and robots_at and not any(roadmap.is_connected(at, poses[0]) for at in robots_at):
        yield 'stops[0]: the roadmap has no way to it from where any capable robot stands'


def _predecessors(spec: TaskSpec, ledger: Ledger) -> Iterator[str]:
    for task_id in spec.predecessors:
        state = ledger.state_of(task_id)
        if state is None and task_number(task_id) and ledger.has_forgotten(task_id):
            yield (
                f'predecessors: {task_id} ended too long ago to tell how; see `muster tasks '
                f'{task_id}`, and leave it out'
            )
        elif state is None:
            yield f'predecessors: there is no task {task_id!r}'
        elif state in (TaskState.FAILED, TaskState.CANCELLED):
            yield f'predecessors: {task_id} is {state.name}, so this could never start'
