# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The slow tests that take turns in `make test-slow`; `tests/sweeps.py` marks them as sweeps.

Tests are named by the beginning of their id below `tests/`. Quick tests never rotate this way.
"""

from collections import Counter

ONE_IN = {
    # Generated faults and planted bugs, which the same referees judge.
    'simulation/test_checkers.py': 2,
    'simulation/test_referee.py': 4,
    'simulation/test_runs.py': 5,
    'inputs/test_input_table.py': 6,
    'inputs/test_doubt.py': 3,
    'fuzzing/test_targets.py::test_damage_is_refused': 6,
    # Variations of one situation in virtual time.
    'campaigns/test_bottlenecks.py': 6,
    'campaigns/test_fallbacks.py': 4,
    'campaigns/test_heartbeats.py': 4,
    'campaigns/test_search.py': 6,
    'cli/test_building_faults.py': 6,
    'cli/test_rehearsed_': 4,
    'core/allocation/search/test_plans.py': 4,
    'dispatch/': 4,
    'jobs/': 4,
    'loads/': 4,
    'radio/': 4,
    'runtime/test_action_chunks.py': 4,
    'simulation/test_adoption.py': 6,
    'simulation/test_alert_subjects.py': 6,
    'simulation/test_errands.py': 6,
    'simulation/test_evacuation.py': 6,
    'simulation/test_floor': 6,
    'simulation/test_group_r': 6,
    'simulation/test_help.py': 6,
    'simulation/test_hold_ups.py': 6,
    'simulation/test_jobs.py': 6,
    'simulation/test_learning.py': 6,
    'simulation/test_leaving_squads.py': 6,
    'simulation/test_loads.py': 6,
    'simulation/test_progress.py': 6,
    'simulation/test_queue_order.py': 6,
    'simulation/test_rules.py': 6,
    'simulation/test_site_changes.py': 6,
    'simulation/test_sizes.py': 6,
    'simulation/test_slow_simulator.py': 6,
    'simulation/test_squads.py': 6,
    'simulation/test_traffic.py': 6,
    'simulation/test_wrong_clocks.py': 6,
    'simulation/vehicles/': 6,
    'traffic/': 6,
    'bench/test_interruptions.py::test_a_': 4,
    # Variations in physics.
    'sim/test_carry_together.py': 6,
    'sim/test_failures.py': 6,
    'sim/test_on_ros.py': 5,
    'sim/test_own_gait.py': 6,
    'sim/test_physics_link.py': 6,
    'sim/test_policy_process.py': 4,
    'sim/test_robot_models.py': 6,
    'sim/test_simulated_world.py': 6,
    'sim/test_traffic.py': 6,
    'sim/test_walking_ladder.py': 6,
    'sim/test_world.py': 6,
    'sim/test_zones.py': 6,
    # Real processes, of which some cross each boundary on every commit.
    'bench/test_programs.py::test_a_benchmark_starts': 3,
    'cli/test_interruption.py': 8,
    'cli/test_running_team.py': 6,
    'cli/test_whole_team.py::test_a_': 3,
    'dashboard/test_page.py': 2,
    'dashboard/test_site_page.py': 3,
    'equipment/test_opc_ua.py': 2,
    'installation/test_first_run.py': 3,
    'network/test_crashes.py': 5,
    'ros/test_action_skills.py': 4,
    'ros/test_doctor_robot.py': 3,
    'ros/test_drivers.py': 2,
    'ros/test_faults.py': 2,
    'ros/test_inference.py': 3,
    'ros/test_lab_bodies.py': 4,
    'ros/test_nav2.py': 2,
    'ros/test_shared_inference.py': 3,
    'ros/test_two_teams.py': 3,
    'runtime/inference/': 6,
    'runtime/rollout/': 4,
    'setup/test_tiers.py::test_a_': 3,
}
"""Of so many neighbouring tests, one runs. The first beginning that fits counts."""

ONE_OF = {
    'real links': (
        'network/test_absent.py',
        'network/test_catching_up.py',
        'network/test_links.py',
    ),
    'real Wi-Fi': ('network/test_lab.py', 'network/test_radio.py'),
    'real operators': (
        'api/test_generated_clients.py',
        'api/test_real_help.py',
        'operations/test_every_operation.py::test_on_real_processes',
        'ros/test_operators.py',
    ),
    'real mishaps': (
        'ros/test_adoption.py',
        'ros/test_busy_coordinators.py',
        'ros/test_flood.py::test_a_flood',
        'ros/test_namesakes.py',
        'ros/test_scenario_faults.py',
        'ros/test_told_tasks.py::test_no_task_is_missing',
    ),
    'real command lines': (
        'ros/test_archive.py',
        'ros/test_equipment_start.py',
        'ros/test_jobs.py',
    ),
    'real jobs': (
        'cli/test_recorded_team.py',
        'cli/test_replayed_page.py',
        'cli/test_whole_team.py::test_the_tutorial',
        'dashboard/test_steering_a_team.py',
        'equipment/test_machine_job.py::test_a_part_is_pressed_once',
    ),
    'real bodies': (
        'ros/test_g1_states.py::test_a_body_node',
        'ros/test_humanoid_bodies.py::test_a_robot_reports',
        'ros/test_policy_skills.py::test_the_joint_topic',
    ),
    'real ladders': (
        'cli/test_downloaded_model.py',
        'cli/test_ladder_quality.py',
        'cli/test_model_ladder.py::test_the_',
    ),
    'outside programs': (
        'api/test_server.py::test_schemathesis',
        'cli/test_campaign.py::test_hung_runs',
        'cli/test_campaign.py::test_on_dask',
        'cli/test_init.py::test_pip_installs',
        'runtime/test_bundle.py::test_only_a_version',
        'simulation/test_workers.py::test_a_dask_workers_memory',
    ),
}
"""Groups over several files, of which one test runs."""


def is_listed(test_id):
    return any(groups_of([test_id]))


def groups_of(test_ids):
    """Yield each test's group, or '' if the test runs on every commit."""
    seen = Counter()
    for name in (one.removeprefix('tests/') for one in test_ids):
        if prefix := next(filter(name.startswith, ONE_IN), ''):
            yield f'{prefix} {seen[prefix] // ONE_IN[prefix]}'
            seen[prefix] += 1
        else:
            yield next((group for group, starts in ONE_OF.items() if name.startswith(starts)), '')
