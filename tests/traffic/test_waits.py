# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots and tasks tell the kind of their wait, what blocks them, and since when."""

import msgspec

from muster.client.ros.readings import robot_of
from muster.core.waits import WaitKind
from muster.ros.base.conversions import robot_view_to_msg

from .floors import Site, shelves


def test_a_robot_behind_a_dead_one_names_it_and_keeps_the_start_of_its_wait(tmp_path):
    site = Site(tmp_path, shelves(rows=1), [(3.5, 1.8), (8, 1.8), (17, 1.8)], has_neighbours=False)
    robot = site.run.robots['r0']

    def view():
        return robot.coordinator.robot_view(robot.now())

    assert view().wait is None
    site.run.robots['r1'].crash()
    site.submit('d0', robot='r0')
    site.until(lambda: view().wait and view().wait.blocked_by == 'r1', 40)
    wait, (first,) = view().wait, site.run.ledger.tasks
    assert (wait.kind, wait.blocked_by) == (WaitKind.FLOOR, 'r1')
    site.submit('w0', predecessors=(first,))
    site.run.agenda.run(site.run.agenda.now + 5)
    assert view().wait == wait
    assert 5 <= robot.coordinator.time.now.node - wait.since < 17

    heard = robot_of(robot_view_to_msg(view()))
    assert (heard.wait, heard.talk) == (wait, ())
    assert msgspec.to_builtins(heard)['wait']['kind'] == 'floor'

    _, second = site.run.ledger.tasks.values()
    of_task = robot.coordinator.explain(second.id).waits[0]
    assert (of_task.kind, of_task.blocked_by) == (WaitKind.PREDECESSOR, first)
    assert of_task.since >= second.submitted_at > 0

    site.until(lambda: view().wait is None, 10)
    (of_task,) = robot.coordinator.explain(first).waits
    assert (of_task.kind, of_task.blocked_by) == (WaitKind.FLOOR, 'r1')

    site.run.robots['r1'].boot()
    site.until(lambda: not robot.coordinator.explain(first).waits, 30)
