# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The slow tests that take turns in `make test-slow`; `tests/sweeps.py` marks them as sweeps.

Tests are named by the beginning of their id below `tests/`. Quick tests never rotate this way.
"""

from collections import Counter

ONE_IN = {
    # Stored and generated faults, which the same referees judge.
    'simulation/test_shifts.py::test_a_shift_that_once_failed': 12,
    'simulation/test_referee.py': 4,
    'simulation/test_runs.py': 4,
    'inputs/test_input_table.py': 6,
    'inputs/test_doubt.py': 3,
    'fuzzing/test_targets.py::test_damage_is_refused': 6,
    # Variations of one situation in virtual time.
    'campaigns/test_bottlenecks.py': 3,
    'campaigns/test_search.py': 3,
    'cli/test_building_faults.py': 3,
    'cli/test_rehearsed_jobs.py::test_each': 2,
    'cli/test_rehearsed_lifts.py': 3,
    'cli/test_rehearsed_batteries.py': 2,
    'dispatch/': 2,
    'runtime/test_action_chunks.py': 3,
    'simulation/test_adoption.py': 3,
    'simulation/test_alert_subjects.py': 2,
    'simulation/test_errands.py': 3,
    'simulation/test_evacuation.py': 3,
    'simulation/test_floor': 3,
    'simulation/test_group_r': 3,
    'simulation/test_help.py': 3,
    'simulation/test_hold_ups.py': 2,
    'simulation/test_jobs.py': 2,
    'simulation/test_learning.py': 2,
    'simulation/test_leaving_squads.py': 2,
    'simulation/test_loads.py': 2,
    'simulation/test_progress.py': 3,
    'simulation/test_queue_order.py': 3,
    'simulation/test_rules.py': 3,
    'simulation/test_site_changes.py': 3,
    'simulation/test_sizes.py': 4,
    'simulation/test_slow_simulator.py': 3,
    'simulation/test_squads.py': 3,
    'simulation/test_traffic.py': 3,
    'simulation/test_wrong_clocks.py': 3,
    'simulation/vehicles/': 4,
    'traffic/': 4,
    'bench/test_interruptions.py::test_a_slice_of_the_table_passes[-m': 2,
    # Variations in physics.
    'sim/test_carry_together.py': 3,
    'sim/test_failures.py': 3,
    'sim/test_on_ros.py': 3,
    'sim/test_own_gait.py': 3,
    'sim/test_physics_link.py': 3,
    'sim/test_robot_models.py': 3,
    'sim/test_simulated_world.py': 3,
    'sim/test_traffic.py': 3,
    'sim/test_walking_ladder.py': 3,
    'sim/test_world.py': 3,
    'sim/test_zones.py': 2,
    # Real processes, of which some cross each boundary on every commit.
    'api/test_generated_clients.py': 2,
    'api/test_real_help.py': 2,
    'cli/test_campaign.py': 2,
    'cli/test_interruption.py': 4,
    'cli/test_running_team.py': 4,
    'cli/test_whole_team.py::test_a_': 3,
    'dashboard/test_site_page.py': 2,
    'network/test_crashes.py': 5,
    'ros/test_action_skills.py': 2,
    'ros/test_doctor_robot.py': 3,
    'ros/test_drivers.py': 2,
    'ros/test_faults.py': 2,
    'ros/test_lab_bodies.py': 4,
    'ros/test_shared_inference.py': 3,
    'ros/test_two_teams.py': 3,
    'runtime/inference/': 3,
    'runtime/rollout/': 3,
    'setup/test_tiers.py': 3,
}
"""Of so many neighbouring tests, one runs."""

ONE_OF = {
    'real links': ('network/test_links.py', 'network/test_catching_up.py'),
    'real operators': (
        'api/test_real_controls.py',
        'api/test_real_site.py',
        'operations/test_every_operation.py::test_on_real_processes',
        'ros/test_operators.py',
    ),
    'real mishaps': (
        'ros/test_adoption.py',
        'ros/test_busy_coordinators.py',
        'ros/test_namesakes.py',
        'ros/test_scenario_faults.py',
    ),
    'real command lines': (
        'ros/test_archive.py',
        'ros/test_equipment_start.py',
        'ros/test_jobs.py',
    ),
    'real jobs': (
        'cli/test_whole_team.py::test_the_tutorial',
        'dashboard/test_steering_a_team.py',
        'equipment/test_machine_job.py::test_a_part_is_pressed_once',
    ),
    'real outages': (
        'network/test_lab.py::test_work_and_stops',
        'network/test_radio.py::test_parcels_are_carried',
    ),
    'real recordings': ('cli/test_recorded_team.py', 'cli/test_replayed_page.py'),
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
