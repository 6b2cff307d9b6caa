# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lists the fields of team, world and scenario files that a rehearsal ignores.

A test requires shifts to draw every other field of team and world files.

A rehearsal approximates the robots as follows.

- Bodies: Follow velocity commands ten times a second, with limited acceleration, and stop before
  walls. Their top speed is 1.09 times `motion.speed`, because that value includes stops and turns.
- Sensors: By default exact odometry, `neighbours` within 5 m, all parcels, shut doors and fallen
  robots, and a detector that never errs.
- Skills that are ROS servers, or missing and among `stand_ins`: The robot walks to each stop and
  works there for the task's duration.
- Parcels: Are taken, carried and set down, within the limits that a scenario sets. In a world
  without parcels, and in campaigns, each delivery finds one at its first stop.
- Failures of legs, power or control rate: The robot falls, whatever the severity, until the
  failure ends; a push, for 10 s.
- Failures of sensors and models: The robot is unfit while they last.
"""

from __future__ import annotations

import math
import pkgutil
import sys
from collections.abc import Iterator, Mapping

from pydantic import BaseModel

from muster.execution.skills import SkillFactory, installed_skills
from muster.runtime.faults.failures import WITHOUT_PHYSICS
from muster.runtime.files.scenario_file import Sensors, SimulatedCamera, Stage
from muster.runtime.files.team_file import Team
from muster.runtime.files.yaml_file import file_error
from muster.simulation.bodies.parcels import FETCHING

_NO_PHYSICS = 'bodies have no physics'
_NO_ADDRESSES = dict.fromkeys(('address', 'interface'), 'the network is simulated')
_NO_MQTT = 'vehicles and their broker are modelled'
_NO_MODELS = 'no models run'
_NO_PICTURES = 'no pictures are drawn'
_STOPS_ONLY = 'a task is its stops and its duration'
_NO_SERVERS = f'no server is called: {_STOPS_ONLY}'
IGNORED: Mapping[str, Mapping[str, str]] = {
    'Team': {
        'network': 'the network is simulated',
        'trusted_network': 'the network is simulated',
        'health': 'bodies have no temperatures or computers',
        'ladders': _NO_MODELS,
        'share_models': _NO_MODELS,
        'trains': 'no model is trained',
        'equipment': "no link runs; a scenario's `machines` answer commands",
        'keys': 'messages are not signed',
        'operators': 'requests are not signed',
    },
    'Vda5050Entry': dict.fromkeys(('broker', 'prefix'), _NO_MQTT),
    'VehicleEntry': dict.fromkeys(
        ('manufacturer', 'serial_number', 'version', 'prefix', 'maps'), _NO_MQTT
    ),
    'Help': {'drive_speed': 'nobody drives a robot'},
    'Retention': {'archive_days': 'nothing is archived'},
    'MemberEntry': _NO_ADDRESSES,
    'RobotEntry': {
        **_NO_ADDRESSES,
        'model': _NO_PHYSICS,
        'walks_by': "muster's own navigator walks",
        'gait': _NO_PHYSICS,
        'camera': _NO_PICTURES,
        'lidar': 'a simpler scanner stands in, if all robots have one',
        'stock_drivers': 'a simpler scanner and camera stand in, if all robots have them',
        'ladders': _NO_MODELS,
        'tier': _NO_PHYSICS,
        'sensors': 'bodies have no drivers',
        'odometry_mount': 'bodies have no drivers',
        'walking_states': 'bodies have no firmware',
    },
    'SkillEntry': {'ros': _NO_SERVERS, 'policy': f'no policy runs: {_STOPS_ONLY}'},
    'World': {'stairs': 'they are walked like level floor'},
    'LayoutEdge': dict.fromkeys(('id', 'nodes', 'map', 'end_map'), _NO_MQTT),
    'Parcel': {'mass_kg': _NO_PHYSICS},
    'Person': {'picture': _NO_PICTURES},
    'Wall': {'height': 'every wall is in the way'},
    'Fault': {'direction': _NO_PHYSICS, 'joints': _NO_PHYSICS, 'sensor': 'bodies have no sensors'},
}
"""The reason, by model and field."""


def runnable_skills(team: Team) -> dict[str, SkillFactory]:
    """The installed skills, without those that the team file replaces by a server or policy."""
    remote = {kind for kind, entry in team.skills.items() if entry.is_declared}
    return {kind: skill for kind, skill in installed_skills().items() if kind not in remote}


def scenario_skills(stage: Stage) -> dict[str, SkillFactory]:
    """Import the skills that a scenario names; ConfigurationError if one cannot be loaded."""
    skills, folder = {}, str(stage.scenario_file.resolve().parent)
    for kind, name in stage.scenario.skills.items():
        sys.path.insert(0, folder)
        try:
            skills[kind] = pkgutil.resolve_name(name)
        except Exception as error:  # Importing runs the user's code.
            mistake = f'skills.{kind}: {name} cannot be loaded ({error}); correct it'
            raise file_error(stage.scenario_file, [mistake]) from error
        finally:
            sys.path.remove(folder)
        if not callable(skills[kind]):
            mistake = f'skills.{kind}: {name} is no class; write module:Class'
            raise file_error(stage.scenario_file, [mistake])
    return skills


def sensors_of(stage: Stage) -> Sensors | None:
    """What all robots sense, if the files say so. A team whose robots all have a lidar keeps the
    senses that it has in PyBullet: that, and the camera by which its first robot sees people."""
    team = stage.team
    if 'sensors' in stage.scenario.model_fields_set:
        return stage.scenario.sensors
    if not (team.robots and all(one.lidar or one.stock_drivers for one in team.robots)):
        return None
    from muster.models.serving.ladder_file import camera_ladders  # Most teams need no model code.

    robot = team.robots[0]
    ladders = camera_ladders(team.ladders_of(robot), stage.team_file.parent)
    ladder = next((one for one in ladders if one.camera and one.camera.neighbours), None)
    if ladder is None:
        return Sensors(scanner=True)
    lens = robot.simulated_camera
    half_width = math.tan(math.radians(lens.vertical_fov_deg) / 2) * lens.width / lens.height
    camera = SimulatedCamera.model_construct(  # PyBullet allows wider ranges than a scenario.
        pitch=lens.pitch,
        view_deg=2 * math.degrees(math.atan(half_width)),
        period_s=max(ladder.period_s, 1.0 / lens.rate_hz),
    )
    return Sensors(only_odometry=True, scanner=True, camera=camera)


def ignored_in(stage: Stage) -> list[str]:
    """One line for each ignored field that the files set, and for each approximated failure."""
    files = {'team': stage.team, 'world': stage.world, 'scenario': stage.scenario}
    lines = [line for name, model in files.items() for line in _ignored(model, f'{name}: ')]
    kinds = set(stage.scenario.kinds())
    runnable = {*installed_skills(), *scenario_skills(stage)}
    for kind in sorted(kinds.intersection(stage.scenario.stand_ins) - runnable):
        if not stage.team.skills[kind].is_declared:
            lines.append(f'team: skills.{kind} (not installed: {_STOPS_ONLY})')
    if kinds.intersection(FETCHING) and not (stage.world.parcels or stage.scenario.loads):
        lines.append('world: parcels (there are none: each delivery finds one at its first stop)')
    for name in (fault.failure for fault in stage.scenario.faults):
        if effect := WITHOUT_PHYSICS.get(name):
            lines.append(f'scenario: the severity of {name} (the robot always {effect})')
    return list(dict.fromkeys(lines))


def _ignored(value: object, path: str) -> Iterator[str]:
    if isinstance(value, BaseModel):
        reasons = IGNORED.get(type(value).__name__, {})
        for name, field in type(value).model_fields.items():
            given = getattr(value, name)
            if name not in reasons:
                yield from _ignored(given, f'{path}{name}.')
            elif given != field.get_default(call_default_factory=True):
                yield f'{path}{name} ({reasons[name]})'
    elif isinstance(value, tuple | dict):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _ignored(item, path)
