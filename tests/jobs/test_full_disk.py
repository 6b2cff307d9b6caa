# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot without room for results declines only the work that gives files."""

import pytest
from tests.virtual_plant import SKILLS, step, write_plant

from muster.core.coordinator.base.result_room import NO_ROOM
from muster.core.types import Outcome, TaskState
from muster.execution.skills import Result, SkillStep
from muster.testing import VirtualTeam

PICTURE = step('inspect', 's0', parameters={'picture': True})


class Scan:
    def step(self, body):
        return SkillStep(outcome=Outcome.SUCCEEDED, result=Result(files={'scan.bin': b'x'}))


@pytest.mark.parametrize('squads', ['a', 'ab'])
@pytest.mark.parametrize('work', [PICTURE, step('scan', 's0')], ids=['picture', 'own skill'])
def test_work_with_files_waits_for_room_and_other_work_goes_on(tmp_path, squads, work):
    file = write_plant(tmp_path, squads, skills=SKILLS | {'inspect': {}, 'scan': {}})
    with VirtualTeam(file, skills={'scan': lambda *_: Scan()}) as team:
        client, room = team.client, team.simulation.robots['r1'].config.result_room
        client.submit_mission([step('go_to', 's0'), work], robot='r1').wait(60)
        room.is_short = True
        order = client.submit_mission([work], robot='r1')
        for kind in ('go_to', 'inspect'):
            assert client.submit(kind, ['s0'], robot='r1').wait(60).state is TaskState.DONE
        assert client.task(order.id).state is TaskState.PENDING
        assert squads != 'a' or NO_ROOM in str(client.explain(order.id))
        room.is_short = False
        assert order.wait(60).state is TaskState.DONE
