# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A slice of the drawn jobs with loads."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

PROGRAM = Path(__file__).parents[2] / 'bench' / 'loads.py'
ONCE_FAILED = {
    3: 'two loads for two slots were refused',
    10: 'an old sighting overrode the report that a person had emptied a shelf',
    13: 'a named load was counted out of the wrong slot',
    16: 'a part was dropped into a container that was gone',
    23: 'a load was stacked on one that a person had brought',
    27: 'a robot with room for two loads reported no hand-over',
    29: 'a part was taken out of a running machine',
    36: 'a container was counted a second time under its name',
    40: 'a slot that robots saw empty kept its count',
    48: 'a load that was put back was not counted',
    53: 'a part without its container blocked the station',
    125: 'the checker forgot that a part leaves with its container',
    129: 'a pick between two misses hid a wrong count',
    134: 'hands caught a load after their process had died',
    137: 'the checker did not wait for the lease of a restarted robot',
    145: 'the checker missed a grasp that outlasted its step',
    247: 'a cancelled mission set its load down in its own running machine',
    363: 'an alert did not name the load that an order waited for',
    445: 'a squad did not hear that `load found` had ended an attempt',
    498: 'a robot slid into a machine while it set a load down',
    505: 'a load beside an idle robot was taken for held',
    544: 'a second load was set down on the one just delivered',
    546: 'two tasks waited for each other at the machine that had their load',
    567: 'an alert asked to resume a team that was not paused',
    633: 'a pick that was repeated counted for the next one',
    686: 'an alert placed a robot at the start of its recorded floor',
    708: 'an alert asked for a load that was there',
    757: 'a load that was lost during its grasp stayed in the count',
    819: 'a station in which a robot saw a load counted as empty',
    820: 'a load that lay far behind the robot counted as delivered',
    921: 'two loads that were given up filled a slot for one',
    956: 'a container was moved while the hands opened over it',
    977: "a load in a teammate's hands counted as delivered",
    1043: 'a task that was taken back from a silent squad stated no cause',
    1267: 'a machine was told to take the load of a robot that had left',
    327: 'the power cut of a restarted leader was called a dead spot',
    396: 'a restart after a walk without radio was not accepted as a doubt',
    2121: 'a restarted robot took the container in its hands for a part of it',
    2191: 'a delivery whose load lay at its goal was counted out of its source',
    2197: 'the checker missed a delivery whose load a person took at once',
    2251: 'the checker expected a count to follow a load that it had never named',
    2346: 'a task could not take two loads out of a station that was overfull',
    2385: "a load in a teammate's hands was booked into the station beside it",
    2390: 'a station was reported empty while hands opened over it',
    2963: 'a braking robot let go of its load at the edge of a full station',
    4156: 'the checker took an election above the squads for rest',
    4199: 'a part that was given up over its box was counted beside it',
    4237: 'the checker missed a stop that ended within a second',
    4297: 'a restarted robot that had walked on did not count its load out of its source',
    4303: 'a load that was given up slid out of its station while the hands opened',
    4529: 'the checker took a load for unreported that was booked before the hands opened',
    4570: 'the checker did not take a robot that has left the team for an obstacle on a stop',
    4666: 'an alert did not name the container that a mission waited for',
    5056: 'the pick of one named load ended the doubt about another that robots had missed',
    5148: 'a station could not name a load that the table had on a robot that had left',
    5335: 'the checker forgot where a robot had fallen silent as soon as it was heard again',
    5589: 'the checker did not wait for the alert about a station in which robots miss a load',
    5605: 'a task of a squad that had lost power stated no cause',
    5675: 'a mission fetched from a machine a load that its first attempt had left on the shelf',
    5727: 'the same, after which it put the wrong load into the next machine',
}
ONCE_FAILED_WITH_ORDERS = {
    7004: 'a robot was taken while the team lost its leader',
    20001: 'the operator forgot a robot that was taken just before the team lost its leader',
    20030: 'a robot that had stepped aside from a box slid on, and missed its stop',
    20179: 'the checker blamed the team for a cycle that a second order had asked for',
    20296: 'the checker did not let a mission fetch its box from where a person had put it',
    20335: 'the checker expected the count to follow a grasp that was never reported',
    20418: 'a station counted as empty because a robot without power stood over its load',
    20425: 'a load that lay beside the one that was picked was taken for its contents',
    20586: 'a machine was told to take a load that a taken robot had set down on its way',
    20687: 'a load that was left at the wrong first stop of its order raised no alert',
    20699: 'the checker blamed the team for a cycle that a waiting order had asked for',
    20913: 'a load that was taken up beside a station was counted out of it',
    20928: 'the operator took a request for help, and never answered it',
    21124: 'the checker expected a load of unknown name to be told from those that were counted',
    21345: 'an order went on waiting for a load that another order had set down outside stations',
    21782: 'hands that went on opening when a person took control passed for a hand-over',
    21963: 'the checker denied a wait for a confirmation that only the squad knew of',
    22131: 'two tasks waited for each other at a slot into which a load had fallen',
    22178: 'a squad kept a load for a cancelled task, although an operator had freed it',
    22752: 'a checker counted the time without radio against a robot that had work again',
    22926: 'a delivery whose load lay at its goal was taken to have emptied its first stop',
    23379: 'a restarted robot shed a load that it had fetched from elsewhere into a full station',
    23401: 'the same, after which another order delivered that load',
    23605: 'a robot died after its load had slid out of a station while the hands opened',
    23642: 'the checker denied that a task which fetches a load from a machine uses that',
    23645: 'a pick of any load stood in a station whose only load belonged to another task',
    23832: 'a load that was grasped for a task which was then cancelled went to another task',
    23884: 'a load stayed in a machine when its dead robot was carried away',
    24140: "a robot's late report overrode the operator's word that its load had left the site",
    24210: "a restarted robot of a squad did not know a grasp away from its order's first stop",
    24274: 'a load that the hands had come near was taken for the contents of the one in them',
    24339: 'a robot that was to repeat an ingest stood in the way of the next claimant',
    24464: "the checker held a takeover to a walk that only the first attempt's robot had made",
    24595: 'two tasks waited for each other at the two slots of a group',
    25525: 'a load that a person took out of the closing hands stayed in the count of its slot',
    25562: 'a missed load that turned up elsewhere left a wrong count without an alert',
    25713: 'the checker blamed a robot that put a load back into a slot that a fall had filled',
    26015: "of two robots that grasped together, one took the other's load for its own",
    26322: 'a wrong count raised no alert while the task that had missed its load waited',
    26956: 'the checker forgot that a person had moved a load to another slot of its source',
    27500: 'a task kept the slot that another one needed to set down the load which it named',
    28572: 'a robot kept the spot beside a box on which a teammate had set a load down since',
    28617: 'the checker expected a load that a person took from opening hands to be missed',
    28816: 'a restarted robot gave a report the number of one about its other load',
    29283: 'a robot that searched the same two spots in each attempt took that for progress',
    29571: 'a robot paced the same floor in attempts that used no retries, and stated no cause',
    29988: 'a pick from a group took a given-up load at its source for that of another task',
}


@pytest.mark.background
@pytest.mark.timeout(600)
@pytest.mark.parametrize(
    ('seeds', 'options'),
    [(ONCE_FAILED, ['--without-orders']), (ONCE_FAILED_WITH_ORDERS, [])],
    ids=['without_orders', 'with_orders'],
)
def test_the_seeds_that_have_failed_pass(seeds, options, sweep):
    seeds = [seed for part in sweep(range(6)) for seed in list(seeds)[part::6]]
    command = [sys.executable, PROGRAM, '--json', '--jobs', '1', '--only', *map(str, seeds)]
    finished = subprocess.run([*command, *options], capture_output=True, text=True)
    assert finished.returncode == 0, finished.stderr
    report = json.loads(finished.stdout.splitlines()[-1])
    assert report['figures']['runs'] == len(seeds)
    assert report['ends']['DONE'] and report['struck']
