# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Says which tests take turns. `tests/sweeps.py` runs one case of each group.

The long tests of a folder are sorted by duration and cut into groups of six, so every turn takes
about equally long. Tests with ROS, a browser or a real clock are grouped by file, so every turn
crosses each such boundary. A test that has not been measured yet does not rotate.

The two tables below name tests by the beginning of their id below `tests/`.
"""

from collections import defaultdict

from tests.durations import TIMED_MARKS, seconds_of

TURNS = 6
"""No group has more cases, apart from further seeds of one test."""
SHORTEST_S = 0.5
"""No shorter test rotates, apart from further seeds."""
STORED_SHIFTS = 'simulation/test_shifts.py::test_a_shift_that_once_failed_now_passes'
LONG_SHIFT_S = 5.0
"""A stored shift that takes this long rotates. Shrink it to have it run in every turn."""

EVERY_TURN = (
    # Faults that have happened once.
    STORED_SHIFTS,
    'releases/',
    # What a new user tries first.
    'cli/test_rehearse.py::test_scenarios_that_ship_end_well',
    'docs/',
    # The rules of the safety code, on which the coverage floors and the mutants rely.
    'architecture/',
    'cli/test_summary.py',
    'core/',
    'execution/',
    'formats/',
    'inputs/test_blind_gaps.py',
    'jobs/test_interrupted_jobs.py',
    'jobs/test_stations.py',
    'jobs/test_step_rules.py',
    'radio/',
)
"""Tests that do not rotate, however long they take, unless they are marked `sweep`."""

ONE_OF = {
    'real links': ('network/test_catching_up.py', 'network/test_links.py'),
    'real discovery': (
        'network/test_absent.py',
        'network/test_lab.py::test_cyclone',
        'network/test_lab.py::test_the_team_is_found',
        'ros/test_two_teams.py',
    ),
    'real Wi-Fi': ('network/test_lab.py::test_doctor', 'network/test_radio.py'),
    'real crashes': ('network/test_crashes.py', 'ros/test_scenario_faults.py'),
    'real operators': (
        'api/test_real_help.py',
        'operations/test_every_operation.py::test_on_real_processes',
        'ros/test_operators.py',
    ),
    'real clients': (
        'api/test_generated_clients.py',
        'cli/test_interruption.py::test_up_is_meant',
        'cli/test_whole_team.py::test_a_',
    ),
    'real interruptions': ('cli/test_interruption.py',),
    'real mishaps': (
        'ros/test_adoption.py',
        'ros/test_busy_coordinators.py',
        'ros/test_flood.py::test_a_flood',
        'ros/test_namesakes.py',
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
"""Groups over several files; the first that fits counts. A real team rotates only in such a group
or as a sweep, because it is a choice which boundaries every commit crosses."""


def is_seed(item):
    """Whether a test is one case of a sweep of seeds."""
    parameters = item.callspec.params if hasattr(item, 'callspec') else ()
    return 'seed' in parameters and item.get_closest_marker('sweep') is not None


def family_of(item):
    """The name of the tests with which one takes turns, or '' if it runs in every turn."""
    name, sweep = item.nodeid.removeprefix('tests/'), item.get_closest_marker('sweep')
    is_team = item.get_closest_marker('team') is not None
    if item.get_closest_marker('soak'):
        return ''
    if is_seed(item):
        return sweep.args[0] if sweep.args else name.partition('[')[0]
    if not is_team and seconds_of(name) < SHORTEST_S:
        return ''
    if sweep and sweep.args:
        return sweep.args[0]
    if listed := next((group for group, starts in ONE_OF.items() if name.startswith(starts)), ''):
        return listed
    if sweep:
        return name.partition('[')[0]
    if name.startswith(STORED_SHIFTS) and seconds_of(name) >= LONG_SHIFT_S:
        return STORED_SHIFTS
    if is_team or name.startswith(EVERY_TURN):
        return ''
    is_timed = any(mark.name in TIMED_MARKS for mark in item.iter_markers())
    return str(item.path if is_timed else item.path.parent)


def groups_of(items):
    """Return the groups among the tests of one part, each in the order of its turns."""
    families, groups = defaultdict(list), []
    for item in items:
        if family := family_of(item):
            families[family].append(item)
    for cases in families.values():
        if all(map(is_seed, cases)):
            groups.append(cases)
            continue
        longest = sorted(cases, key=lambda item: -seconds_of(item.nodeid))
        for first in range(0, len(cases), TURNS):
            # In the order of collection, or the first turn would get the longest of each group.
            groups.append(sorted(longest[first : first + TURNS], key=cases.index))
    return groups
