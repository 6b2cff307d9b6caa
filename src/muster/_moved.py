# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the import paths of earlier releases working.

An old path gives the very same module object as the new one, and only when it is asked for. Type
checkers do not see this; documented old paths have a `.pyi` file for them.
"""

from __future__ import annotations

import importlib
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec
from types import ModuleType

_LEARNING, _ROLLOUT = 'muster.core.services.learning', 'muster.core.services.rollout'
_DEMAND, _VEHICLES = 'muster.core.services.demand', 'muster.core.services.vehicles'
MOVES = {
    ('muster.core.allocation', 'muster.core.site'): 'roadmap zones',
    ('muster.core.coordinator', 'muster.core.coordinator.base'): (
        'claims config effects events outbox post replica roster running talk team_time together '
        'views wire'
    ),
    ('muster.core.coordinator', 'muster.core.coordinator.execution'): (
        'charging performer pledges rest returns right_of_way tools way_ahead way_home'
    ),
    ('muster.core.coordinator', 'muster.core.coordinator.leader'): (
        'auctioneer backups leadership lots oblivion recall trader'
    ),
    ('muster.core.coordinator', 'muster.core.coordinator.leaderless'): (
        'alone alone_prices deeds'
    ),
    ('muster.core.coordinator', 'muster.core.coordinator.peers'): (
        'accord applicant doorkeeper lookout name_watch registrar seats terms'
    ),
    ('muster.core.coordinator', 'muster.core.coordinator.planning'): (
        'endurance hopeless own_costs planner present_plan private_costs'
    ),
    ('muster.core.coordinator', 'muster.core.coordinator.requests'): (
        'amendment company intake mailroom reception rescue'
    ),
    ('muster.core.coordinator', 'muster.core.coordinator.status'): (
        'explanation portrait resources'
    ),
    ('muster.core.hierarchy', 'muster.core.hierarchy.base'): ('homes plan summary together unit'),
    ('muster.core.hierarchy', 'muster.core.hierarchy.child'): (
        'agent orphan residence squad wishes'
    ),
    ('muster.core.hierarchy', 'muster.core.hierarchy.parent'): (
        'adoption attendance dealer directorate intake order_book portrait seating sizing '
        'station turns'
    ),
    ('muster.runtime', 'muster.runtime.access'): ('house_key key_delivery key_file operators'),
    ('muster.runtime', 'muster.runtime.faults'): ('computers failures links'),
    ('muster.runtime', 'muster.runtime.files'): (
        'floor health_file scenario_file share team_file world_file yaml_file'
    ),
    ('muster.runtime', 'muster.runtime.processes'): (
        'child_process process_specs stop_signals supervisor'
    ),
    ('muster.runtime', 'muster.runtime.storage'): (
        'afresh latency log_writer system_calls wal wal_files wal_format wal_recover wal_repair '
        'wal_report wal_survey'
    ),
    ('muster.ros', 'muster.ros.base'): (
        'authority conversions diagnostics event_log fuse launching names notice_board '
        'parameters qos spinning steady steady_timer transitions'
    ),
    ('muster.ros', 'muster.ros.coordinator'): (
        'bulletin coordinator_node driver explainer key_watch mail request_desk skill_client '
        'task_news'
    ),
    ('muster.ros', 'muster.ros.faults'): ('simulated_computer simulated_radio'),
    ('muster.ros', 'muster.ros.inference'): (
        'inference_node model_desk model_exchange model_news model_parts'
    ),
    ('muster.ros', 'muster.ros.skills'): (
        'body execution fencing gate health_watch localisation nav2 skill_server skills_node '
        'switch workplace'
    ),
    ('muster.cli', 'muster.cli.arguments'): ('demands options seeds stops task_options'),
    ('muster.cli', 'muster.cli.client'): 'order team_clock',
    ('muster.cli', 'muster.client.ros'): (
        'brakes inquiry live_runs request_desk requester team_link'
    ),
    ('muster.dashboard.web', 'muster.api'): 'pace',
    ('muster.dashboard', 'muster.client.ros'): 'observer readings ros_session squads told_tasks',
    ('muster.cli', 'muster.cli.commands'): (
        'amend cancel completion dashboard demo doctor estop explain home inject keys lane leave '
        'open_rmf operators pause record recover rehearse replay report resources resume '
        'simulate split squads statistics status storage submit submit_all take_back tasks up '
        'version watch'
    ),
    ('muster.cli', 'muster.cli.runs'): ('projection recorder reporting standing_team team_run'),
    ('muster.cli', 'muster.cli.terminal'): (
        'exits key_census keyboard listing output recovery_report run_progress simulation_report '
        'storage_report'
    ),
    ('muster.simulation', 'muster.simulation.referees'): (
        'agreement energy progress referee route_referee team_progress traffic zone_progress'
    ),
    ('muster_sim', 'muster.skills'): ('pictures'),
    ('muster_sim.sight', 'muster.skills'): ('sightings'),
    ('muster_sim.skills', 'muster.skills'): (
        'approach arrival avoidance carry_parcel carry_together charge fitness go_to hold '
        'inspect navigation open_door parameters routing search sit_down stand_by stay'
    ),
    ('muster_sim', 'muster_sim.bodies'): (
        'battery computers description guides head_camera hoist humanoids joint_dynamics '
        'kinematics robot_model skeleton'
    ),
    ('muster_sim', 'muster_sim.process'): ('pace physics_link physics_messages physics_process'),
    ('muster_sim', 'muster_sim.ros'): (
        'camera_port computer_port conversions detector_port failure_port fleet_port '
        'odometry_form passage_port process_kill process_pause radio_port robot_port '
        'service_node simulation simulator_node waiters'
    ),
    ('muster_sim', 'muster_sim.scene'): (
        'beams constraints doors ground obstacles parcels passages pedestrians people props '
        'radio scenery seats window'
    ),
    ('muster_sim', 'muster_sim.walking'): (
        'gait locomotion policy_file walking_ladder walking_policy'
    ),
    ('muster.core.inference', 'muster.models.selection'): (
        'governor hits ladder latency memory recent signature slowness training verdict'
    ),
    ('muster.core.inference.sharing', 'muster.models.selection.sharing'): (
        'balance caller colleague counter'
    ),
    ('muster.core.inference.splitting', 'muster.models.selection.splitting'): ('plans recipe'),
    ('muster.runtime.inference', 'muster.models.serving'): (
        'cut_points cutting dispatcher indices ladder_file loaded_rungs messages model '
        'model_cache model_line model_process network onnx_network onnx_weights own_model '
        'priority profiling respondent shared_arrays split_files stale_outputs training_file '
        'worker worker_pool'
    ),
    ('muster.runtime.ladder_builder', 'muster.models.building'): (
        'builder measuring metrics onnx_files quantise report samples selection trained_weights'
    ),
    ('muster.runtime.rollout', 'muster.models.rollout'): (
        'folder managed_ladder package store supplier trainer training_step versions '
        'weight_exchange'
    ),
    ('muster.cli.terminal', 'muster.client'): ('exits'),
    ('muster.cli.lookout', 'muster.dashboard.server'): (
        'address certificate follower own_folder port service'
    ),
    ('muster.cli.orders', 'muster.client.orders'): ('columns export reading sending'),
    ('muster.cli.checkup', 'muster.doctor'): (
        'discovery disk echo findings interfaces leftovers mending models robot_stop '
        'robot_topics rounds signatures world'
    ),
    ('muster.cli.fleet', 'muster.rmf_adapter'): ('adapter interfaces server_link service topics'),
    ('muster.cli.play', 'muster.scenarios.play'): (
        'director guest judgement performance player rehearsal rehearsal_faults '
        'rehearsal_fields report simulated_time summary'
    ),
    ('muster.cli.campaigns', 'muster.scenarios.campaigns'): (
        'analysis campaign_file charts report running staging store study wording'
    ),
    ('muster.cli.runs', 'muster.scenarios.runs'): ('team_run standing_team name_check preflight'),
    ('muster.runtime', 'muster.execution'): ('skills piloted skill_parameters building_access'),
    ('muster.ros.skills', 'muster.execution'): (
        'execution gate fencing speed_limit motion_monitor'
    ),
    ('muster.ros.skills', 'muster.execution.senses'): 'battery detector_watch',
    ('muster.execution.people', 'muster.runtime.files'): 'corners',
    ('muster.ros.base', 'muster.execution'): ('authority'),
    ('muster.simulation', 'muster.simulation.bodies'): ('body feet battery terrain'),
    ('muster.simulation.walking', 'muster.simulation.bodies'): ('aisle_feet legs'),
    ('muster.simulation', 'muster.simulation.operators'): (
        'foreman jobs locksmith maintenance mistakes turnover workload'
    ),
    ('muster.simulation.rollouts', 'muster.simulation.operators'): ('releases'),
    ('muster_sim.scene', 'muster.simulation.bodies'): 'lifts pedestrians',
    ('muster.core.hierarchy.base', 'muster.core.coordinator.requests'): 'together',
    ('muster.client.ros', 'muster.client.jobs'): 'archive_reader site_change',
    ('muster.core.learning', _LEARNING): (
        'averaging corrections learner model own_models own_rounds records regression rounds '
        'status'
    ),
    (_LEARNING, f'{_LEARNING}.types'): 'corrections model own_models records',
    ('muster.core.coordinator.execution', _LEARNING): 'training',
    ('muster.core.rollout', _ROLLOUT): (
        'agent comparison decoded detections gates measures pictures plans regions stages status'
    ),
    (_ROLLOUT, f'{_ROLLOUT}.types'): 'plans',
    ('muster.core.demand', _DEMAND): (
        'drift ensemble forecast history hot_spots layout posts shares volume'
    ),
    ('muster.core.coordinator.planning.idle', _DEMAND): 'arrivals turns waiting_places workers',
    (_DEMAND, f'{_DEMAND}.types'): 'history',
    (_DEMAND, 'muster.core.coordinator.planning'): 'workers',
    ('muster.core.vehicles', _VEHICLES): (
        'config lanes messages orders profile records relay routes work'
    ),
    ('muster.core.coordinator.vehicles', _VEHICLES): (
        'alerts courtesy driver guest link sender service supervisor tasks'
    ),
    (_VEHICLES, f'{_VEHICLES}.types'): 'config messages profile records relay work',
}
"""Released modules by the package that they were in, and the one that they went to."""

RENAMES = {
    'muster.simulation.floors.run': 'muster.scenarios.shifts.cases',
    'muster.scenarios.play.rehearsal_faults': 'muster.simulation.injector',
    'muster.simulation.bodies.aisle_feet': 'muster.simulation.bodies.kinematic',
    'muster.simulation.bodies.feet': 'muster.simulation.bodies.timed',
    'muster.simulation.rollouts': 'muster.simulation.operators',
    'muster.simulation.walking': 'muster.simulation.bodies',
    'muster_sim.skills': 'muster.skills',
    'muster_sim.worlds.roadmap': 'muster.sites.derivation',
    'muster_sim.worlds.world_text': 'muster.sites.writing',
    'muster.core.inference': 'muster.models.selection',
    'muster.core.inference.sharing': 'muster.models.selection.sharing',
    'muster.core.inference.splitting': 'muster.models.selection.splitting',
    'muster.runtime.inference': 'muster.models.serving',
    'muster.runtime.ladder_builder': 'muster.models.building',
    'muster.runtime.rollout': 'muster.models.rollout',
    'muster.cli.lookout': 'muster.dashboard.server',
    'muster.cli.checkup': 'muster.doctor',
    'muster.cli.fleet': 'muster.rmf_adapter',
    'muster.cli.play': 'muster.scenarios.play',
    'muster.cli.campaigns': 'muster.scenarios.campaigns',
    'muster.ros.skills.workplace': 'muster.ros.skills.skill_host',
    'muster.core.learning': _LEARNING,
    'muster.core.coordinator.execution.learning': f'{_LEARNING}.own_learning',
    'muster.core.coordinator.status.learned': f'{_LEARNING}.explanation',
    'muster.core.rollout': _ROLLOUT,
    'muster.core.demand': _DEMAND,
    'muster.core.coordinator.planning.idle': _DEMAND,
    'muster.core.coordinator.leader.readiness': f'{_DEMAND}.hooks',
    'muster.core.vehicles': _VEHICLES,
    'muster.core.coordinator.vehicles': _VEHICLES,
    'muster.core.coordinator.planning.vehicle_plans': f'{_VEHICLES}.plans',
    'muster.core.coordinator.leader.vehicle_bids': f'{_VEHICLES}.bids',
    'muster.core.hierarchy.parent.vehicle_offers': f'{_VEHICLES}.offers',
    **{
        f'muster.cli.commands.{name}': 'muster.cli.client.table_commands'
        for name in ('confirm', 'evacuate', 'home', 'interrupt', 'leave', 'take_back')
    },
}
"""Released packages that moved as a whole, and modules whose own name changed."""

_NEXT = RENAMES | {
    f'{old}.{name}': f'{new}.{name}'
    for (old, new), names in MOVES.items()
    for name in names.split()
}


def _present_path(path: str) -> str:
    """Follow a module through all its moves."""
    return _present_path(_NEXT[path]) if path in _NEXT else path


MOVED = {old: _present_path(old) for old in _NEXT}


class _OldPaths:
    """An import finder and loader."""

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        return ModuleSpec(name, self) if name in MOVED else None  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        sys.modules[module.__name__] = importlib.import_module(MOVED[module.__name__])


def install() -> None:
    """Have `import` find the old paths."""
    sys.meta_path.insert(0, _OldPaths())
