# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Dispensers and ingestors. The locked ROS wheels lack their messages, so these are stand-ins."""

from types import SimpleNamespace as Message

import pytest
from tests.equipment.cell import Cell

from muster.core.types import TaskState
from muster.extensions.equipment.workcells import Workcell
from muster.runtime.equipment_file import MappingEntry

IDLE, BUSY, OFFLINE = ACKNOWLEDGED, SUCCESS, FAILED = range(3)


class Dock(Cell):
    """Also plays the ROS node of two links, and the workcell that they hear."""

    def __init__(self, folder, kind, **options):
        super().__init__(folder)
        self.kind, self.mode, self.requests, self.listeners = kind, IDLE, [], []
        names = (kind.title() + one for one in ('Request', 'RequestItem', 'State', 'Result'))
        parts = Message(**dict.fromkeys(names, Message)), MappingEntry(**{kind: 'w'}, **options)
        for name, rank in (('a', 0.0), ('b', 0.9)):
            self.link(name, Workcell(self, *parts, 'cell', self.client.monotonic), rank)

    def create_publisher(self, kind, topic, depth):
        assert topic == f'/{self.kind}_requests'
        return Message(publish=self.requests.append, get_subscription_count=lambda: 1)

    def create_subscription(self, kind, topic, callback, depth):
        self.listeners.append((topic, callback))

    def get_clock(self):
        return Message(now=lambda: Message(to_msg=int))

    def publish(self, name, **fields):
        for topic, callback in self.listeners:
            if topic == f'/{self.kind}_{name}':
                callback(Message(IDLE=0, BUSY=1, OFFLINE=2, SUCCESS=1, FAILED=2, **fields))

    def answer(self, status, source='w'):
        guid = self.requests[-1].request_guid
        self.publish('results', request_guid=guid, source_guid=source, status=status)

    def turn(self):
        self.publish('states', guid='other', mode=IDLE, request_guid_queue=[])
        if self.mode is not None:
            self.publish('states', guid='w', mode=self.mode, request_guid_queue=[])
        super().turn()


@pytest.mark.parametrize(
    ('kind', 'command', 'status', 'end'),
    [('dispenser', 'dispense', SUCCESS, 'DONE'), ('ingestor', 'ingest', FAILED, 'FAILED')],
)
def test_a_request_is_sent_once_and_its_result_outlives_the_sender(
    tmp_path, kind, command, status, end
):
    with Dock(tmp_path, kind) as dock:
        for wrong in (dock.order('cycle'), dock.order(command, items=[{'quantity': 'two'}])):
            assert dock.end_of(wrong).state is TaskState.FAILED
        task = dock.order(command, items=[{'type_guid': 'cola', 'quantity': 2}])
        dock.until(lambda: dock.requests)
        dock.answer(ACKNOWLEDGED)
        dock.answer(SUCCESS, source='other')
        dock.run(5)
        assert dock.station.command.state == 'sent'
        del dock.links['a']
        dock.answer(status)
        assert dock.end_of(task).state.name == end
        (request,) = dock.requests
        assert (request.target_guid, request.transporter_type) == ('w', 'cell')
        assert request.items == [Message(type_guid='cola', quantity=2, compartment_name='')]


def test_modes_become_states_and_a_workcell_with_a_memory_is_asked_again(tmp_path):
    with Dock(tmp_path, 'dispenser', remembers_requests=True) as dock:
        for mode, state in {
            BUSY: 'unknown',
            OFFLINE: 'faulty',
            None: 'unknown',
            IDLE: 'ready',
        }.items():
            dock.mode = mode
            dock.run(8)
            assert dock.station.state == state
        task = dock.order('dispense')
        dock.until(lambda: len(dock.requests) == 3)
        dock.answer(SUCCESS)
        assert dock.end_of(task).state is TaskState.DONE
        assert len({one.request_guid for one in dock.requests}) == 1


def test_a_workcell_that_publishes_only_results_is_served(tmp_path):
    with Dock(tmp_path, 'dispenser', publishes_states=False) as dock:
        dock.mode = None
        task = dock.order('dispense')
        dock.until(lambda: dock.requests)
        dock.answer(SUCCESS)
        assert dock.end_of(task).state is TaskState.DONE


@pytest.mark.parametrize('halt', ['stop', 'hold'])
def test_a_request_is_not_repeated_while_no_machine_may_start(tmp_path, halt):
    with Dock(tmp_path, 'dispenser', remembers_requests=True) as dock:
        client, task = dock.team.client, dock.order('dispense')
        dock.until(lambda: dock.requests)
        client.estop() if halt == 'stop' else client.pause(hold=True)
        dock.run(6)
        assert len(dock.requests) == 1
        client.release_estop() if halt == 'stop' else client.resume()
        dock.until(lambda: len(dock.requests) == 2)
        dock.answer(SUCCESS)
        assert dock.end_of(task).state is TaskState.DONE
