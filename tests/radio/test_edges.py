# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The edge of a marked area is not sharp, so a robot that walks along it may lose its radio."""

from muster.testing import VirtualTeam

WORLD = """
name: hall
bounds: [-2, -2, 11, 0.9]
places: {a: {x: 0, y: 0.3}, b: {x: 9, y: 0.3}}
lanes: [[a, b]]
areas:
  store: {kind: no_radio, polygon: [[2.5, -2], [6.5, -2], [6.5, 0], [2.5, 0]]}
"""
TEAM = """
team: site
world: hall.yaml
robots: [{name: r1, start: [0, 0.3, 0]}]
witnesses: [{name: w1}, {name: w2}]
skills: {go_to: {}}
coordination: {timing: wifi}
"""


def test_a_robot_walks_on_along_the_edge_of_a_marked_area_without_radio(tmp_path):
    (tmp_path / 'hall.yaml').write_text(WORLD)
    (tmp_path / 'team.yaml').write_text(TEAM)
    with VirtualTeam(tmp_path / 'team.yaml') as team:
        task = team.client.submit('go_to', ['b'])
        team.run_until(lambda: team.pose('r1').x > 3.5)
        assert 0.1 < team.pose('r1').y < 0.4
        team.inject('partition', 'r1', duration_s=10)
        team.run(10)
        assert any('r1 leader_lost' in line for line in team.trace)
        assert team.pose('r1').x > 6
        assert task.wait(60).attempt == 1
        assert not team.simulation.ledger.duty.crossings
