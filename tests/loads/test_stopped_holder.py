# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A task that waits for a load in the hands of a stopped robot has an alert about that robot."""

import json

from tests.loads.plant import write_team

from muster.testing import VirtualTeam


def test_the_alert_names_the_stopped_robot_that_holds_the_load(tmp_path):
    file = write_team(tmp_path, starts=('s0', 'n2'))
    fields = {'stations': {'press': {}}, 'progress': {'other': {'alert_s': 10}}}
    file.write_text(json.dumps(json.loads(file.read_text()) | fields))
    handling = {'holds_on': True, 'sight_m': 3}
    with VirtualTeam(file, loads={'a': 'conveyor'}, handling=handling, start=1.8e9) as team:
        first = team.client.submit('carry_parcel', ['conveyor', 'press'], robot='r0')
        team.run_until(lambda: team.locate_load('a').carrier == 'r0' and team.client.loads())
        team.client.estop('r0')
        first.cancel()
        team.client.submit('carry_parcel', ['conveyor', 'press'], parameters={'parcel': 'a'})
        team.run(20)
        blocked = [one for one in team.client.alerts() if one.code == 'tasks_blocked']
        assert [one.subject for one in blocked] == ['r0']
