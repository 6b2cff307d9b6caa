# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A member that was away while a robot joined follows that robot once it leads."""

from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import Crash, Visit


def test_a_returning_member_follows_a_leader_that_it_has_never_met():
    faults = Crash(3.0, 57.0, ('robot_1',)), Visit(4.0, 75.0, 'guest_0')
    run, followed = TeamRun(3, 3, 80.0, faults), []

    def leader_of(name):
        robot = run.robots[name]
        return robot.host.robot_view(robot.now()).leader if robot.is_up else ''

    def unseat():
        """Restart each other leader, until the guest leads."""
        if (leader := leader_of('guest_0')) not in ('', 'guest_0') and run.agenda.now < 58.0:
            run.inflict(Crash(run.agenda.now, 0.2, (leader,)))
        run.agenda.after(2.0, unseat)

    def look():
        followed.append((leader_of('guest_0'), leader_of('robot_1')))

    run.agenda.at(12.0, unseat)
    run.agenda.at(65.0, look)
    run.is_over = lambda: bool(followed)
    result = run.run()
    assert not result.violation
    assert followed == [('guest_0', 'guest_0')]
