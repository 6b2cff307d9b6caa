# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The time for which a robot's process was frozen is not blamed on its last wait."""

from tests.radio.sites import Site


def test_a_wait_for_a_person_is_counted_anew_after_the_process_was_frozen(tmp_path):
    people, progress = {'people': {'separation_m': 0.8}}, {'person': {'alert_s': 10}}
    with Site(tmp_path, senses=True, members=people | {'progress': progress}) as team:
        team.client.submit('carry_parcel', ['near', 'middle'], robot='r1')
        team.run_until(lambda: team.pose('r1').x > 6.5)  # With a load, it keeps its attempt.
        team.place_person('ann', 'middle')
        team.run(3)
        team.inject('process_pause', 'r1', duration_s=12)
        for _ in range(17):
            team.run(1)
            assert not team.alerts('robot_stuck')
        team.run_until(lambda: team.alerts('robot_stuck'), 15)
