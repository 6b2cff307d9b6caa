# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Dialects in the team file, and the trial that finds a vehicle's."""

import json
from dataclasses import replace

import pytest

from muster.core.services.vehicles.types.messages import InstantAction
from muster.core.types import ConfigurationError, Pose2D, separation
from muster.doctor.broker import findings_of
from muster.extensions.vehicles.simulation.habits import MAKES, NEED_THEIR_DIALECT, Habits
from muster.extensions.vehicles.simulation.vehicle import ModelledVehicle, VehicleTraits
from muster.extensions.vehicles.simulation.wire import Identity, Wire
from muster.extensions.vehicles.vda5050.codec import Publication
from muster.extensions.vehicles.vda5050.trial import Trial, TrialError
from muster.runtime.files.team_file import read_team
from muster.runtime.files.vehicles.dialect import PRESETS

from .files import CART, write_team
from .peer import ORDER, codec_for, hear, sent, state

START = Pose2D(1.0, 0.0, 0.5)


def tried(folder, vehicle, **entry):
    """The findings of a trial in virtual time, by name."""
    team, world = read_team(write_team(folder, (CART | entry,)))
    (cart,), now = team.vehicles, [0.0]
    topic = team.vda5050.topic_of(cart)
    wire = Wire(vehicle, Identity(topic, cart.version, 'hall'))
    trial = Trial(team.vda5050, cart, world, lambda: now[0], 'trial')
    steps = trial.run()
    try:
        while True:
            now[0] += 0.1
            news = vehicle.advance(now[0])
            if message := next(steps):
                for command in wire.read(message.topic.rpartition('/')[2], message.payload):
                    news += vehicle.take(command)
            for name, payload in wire.write(news, now[0]):
                trial.take(Publication(f'{topic}/{name}', payload))
    except StopIteration as end:
        return {one.name: one for one in findings_of(cart, end.value)}


def vehicle_with(habits):
    return ModelledVehicle(START, VehicleTraits(habits=habits, state_period_s=1.0))


@pytest.mark.parametrize('make', PRESETS)
def test_a_trial_names_each_make_and_leaves_the_vehicle_idle_where_it_was(tmp_path, make):
    vehicle = vehicle_with(MAKES[make])
    found = tried(tmp_path, vehicle)
    assert found['dialect'].detail == f'dialect: {make}'
    assert [name for name, one in found.items() if not one.is_well] == ['dialect'] * (
        make in NEED_THEIR_DIALECT
    )
    assert not (vehicle.is_paused or vehicle.route)
    assert separation(vehicle.pose, START) <= 0.2
    assert all(one.is_well for one in tried(tmp_path, vehicle, dialect=make).values())


def test_a_trial_gives_an_entry_that_works_for_a_vehicle_without_a_preset(tmp_path):
    habits = Habits(instant_key='instantActions', needs_hard=True, drives_horizon=True)
    found = tried(tmp_path, vehicle_with(habits), dialect='standard')['dialect']
    assert not found.is_well
    dialect = json.loads(found.detail.removeprefix('dialect: '))
    assert (dialect['horizon'], dialect['blocking']['startPause']) == (False, 'HARD')
    assert tried(tmp_path, vehicle_with(habits), dialect=dialect)['dialect'].is_well


def test_a_trial_says_what_a_vehicle_cannot_do(tmp_path):
    deaf = vehicle_with(Habits())
    deaf.is_deaf = True
    assert not tried(tmp_path, deaf)['order'].is_well
    unstoppable = vehicle_with(replace(MAKES['vda-5050-lib'], pause_types=('halt', 'go')))
    found = tried(tmp_path, unstoppable)
    assert (found['pause'].is_well, found['cancel'].is_well) == (False, True)
    assert not unstoppable.route


def test_a_vehicle_that_is_not_idle_is_sent_nothing(tmp_path):
    vehicle = vehicle_with(Habits())
    vehicle.is_paused = True
    with pytest.raises(TrialError):
        tried(tmp_path, vehicle)
    assert (vehicle.state.order_id, vehicle.state.actions) == ('', {})


def test_a_dialect_changes_its_preset_field_by_field(tmp_path):
    dialect = {'preset': 'isaac', 'instant_actions': {'stopCharging': 'undock_robot'}}
    codec = codec_for(tmp_path, dialect=dialect, maps={'any': 'hall'})
    types = [
        sent(codec, InstantAction('i', kind))['instantActions'][0]['actionType']
        for kind in ('startPause', 'stopCharging')
    ]
    assert types == ['startTeleop', 'undock_robot']
    assert codec.encode('cart', InstantAction('i', 'stateRequest'), 0.0) is None
    nodes = sent(codec, ORDER)['nodes']
    assert [(x['released'], x['actions'], 'theta' in x['nodePosition']) for x in nodes] == [
        (True, [], True)
    ] * 2


def test_parameters_are_sent_as_text_where_a_vehicle_needs_that(tmp_path):
    codec = codec_for(tmp_path, dialect='libvda5050pp', version='2.1', maps={'any': 'hall'})
    (action,) = sent(codec, ORDER)['nodes'][-1]['actions']
    assert [x['value'] for x in action['actionParameters']] == ['EPAL', '{"x": 1}', '[1]']


def test_without_a_dialect_the_blocking_type_that_has_worked_is_kept(tmp_path):
    codec = codec_for(tmp_path)

    def blocking(name):
        return sent(codec, InstantAction(name, 'startPause'))['actions'][0]['blockingType']

    sent(codec, InstantAction('ask', 'stateRequest'))
    hear(codec, 'state', state(1, actionStates=[{'actionId': 'ask', 'actionStatus': 'FINISHED'}]))
    assert [blocking('a'), blocking('b')] == ['HARD', 'NONE']
    hear(codec, 'state', state(2, actionStates=[{'actionId': 'b', 'actionStatus': 'FINISHED'}]))
    assert [blocking('c'), blocking('d')] == ['NONE', 'NONE']


@pytest.mark.parametrize(
    'dialect',
    [
        'acme',
        {'preset': ['isaac']},
        {'blocking': {'pick': 'HARD'}},
        {'blocking': {'startPause': 'FIRM'}},
        {'instant_actions': {'cancelOrder': ''}},
        {'updates': False},
        {'horizn': False},
        7,
    ],
)
def test_a_mistake_in_a_dialect_is_named_with_its_line(tmp_path, dialect):
    with pytest.raises(ConfigurationError, match=r'vehicles\[0\]\.dialect.*\(line \d+'):
        read_team(write_team(tmp_path, (CART | {'dialect': dialect},)))
