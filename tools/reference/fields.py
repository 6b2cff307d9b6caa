# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The fields of each kind of file, from the defaults and docstrings of the models that read it."""

from __future__ import annotations

import ast
import inspect
from functools import cache
from itertools import pairwise
from pathlib import Path
from typing import Any, get_args

from pydantic import BaseModel
from pydantic.fields import FieldInfo

from muster.models.serving import ladder_file
from muster.models.vision import settings as vision
from muster.runtime import equipment_file
from muster.runtime.files import (
    gait_file,
    health_file,
    policy_entry,
    scenario_file,
    site_entries,
    team_file,
    world_file,
)
from muster.runtime.files.jobs.station_entry import StationEntry
from muster.runtime.files.robots import model_file
from muster.runtime.files.vehicles import section
from muster.scenarios.campaigns import campaign_file
from reference.tables import reference_table

MODELS: dict[str, type[BaseModel]] = {
    'Team files': team_file.Team,
    'robots': team_file.RobotEntry,
    'skills': team_file.SkillEntry,
    'ros': team_file.CallEntry,
    'policy': policy_entry.PolicyEntry,
    'cameras': policy_entry.CameraEntry,
    'motion': team_file.Motion,
    'body': team_file.BodyBounds,
    'camera': team_file.SimulatedCamera,
    'odometry_mount': team_file.OdometryMount,
    'witnesses': team_file.MemberEntry,
    'stations': StationEntry,
    'coordination': team_file.Coordination,
    'between_squads': team_file.BetweenSquads,
    'allocation': team_file.Allocation,
    'retention': team_file.Retention,
    'people of a team': team_file.People,
    'help': team_file.Help,
    'vda5050': section.Vda5050Entry,
    'broker': section.BrokerEntry,
    'vehicles': section.VehicleEntry,
    'dialect': section.Dialect,
    'World files': world_file.World,
    'levels': site_entries.Level,
    'lifts': site_entries.Lift,
    'speed_limits': site_entries.SpeedLimit,
    'areas': site_entries.Area,
    'people of an area': site_entries.AreaPeople,
    'restrictions': site_entries.Restriction,
    'layout': site_entries.LayoutEdge,
    'maps': site_entries.OccupancyMap,
    'zones': world_file.ZoneEntry,
    'walls': world_file.Wall,
    'boxes': world_file.Box,
    'stairs': world_file.Stairs,
    'parcels': world_file.Parcel,
    'doors': world_file.Door,
    'people': world_file.Person,
    'places': world_file.Place,
    'Scenario files': scenario_file.Scenario,
    'tasks': scenario_file.Arrival,
    'requests': scenario_file.RequestEntry,
    'handling': scenario_file.Handling,
    'loads': scenario_file.LoadMove,
    'machines': scenario_file.MachineEntry,
    'moves': scenario_file.Move,
    'sensors': scenario_file.Sensors,
    'simulated-camera': scenario_file.SimulatedCamera,
    'bodies': scenario_file.BodyEntry,
    'steps': scenario_file.StepEntry,
    'roles': scenario_file.RoleEntry,
    'faults': scenario_file.Fault,
    'Campaign files': campaign_file.Campaign,
    'workload': campaign_file.Workload,
    'rates': campaign_file.Rate,
    'goal': campaign_file.Goal,
    'Ladder files': ladder_file.LadderFile,
    'rungs': ladder_file.RungEntry,
    'server': ladder_file.ServerEntry,
    'preprocess': vision.PreprocessEntry,
    'decoder': vision.DecoderEntry,
    'camera of a ladder': vision.CameraSource,
    'mount': vision.MountEntry,
    'Robot model files': model_file.ModelFile,
    'policies': model_file.WalkingPolicyEntry,
    'feet': model_file.Feet,
    'hands': model_file.Hands,
    'seat': model_file.Seat,
    'Gait files': gait_file.GaitFile,
    'joints': gait_file.JointEntry,
    'observations': gait_file.TermEntry,
    'phase': gait_file.PhaseEntry,
    'Equipment files': equipment_file.EquipmentFile,
    'equipment servers': equipment_file.ServerEntry,
    'equipment stations': equipment_file.MappingEntry,
    'equipment commands': equipment_file.CommandEntry,
    'Health files': health_file.HealthFile,
    'health faults': health_file.FaultEntry,
    'health modes': health_file.ModeEntry,
}
"""By heading in docs/reference/files.md."""


def anchor(heading: str) -> str:
    return heading.lower().replace(' ', '-')


def describe_fields(model: type[BaseModel]) -> str:
    texts = {name: field.description or '' for name, field in model.model_fields.items()}
    for base in reversed(model.__mro__):
        if base.__module__.startswith('muster.'):
            texts.update(_docstrings(inspect.getfile(base))[base.__name__])
    rows = (
        (f'`{name}`', _default(field), f'{texts[name]} {_section(field.annotation)}')
        for name, field in model.model_fields.items()
    )
    return reference_table(('field', 'default', 'description'), rows)


@cache
def _docstrings(file: str) -> dict[str, dict[str, str]]:
    """By class and attribute. Python keeps no docstring of an attribute, so read the source."""
    return {
        node.name: {
            ast.unparse(field.target): ast.literal_eval(text.value)
            for field, text in pairwise(node.body)
            if isinstance(field, ast.AnnAssign) and isinstance(text, ast.Expr)
        }
        for node in ast.parse(Path(file).read_bytes()).body
        if isinstance(node, ast.ClassDef)
    }


def _default(field: FieldInfo) -> str:
    if field.is_required():
        return 'required'
    value = field.get_default(call_default_factory=True)
    if isinstance(value, BaseModel):
        return 'see below'
    if value is None or value in ((), {}, ''):
        return 'none'
    if isinstance(value, bool):
        return f'`{str(value).lower()}`'
    return f'`{list(value) if isinstance(value, tuple) else value}`'


def _section(annotation: Any) -> str:
    """A link to the table of the model that a field holds, if it holds one."""
    for heading, model in MODELS.items():
        if annotation is model:
            return f'See [{heading}](#{anchor(heading)}).'
    return next(filter(None, map(_section, get_args(annotation))), '')
