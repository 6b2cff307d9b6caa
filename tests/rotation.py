# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Says which tests take turns. `tests/sweeps.py` runs one case of each group.

The long tests of a folder are sorted by duration and cut into groups of eight or sixteen, so every
turn takes about equally long. Those that are left over form groups across folders, since a smaller
group would run its tests more often. A test that has not been measured yet does not rotate.

The tables below name tests by the beginning of their id below `tests/`.
"""

import re
from collections import defaultdict

from tests.durations import seconds_of

TURNS, RARE_TURNS = 8, 16
"""The size of a group, and of one whose tests are `RARE`. Only a sweep of seeds is larger."""
SHORTEST_S = 0.3
"""No shorter test rotates, apart from further seeds."""
STORED_SHIFTS = 'simulation/test_shifts.py::test_a_shift_that_once_failed_now_passes'
LONG_SHIFT_S = 2.0
"""A stored shift that takes this long rotates. Shrink it to have it run in every turn."""

EVERY_TURN = (
    # Faults that have happened once.
    STORED_SHIFTS,
    'releases/',
    # What a new user tries first.
    'docs/',
    # The rules of the safety code, on which the coverage floors and the mutants rely.
    'architecture/',
    'cli/test_summary.py',
    'core/',
    'execution/',
    'formats/',
    'inputs/test_blind_gaps.py',
    'jobs/test_interrupted_jobs.py',
    'jobs/test_station_choice.py',
    'jobs/test_stations.py',
    'jobs/test_step_rules.py',
    'loads/test_deliveries.py::test_an_unrecognised_load_is_reported_where_it_lies',
    'loads/test_revival.py::test_a_blank_that_another_order_has_used_is_not_fetched_again[P-aa]',
    'loads/test_revival.py::test_a_mission_whose_part_another_has_pressed_is_refused[aa]',
    'loads/test_revival.py::test_successors_go_on_whose_failure_is_on_its_way[aa]',
    'radio/',
)
"""Tests that do not rotate, however long they take, unless they are marked `sweep`."""

RARE = (
    # Interfaces, tools and models, on which no body's safety depends.
    'api/',
    'bench/',
    'campaigns/',
    'cli/',
    'dashboard/',
    'dispatch/',
    'docs/',
    'fuzzing/',
    'installation/',
    'mutation/',
    'operations/',
    'runtime/inference/',
    'runtime/ladder_builder/',
    'runtime/test_fork_server.py',
    'runtime/vision/',
    'setup/',
    'sim/',
    'simulation/test_learning.py',
    'simulation/test_slow_simulator.py',
    'simulation/test_workers.py',
    'sites/',
    # ROS and networks, where they carry only those.
    'network/test_lab.py::test_cyclone',
    'network/test_lab.py::test_doctor',
    'network/test_lab.py::test_the_team_is_found',
    'ros/test_archive.py',
    'ros/test_call_mapping.py',
    'ros/test_doctor_robot.py',
    'ros/test_inference',
    'ros/test_jobs.py',
    'ros/test_learning.py',
    'ros/test_service_unit.py',
    'ros/test_shared_inference.py',
    'ros/test_typed_',
)
"""Tests that run once in sixteen turns if they rotate, unless `NOT_RARE` finds their subject."""
NOT_RARE = re.compile(r'stop|evacuat|rehears')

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
        'api/test_real_site.py::test_the_picture',
        'api/test_real_team.py::test_an_operator_does_the_same',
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
    return str(item.path.parent)


def turns_of(item):
    """After how many turns a test that rotates comes again."""
    name = item.nodeid.removeprefix('tests/')
    return RARE_TURNS if name.startswith(RARE) and not NOT_RARE.search(name) else TURNS


def groups_of(items, is_whole=True):
    """Return the groups among the tests of one part, each in the order of its turns.

    Among tests that somebody has named, each family runs a case.
    """
    families, left_over, groups = defaultdict(list), defaultdict(list), []
    for item in items:
        if family := family_of(item):
            families[family, turns_of(item)].append(item)
    for (_, turns), cases in families.items():
        if all(map(is_seed, cases)):
            groups.append(cases)
            continue
        for group in _cut(cases, turns):
            if is_whole and len(group) < turns:
                left_over[turns] += group
            else:
                groups.append(group)
    return groups + [group for turns, cases in left_over.items() for group in _cut(cases, turns)]


def _cut(cases, turns):
    longest = sorted(cases, key=lambda item: -seconds_of(item.nodeid))
    for first in range(0, len(cases), turns):
        # In the order of collection, or the first turn would get the longest of each group.
        yield sorted(longest[first : first + turns], key=cases.index)
