# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The reference of files against the models that read them."""

from __future__ import annotations

from typing import Any

import pytest
from pydantic import BaseModel

from muster.models.serving import ladder_file
from muster.runtime.configure import coordinator_config
from muster.runtime.files import (
    gait_file,
    health_file,
    policy_entry,
    scenario_file,
    site_entries,
    team_file,
    world_file,
)
from muster.runtime.files.robots import model_file
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.vehicles import section
from muster.scenarios.campaigns import campaign_file

from .pages import DOCS, REFERENCE, table, unquoted

PAGE = REFERENCE / 'files.md'
MODELS: dict[str, type[BaseModel]] = {
    'Team files': team_file.Team,
    'robots': team_file.RobotEntry,
    'skills': team_file.SkillEntry,
    'ros': team_file.CallEntry,
    'policy': policy_entry.PolicyEntry,
    'cameras': policy_entry.CameraEntry,
    'motion': team_file.Motion,
    'body': team_file.BodyBounds,
    'witnesses': team_file.MemberEntry,
    'coordination': team_file.Coordination,
    'between_squads': team_file.BetweenSquads,
    'allocation': team_file.Allocation,
    'retention': team_file.Retention,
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
    'Robot model files': model_file.ModelFile,
    'policies': model_file.WalkingPolicyEntry,
    'feet': model_file.Feet,
    'hands': model_file.Hands,
    'seat': model_file.Seat,
    'Gait files': gait_file.GaitFile,
    'joints': gait_file.JointEntry,
    'observations': gait_file.TermEntry,
    'phase': gait_file.PhaseEntry,
    'Health files': health_file.HealthFile,
    'health faults': health_file.FaultEntry,
    'health modes': health_file.ModeEntry,
}


def written(value: Any) -> str:
    """A default as the reference writes it."""
    if isinstance(value, BaseModel):
        return 'see below'
    if value is None or value in ((), {}):
        return 'none'
    return str(list(value)) if isinstance(value, tuple) else str(value)


@pytest.mark.parametrize('heading', MODELS)
def test_fields_and_defaults_are_those_of_the_model(heading: str) -> None:
    described = {unquoted(row['field']): unquoted(row['default']) for row in table(PAGE, heading)}
    expected = {
        name: 'required'
        if field.is_required()
        else written(field.get_default(call_default_factory=True))
        for name, field in MODELS[heading].model_fields.items()
    }
    assert described == expected


def test_every_model_of_the_files_is_described() -> None:
    described = {one.__name__ for one in MODELS.values()}
    for module in (team_file, world_file, site_entries, scenario_file, ladder_file, health_file):
        models = {
            name
            for name, value in vars(module).items()
            if isinstance(value, type)
            and issubclass(value, BaseModel)
            and value.__module__ == module.__name__
            and value.model_fields
        }
        assert models <= described


def test_the_wait_before_work_is_given_away_is_the_one_stated() -> None:
    team, world = read_team(find_config('warehouse', 'teams'))
    wait = coordinator_config(team, world, 'g1_1').membership.release_wait_s
    times = team.coordination
    formula = (
        f'{times.lease_s} x {1 + times.clock_drift} / '
        f'{1 - times.clock_drift} + {times.lease_grace_s} = {wait:.1f} s'
    )
    assert formula in ' '.join((DOCS / 'leases.md').read_text(encoding='utf-8').split())
    assert f'{wait:.1f} s' in (DOCS / 'guides/limits.md').read_text(encoding='utf-8')
