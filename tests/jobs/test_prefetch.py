# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A standing order fetches the next part while its machine runs."""

import pytest
from tests.virtual_plant import RACK, ROTATES, Plant, step, write_plant

from muster.core.types import Pose2D, TaskState, separation
from muster.testing import VirtualTeam

PRESS = Pose2D(4, -2)
BLANKS = {'a': 'conveyor', 'b': 'bin'}
STATIONS = RACK | {name: {'group': 'blanks', 'count': 1} for name in BLANKS.values()}
STATIONS |= {'press': {}}


class Shop(Plant):
    """Two blanks, and a press whose cycle the test ends."""

    def __init__(self, folder, squads='aa', cycle_s=25, stations=STATIONS):
        coordination = {'timing': 'wifi', 'idle': 'forecast'}
        super().__init__(folder, squads, BLANKS, stations=stations, coordination=coordination)
        self.pressed, self.cycle_s = [], cycle_s

    def __enter__(self):
        super().__enter__()
        cycle = {'kind': 'command', 'station': 'press', 'command': 'cycle'}
        cycle['duration_s'] = self.cycle_s
        steps = [step('pick', 'blanks'), step('drop', 'press'), cycle]
        steps += step('pick', 'press'), step('drop', 'rack')
        self.client.set_schedule('parts', {'steps': steps}, whenever='blanks')
        return self

    @property
    def carriers(self):
        return [robot for name in BLANKS if (robot := self.locate_load(name).carrier)]

    def start_cycle(self):
        self.run_until(lambda: (x := self.station('press').command) and x.state == 'pending', 200)
        self.pressed += [name for name in BLANKS if self.place_of(name) == 'press']
        self.client.report_command('press', self.station('press').command.number, 'sent')

    def end_cycle(self):
        self.client.report_command('press', self.station('press').command.number, 'done')

    def press_the_rest(self):
        self.end_cycle()
        self.start_cycle()
        self.end_cycle()
        self.run_until(lambda: len(self.client.tasks([TaskState.DONE])) == 2, 200)
        assert sorted(self.pressed) == sorted(BLANKS)
        assert {self.place_of(name) for name in BLANKS} == set(RACK)


@pytest.mark.parametrize('squads', ['aa', pytest.param('ab', marks=ROTATES)])
def test_the_next_part_waits_outside_the_reach_when_the_cycle_ends(tmp_path, squads):
    with Shop(tmp_path, squads) as shop:
        shop.start_cycle()
        shop.run(27)
        (robot,) = shop.carriers
        assert 1.5 < separation(shop.pose(robot), PRESS) < 4
        shop.press_the_rest()
        assert not any(one.failures for one in shop.client.tasks())


@pytest.mark.slow
@pytest.mark.sweep
def test_no_part_is_fetched_long_before_the_cycle_ends(tmp_path):
    with Shop(tmp_path, cycle_s=60) as shop:
        shop.start_cycle()
        shop.run(30)
        assert not shop.carriers
        shop.run(30)
        assert shop.carriers


@pytest.mark.slow
@pytest.mark.sweep
def test_the_robot_that_must_unload_the_machine_fetches_no_part(tmp_path):
    with Shop(tmp_path, 'a', cycle_s=60) as shop:
        shop.start_cycle()
        shop.run(60)
        assert not shop.carriers
        shop.press_the_rest()


def test_no_part_is_fetched_that_would_have_nowhere_to_go(tmp_path):
    with Shop(tmp_path, stations=STATIONS | {'slot_2': {'group': 'rack', 'count': 1}}) as shop:
        shop.start_cycle()
        shop.run(25)
        assert not shop.carriers


@pytest.mark.slow
@pytest.mark.sweep
@pytest.mark.parametrize('trouble', ['interrupt', 'fault'])
def test_each_part_is_pressed_once_after_trouble_with_a_fetched_part(tmp_path, trouble):
    with Shop(tmp_path) as shop:
        shop.start_cycle()
        shop.run_until(lambda: shop.carriers)
        shop.run(8)
        if trouble == 'interrupt':
            shop.client.interrupt('task_0002')
            shop.run(10)
            shop.client.resume_task('task_0002')
        else:
            shop.client.report_station('press', 'faulty')
            shop.run(10)
            shop.client.report_station('press', 'full')
        shop.press_the_rest()


def test_a_part_that_the_simulation_supplies_stays_in_the_machine_until_it_is_taken_out(tmp_path):
    with VirtualTeam(write_plant(tmp_path, 'a', stations={'press': {}})) as team:
        steps = [step('pick', 'conveyor'), step('drop', 'press')]
        order = team.client.submit_mission([*steps, step('pick', 'press'), step('drop', 'slot_1')])
        done = order.wait(200)
        assert (done.state, done.failures) == (TaskState.DONE, 0)
