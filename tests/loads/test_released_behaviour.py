# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Deliveries behave as programs of release 0.4.0 expect."""

import json

from tests.radio.sites import Site

from muster.skills.carry_parcel import CarryParcel


def test_an_order_waits_for_a_load_that_comes_a_minute_later(tmp_path):
    with Site(tmp_path, squads='a', options={'loads': {}}) as team:
        order = team.client.submit('carry_parcel', ['near', 'west'])
        team.run(60)
        assert team.task(order).attempt > 1
        team.add_load('tote', 'near')
        team.finish(order)
        assert (team.task(order).failures, team.locate_load('tote').place) == (0, 'west')


def test_a_skill_gets_only_its_own_parameters_and_still_finds_a_load_that_has_moved(tmp_path):
    given = []

    def carry(spec, world):
        given.append(json.loads(spec.parameters))
        return CarryParcel(spec, world)

    options = {
        'loads': {'tote': 'near'},
        'skills': {'carry_parcel': carry},
        'handling': {'sight_m': 2},
    }
    with Site(tmp_path, squads='a', options=options) as team:
        for goal in 'middle', 'west':
            team.finish(
                team.client.submit('carry_parcel', ['near', goal], parameters={'parcel': 'tote'})
            )
            team.finish(team.client.submit('go_to', ['near']))
        assert given == [{'parcel': 'tote'}] * 2
        assert team.locate_load('tote').place == 'west'
