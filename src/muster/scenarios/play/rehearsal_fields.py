# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lists the fields of team, world and scenario files that a rehearsal honours and ignores.

A test requires every field to be in one of the two tables, so a new field needs a decision.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from pydantic import BaseModel

from muster.execution.skills import SkillFactory, installed_skills
from muster.runtime.files.scenario_file import Stage
from muster.runtime.files.team_file import Team
from muster.simulation.bodies.parcels import FETCHING
from muster.simulation.injector import FALLS, STOPS

HONOURED: Mapping[str, str] = {
    'StationEntry': 'capacity group reported count',
    'Team': 'stations '
    'team world robots skills motion coordination between_squads allocation tools costs '
    'retention learning body witnesses help progress vda5050',
    'Vda5050Entry': 'vehicles',
    'VehicleEntry': 'name control capabilities quantities speed radius_m actions home charger '
    'charge_below charge_to silent_s dialect stray_m most_loads',
    'Dialect': 'preset instant_key schema_keys theta blocking horizon updates text_parameters '
    'instant_actions unreliable',
    'Help': 'when timeout_s',
    'MemberEntry': 'name squad',
    'BodyBounds': 'radius_m height_m pose_error_m pose_limit_m reaction_s deceleration',
    'Retention': 'request_days most_open_tasks',
    'RobotEntry': 'name squad start level home capabilities quantities motion battery max_speed '
    'body',
    'Motion': 'speed battery_j idle_w walking_w battery_reserve charge_w charge_below '
    'charge_to charge_at_least sit_below swap_s swap_by_hand sits_on_floor',
    'SkillEntry': 'requires stops duration_s power_w needs tools interruptible',
    'Coordination': 'timing heartbeat_s election_min_s election_max_s report_s detection_s '
    'work_wait_s load_wait_s retreat_m dead_spot_m idle leave_keeps_floor '
    'lease_s clock_drift lease_grace_s seat_patience_s voters bid_timeout_s schedule_capacity',
    'BetweenSquads': 'most_squads report_s detection_s lease_s dissolve_after_s fewest_robots '
    'most_robots resize_after_s keep_partners least_voters',
    'Allocation': 'weight_sum weight_max weight_latency duration_quantile stability_s '
    'trade_budget_s aging_s promote_after_s allocator allocator_timeout_s',
    'World': 'name bounds walls boxes doors places lanes zones access_m room_m levels lifts '
    'one_way speed_limits maps planning_speed passing_m parcels people areas restrictions '
    'layout',
    'LayoutEdge': 'places',
    'Wall': 'start end thickness level',
    'Box': 'name center size yaw level',
    'Door': 'name lane width is_open posts level automatic has_controller',
    'Parcel': 'name place size carriers',
    'Person': 'places speed rests_s',
    'Place': 'x y yaw kind level',
    'ZoneEntry': 'lanes width kind',
    'Level': 'elevation',
    'Lift': 'places wait_s travel_s width no_radio',
    'SpeedLimit': 'speed lanes directed',
    'Area': 'kind polygon level speed until cron duration_s time_zone max_silence_s',
    'Restriction': 'lanes lifts stairs requires max_width_m',
    'OccupancyMap': 'level resolution origin png',
    'Scenario': 'title team time_limit_s tasks faults hoist_needs_company bodies requests moves '
    'sensors switched_off date handling loads machines strict shift',
    'Handling': 'containers sight_m recognises_loads grasp_s release_s failed_grasps wrong_grasps '
    'slips_per_m',
    'MachineEntry': 'cycle_s values',
    'LoadMove': 'at name to',
    'RequestEntry': 'at operation arguments',
    'Move': 'at robot to',
    'Sensors': 'only_odometry pose_error_m pose_lag_s',
    'BodyEntry': 'speed battery_j idle_w walking_w charge_w gauge_step taper_above dead_docks',
    'Arrival': 'name at kind stops priority deadline_s deadline_is_soft late_cost duration_s '
    'duration_spread_s capabilities quantities robots_needed roles is_critical exclusive retries '
    'again_after_s steps after robot parameters',
    'StepEntry': 'kind stops duration_s parameters timeout_s answer_after_s name once optional '
    'retries when inputs station command into transfer',
    'ConditionModel': 'step status value equals not_equals above below at_least at_most one_of '
    'exists',
    'RoleEntry': 'name capabilities quantities',
    'Fault': 'at target failure severity duration_s companions lane restart_after_s while_working '
    'center period_s',
}
"""Names of fields, by model."""

_NO_PHYSICS = 'bodies have no physics'
_NO_ADDRESSES = dict.fromkeys(('address', 'interface'), 'the network is simulated')
_NO_MQTT = 'vehicles and their broker are modelled'
_NO_MODELS = 'no models run'
_STOPS_ONLY = 'a task is its stops and its duration'
_NO_SERVERS = f'no server is called: {_STOPS_ONLY}'
IGNORED: Mapping[str, Mapping[str, str]] = {
    'Team': {
        'network': 'the network is simulated',
        'health': 'bodies have no temperatures or computers',
        'ladders': _NO_MODELS,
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
        'ladders': _NO_MODELS,
        'tier': _NO_PHYSICS,
        'sensors': 'bodies have no drivers',
        'walking_states': 'bodies have no firmware',
    },
    'SkillEntry': {'ros': _NO_SERVERS, 'policy': f'no policy runs: {_STOPS_ONLY}'},
    'World': {'stairs': 'they are walked like level floor'},
    'LayoutEdge': dict.fromkeys(('id', 'nodes', 'map', 'end_map'), _NO_MQTT),
    'Parcel': {'mass_kg': _NO_PHYSICS},
    'Wall': {'height': 'every wall is in the way'},
    'Fault': {'direction': _NO_PHYSICS, 'joints': _NO_PHYSICS, 'sensor': 'bodies have no sensors'},
}
"""The reason, by model and field."""


def runnable_skills(team: Team) -> dict[str, SkillFactory]:
    """The installed skills, without those that the team file replaces by a server or policy."""
    remote = {kind for kind, entry in team.skills.items() if entry.is_declared}
    return {kind: skill for kind, skill in installed_skills().items() if kind not in remote}


def ignored_in(stage: Stage) -> list[str]:
    """One line for each ignored field that the files set, and for each approximated failure."""
    files = {'team': stage.team, 'world': stage.world, 'scenario': stage.scenario}
    lines = [line for name, model in files.items() for line in _ignored(model, f'{name}: ')]
    kinds = set(stage.scenario.kinds())
    for kind in sorted(kinds & stage.team.skills.keys() - installed_skills().keys()):
        if not stage.team.skills[kind].is_declared:
            lines.append(f'team: skills.{kind} (not installed: {_STOPS_ONLY})')
    if kinds.intersection(FETCHING) and not (stage.world.parcels or stage.scenario.loads):
        lines.append('world: parcels (there are none: each delivery finds one at its first stop)')
    for name in (fault.failure for fault in stage.scenario.faults):
        if name in FALLS | STOPS:
            effect = 'falls' if name in FALLS else 'is unfit for work'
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
