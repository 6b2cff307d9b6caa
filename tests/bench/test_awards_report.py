# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How bench/awards.py compares its runs with those of a release."""

import awards


def _run(tasks_per_second):
    return awards.Awards((10.0, 12.0, 30.0), 20.0, tasks_per_second, 100.0, 500.0)


def test_each_run_is_compared_with_the_peer_that_ran_beside_it():
    own, peers = map(_run, (400.0, 200.0, 330.0)), map(_run, (200.0, 100.0, 300.0))
    report = awards.report(list(own), list(peers), 'abc1234')
    assert report.figures['tasks_per_second_ros'] == 330.0
    assert report.figures['tasks_per_second_ros_vs_release'] == 2.0
    assert report.rows[2][:4] == ['tasks_per_second_ros', '200 to 400', '100 to 300', '2.00']


def test_there_is_no_ratio_without_a_peer():
    report = awards.report([_run(400.0)], [], '')
    assert report.peer is None
    assert not [name for name in report.figures if name.endswith('_vs_release')]
