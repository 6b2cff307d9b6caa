# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hands work only where they are admitted, and what they hold outlasts a stop and a restart."""

import json

import pytest
from msgspec.structs import replace
from tests.plane import pose
from tests.small_sites import STREET

from muster.core.coordinator.base.effects import RuleHands
from muster.core.ledger.cargo import NOT_PARCELS
from muster.core.loads import Access, with_access
from muster.core.types import Cargo, Outcome, Stop, TaskSpec
from muster.execution.skills import SkillStep, Trouble

from .body import LIMITS, walk
from .rig import PERIOD_S, Rig

A, PRESS, OTHER = (complex(STREET.places[x].x, STREET.places[x].y) for x in 'abc')
RULES = RuleHands(stations={'b': 1}, keeps_reports=True)
GRASP, RELEASE = SkillStep(grip=True, grip_target='T'), SkillStep(grip=False, carries='T')


class Hands(Rig):
    """A robot whose hands are at the station `b`, unless it stands elsewhere."""

    def __init__(self, at=PRESS - 0.3, **rules):
        super().__init__(None, at=at, body=None)
        self.is_stuck, self.attempts = True, 0
        self.authority.rule_hands(replace(RULES, **rules))
        self.executor._skills = dict.fromkeys(
            ('pick', 'drop', 'carry_parcel', 'work', 'go_to'), lambda spec, world: self.skill
        )

    def begin(self, kind, stops, wish, step=0, parcel='', **access):
        self.attempts += not step
        parameters = with_access(parcel and f'{{"parcel": "{parcel}"}}', Access(**access))
        spec = TaskSpec(
            kind=kind, stops=tuple(map(Stop, stops)), parameters=parameters, first_step=step
        )
        self.skill.wish = wish
        self.executor.begin('task', self.attempts, spec, LIMITS)
        return self.run()

    def sees(self, is_holding=False, **loads):
        self.senses = {'objects': {k: pose(x) for k, x in loads.items()}, 'is_holding': is_holding}

    def pick(self, place, **loads):
        """Take T where the robot stands, as the first step of a mission."""
        self.sees(T=self.at + 0.3, **loads)
        self.begin('pick', place, GRASP)
        self.sees(True, T=self.at + 0.3, **loads)
        self.skill.wish = SkillStep(outcome=Outcome.SUCCEEDED, carries='T')
        self.run()

    def brings(self, goal='b', lying=(), **access):
        """Pick T at `a`, and come up to the press with it."""
        self.at = A - 0.3
        self.pick('a')
        self.begin('drop', goal, walk(PRESS), step=1, **access)
        self.at = PRESS - 0.3
        self.sees(True, T=PRESS, **dict.fromkeys(lying, PRESS))
        return self.run()

    def until_end(self):
        for _ in range(100):
            if (step := self.run()).outcome is not None:
                return step
        return step

    @property
    def reports(self):
        found = self.executor._parts.loads.tracker.reports
        return [(x.event + ' kept' * x.is_kept, x.name, x.place) for _, x in found]


@pytest.mark.parametrize(('stop', 'admitted'), [('b', ()), ('a', ('b',))])
def test_a_pick_is_admitted_to_its_stop_and_to_what_the_ledger_adds(stop, admitted):
    robot = Hands()
    robot.sees(T=PRESS)
    assert robot.begin('pick', stop, GRASP, parcel='T', admitted=admitted).grip
    assert not robot.reports


def test_a_robot_does_not_even_walk_to_a_load_in_another_station():
    robot = Hands(A)
    robot.sees(T=PRESS)
    assert robot.begin('pick', 'a', walk(PRESS), parcel='T').outcome is Outcome.STOPPED
    assert not robot.skill.views
    assert robot.reports == [('seen', 'T', 'b'), ('barred take', 'unnamed load', 'b')]


def test_a_robot_that_recognises_nothing_does_not_grasp_at_another_station():
    robot = Hands()
    step = robot.begin('pick', 'a', SkillStep(grip=True))
    assert (step.outcome, step.grip) == (Outcome.STOPPED, None)
    assert robot.reports == [('barred take', 'unnamed load', 'b')]


def test_a_drop_without_admission_keeps_its_load_and_names_a_clear_spot():
    robot = Hands()
    robot.brings(goal='c')
    robot.skill.wish = RELEASE
    step = robot.run()
    assert (step.outcome, step.grip) == (Outcome.STOPPED, None)
    assert ('barred put', 'unnamed load', 'b') in robot.reports
    assert robot.run(30).grip is None
    spot = robot.executor.whereabouts.load.set_down_at
    assert abs(complex(spot.x, spot.y) - PRESS) > 1.5
    robot.at = complex(spot.x, spot.y)
    assert robot.run().grip is False


@pytest.mark.parametrize(('at', 'keeps'), [(OTHER - 1.5, True), (OTHER + 1.5, False)])
def test_a_load_that_is_given_up_is_not_set_on_the_vehicle_ahead(at, keeps):
    robot = Hands(at=A - 0.3, stations={}, meeting='c')
    robot.pick('a')
    robot.begin('go_to', 'c', walk(OTHER), step=1)
    robot.at = at
    robot.sees(True, T=at + 0.3)
    robot.skill.wish = SkillStep(outcome=Outcome.STOPPED, grip=False)
    assert robot.run().grip is (None if keeps else False)
    if keeps:
        spot = robot.executor.whereabouts.load.set_down_at
        assert abs(complex(spot.x, spot.y) - OTHER) > 2.5


@pytest.mark.parametrize(('lease_s', 'puts_back'), [(1.0, True), (0.0, False)])
def test_a_load_is_put_back_into_its_source_only_under_a_lease(lease_s, puts_back):
    robot = Hands()
    robot.pick('b')
    renew = robot.authority.renew
    robot.authority.renew = lambda now, _: renew(now, lease_s)
    robot.now += 2
    robot.begin('drop', 'c', walk(OTHER), step=1)
    robot.executor.stop('cancelled')
    assert (robot.run().grip is False) == puts_back


def test_a_delivery_is_not_admitted_to_its_source_again_once_it_has_left():
    robot = Hands()
    robot.sees(True, T=PRESS)
    robot.begin('carry_parcel', 'bc', walk(OTHER, carries='T'))
    for at in (PRESS + 3, PRESS - 0.3):
        robot.at = at
        robot.sees(True, T=at + 0.3)
        robot.run(1)
    robot.executor.stop('cancelled')
    assert robot.run().grip is None


@pytest.mark.parametrize(
    ('rules', 'result'),
    [
        ({}, 'fails'),
        ({'busy': ('b',)}, 'fails'),
        ({'named': ('b',)}, 'grips'),
        ({'stations': {}}, 'grips'),
    ],
)
def test_the_hands_of_a_users_skill(rules, result):
    step = Hands(**rules).begin('work', 'b', SkillStep(grip=True))
    assert bool(step.grip) == (result == 'grips')
    assert (step.trouble is Trouble.NOT_POSSIBLE) == (result == 'fails')


def test_a_walk_does_not_empty_the_hands_into_a_station():
    robot = Hands()
    robot.sees(True)
    step = robot.begin('go_to', 'c', walk(OTHER, grip=False))
    assert (step.grip, step.outcome) == (None, None)


@pytest.mark.parametrize(('was_full', 'outcome'), [(0, Outcome.STOPPED), (1, Outcome.TASK_FAILED)])
def test_nothing_is_set_down_in_a_station_that_is_seen_to_be_full(was_full, outcome):
    robot = Hands()
    robot.brings(lying='U', was_full=bool(was_full))
    robot.skill.wish, began = RELEASE, robot.now
    step = robot.until_end()
    assert (step.outcome, step.grip, robot.now - began) == (outcome, None, 5)
    assert ('seen', 'U', 'b') in robot.reports and robot.run(30).grip is None


@pytest.mark.parametrize(
    ('rules', 'access', 'has_room'),
    [
        ({'stations': {'b': 2}}, {}, True),
        ({}, {'packed': ('U',)}, True),
        ({}, {}, False),
    ],
)
def test_which_loads_take_no_room(rules, access, has_room):
    assert bool(Hands(**rules).brings(lying='U', **access).path) == has_room


def test_each_load_of_a_heap_takes_room():
    assert not Hands(stations={'b': 2}).brings(lying=['tote', 'gear']).path


def test_a_robot_that_does_not_see_its_own_load_still_sees_a_full_station():
    robot = Hands(A)
    robot.sees(True)
    robot.begin('drop', 'b', walk(PRESS))
    robot.at = PRESS - 0.3
    robot.sees(True, U=PRESS)
    assert robot.until_end().outcome is Outcome.STOPPED


def test_a_drop_goes_on_when_the_station_is_cleared_in_time():
    robot = Hands()
    robot.brings(lying='U')
    robot.run(4)
    robot.sees(True, T=PRESS)
    robot.skill.wish = RELEASE
    assert robot.run().grip is False and robot.seen.suspended_s == pytest.approx(4, abs=0.3)


def test_the_parts_in_a_carried_box_do_not_fill_its_destination():
    robot = Hands(A - 0.3)
    robot.pick('a', gear=A)
    robot.begin('drop', 'b', walk(PRESS), step=1)
    robot.at = PRESS - 0.3
    robot.sees(True, T=PRESS, gear=PRESS)
    assert robot.run().path


@pytest.mark.parametrize(('lying', 'fails'), [(['box'], False), ([], True)])
def test_a_robot_that_recognises_loads_checks_the_container(lying, fails):
    robot = Hands()
    robot.brings(lying=lying, container='box')
    robot.skill.wish = SkillStep(outcome=Outcome.SUCCEEDED)
    assert (robot.until_end().outcome is Outcome.TASK_FAILED) == fails
    assert (('absent', 'box', 'b') in robot.reports) == fails
    assert not fails or robot.executor.whereabouts.load.is_misplaced
    assert fails or robot.executor.cargo[1].is_assumed == (not lying)


@pytest.mark.parametrize(('at', 'lying'), [(PRESS - 0.3, ''), (PRESS - 0.3, 'U'), (A, '')])
def test_a_named_load_that_is_not_found_is_reported_as_absent(at, lying):
    robot = Hands(at)
    robot.sees(**dict.fromkeys(lying, PRESS))
    gives_up = SkillStep(outcome=Outcome.TASK_FAILED, trouble=Trouble.NOT_FOUND)
    robot.begin('pick', 'a', gives_up, parcel='T', source='b', admitted=('b',))
    is_empty = at != A and not lying
    assert robot.reports == [('absent', x, 'b') for x in ('T', 'unnamed load')[: 1 + is_empty]]
    assert robot.seen.last_seen.spots == (Stop('b'),)


def test_a_grasp_is_reported_where_the_load_lay():
    robot = Hands(PRESS - 1.2)
    robot.sees(T=PRESS - 0.5)
    robot.begin('pick', 'a', GRASP, admitted=('b',))
    robot.sees(True, T=PRESS - 1.1)
    robot.skill.wish = SkillStep(carries='T')
    robot.run()
    assert robot.reports == [('picked', 'T', 'b')]


def test_a_stopped_robot_reports_its_load_as_kept_and_not_as_left():
    robot = Hands()
    robot.brings()
    robot.executor.freeze_hands(True)
    robot.executor.stop('stop')
    assert robot.run(30).grip is None and robot.reports[-1] == ('carried kept', 'T', 'b')
    robot.executor.freeze_hands(False)
    assert robot.run().grip is False and robot.reports[-1] == ('left', 'T', 'b')


@pytest.mark.parametrize(('wish', 'event'), [(RELEASE, 'left'), (SkillStep(), 'released')])
def test_hands_that_finish_opening_under_a_stop_hand_nothing_over(wish, event):
    robot = Hands()
    robot.brings()
    robot.skill.wish = wish
    robot.run()
    robot.executor.freeze_hands(True)
    robot.executor.stop('stop')
    robot.run()
    robot.sees(False, T=PRESS)
    robot.run()
    assert robot.reports[-1] == (event, 'T', 'b')


def restarted(is_owed=True, last=PRESS):
    cargo = Cargo('T', 'r1', 1, Stop('a'), at=pose(last), event='carried', is_kept=is_owed)
    return Hands(inherited=(('task', cargo),))


def test_a_new_process_carries_the_load_of_the_last_one_clear_of_the_station():
    robot = restarted()
    robot.run(1)
    robot.sees(True, T=PRESS)
    assert robot.run(2 * PERIOD_S).grip is None
    assert robot.reports == [('carried kept', 'T', 'b')]
    assert robot.executor.whereabouts.load.set_down_at is not None


@pytest.mark.parametrize('is_holding', [False, True])
def test_a_new_process_reports_what_the_hands_have_caught_without_one(is_holding):
    robot = Hands(inherited=(('task', Cargo('unnamed load', '', 1, Stop('b'), is_kept=True)),))
    robot.sees(is_holding, T=PRESS)
    robot.run(3)
    assert robot.reports == [('picked', 'T', 'b'), ('carried kept', 'T', 'b')] * is_holding


def test_a_new_process_keeps_a_load_that_a_finished_task_has_picked():
    robot = restarted(is_owed=False)
    robot.sees(True, T=PRESS)
    robot.run(3)
    assert not (robot.reports or robot.executor.whereabouts.load.is_owed)
    robot.begin('drop', 'b', RELEASE)
    assert 'T' in robot.seen.loads


@pytest.mark.parametrize(
    ('last', 'report'), [(PRESS, ('left', 'T', 'b')), (A, ('carried', 'T', 'a'))]
)
def test_a_new_process_with_empty_hands_says_so(last, report):
    robot = restarted(last=last)
    robot.run(1.5)
    assert not robot.reports
    robot.run(3)
    assert robot.reports == [report]


@pytest.mark.parametrize(('lands_at', 'is_gone'), [(PRESS, False), (PRESS - 1.5, True)])
def test_a_load_that_is_lost_during_its_grasp_has_left_its_station(lands_at, is_gone):
    robot = Hands()
    robot.sees(T=PRESS)
    robot.begin('pick', 'b', GRASP)
    robot.sees(True, T=PRESS)
    robot.skill.wish = SkillStep()
    robot.run()
    robot.sees(T=lands_at, U=PRESS)
    robot.skill.wish = SkillStep(grip=True, grip_target='U')
    robot.run(3)
    assert robot.reports == [('seen', 'T', 'b'), ('absent', 'T', 'b')] * is_gone


@pytest.mark.parametrize('is_packed', [False, True])
def test_a_robot_reports_what_remains_in_its_source_but_not_what_is_in_its_load(is_packed):
    robot = Hands(stations={'b': 3})
    robot.pick('b', U=PRESS)
    robot.begin('drop', 'a', walk(A), step=1)
    robot.at = PRESS - 2.0
    robot.sees(True, T=robot.at + 0.3, U=robot.at + 0.3 if is_packed else PRESS)
    robot.run(3)
    assert robot.reports.count(('remains', 'U', 'b')) == (not is_packed)


@pytest.mark.parametrize(
    ('containers', 'opens'),
    [
        ({'box': Stop('b')}, True),
        ({'box': Stop('b'), 'other': Stop('a')}, True),
        ({}, True),  # A member has an older release.
        ({'box': Stop('a')}, False),
        ({'box': None}, False),
        ({'box': Stop('b'), 'other': Stop('b')}, False),
    ],
)
def test_a_robot_that_recognises_nothing_checks_the_container_by_the_table(containers, opens):
    robot = Hands()
    robot.senses = {'is_holding': True, 'recognises_loads': False}
    step = robot.begin('drop', 'b', RELEASE, container='box', containers=containers)
    assert (step.grip, step.outcome) == ((False, None) if opens else (None, Outcome.TASK_FAILED))


def test_a_load_that_stays_behind_the_hands_is_not_taken_for_their_contents():
    robot = Hands(PRESS - 0.7)
    robot.pick('b', U=PRESS)
    robot.begin('drop', 'b', walk(PRESS), step=1)
    robot.at = PRESS - 0.3
    robot.sees(True, T=PRESS, U=PRESS)
    assert robot.until_end().outcome is Outcome.STOPPED
    assert ('seen', 'U', 'b') in robot.reports


@pytest.mark.parametrize('of_others', [[], ['T']])
def test_a_station_is_not_empty_while_a_teammate_stands_over_a_free_load(of_others):
    robot = Hands(PRESS - 1.5)
    robot.senses = {'objects': {'T': pose(PRESS)}, 'neighbours': (pose(PRESS + 0.3),)}
    robot.skill.wish = SkillStep(outcome=Outcome.TASK_FAILED, trouble=Trouble.NOT_FOUND)
    spec = TaskSpec(
        kind='pick', stops=(Stop('b'),), parameters=json.dumps({NOT_PARCELS: of_others})
    )
    robot.executor.begin('task', 1, spec, LIMITS)
    assert (robot.run().trouble is Trouble.NOT_FOUND) == bool(of_others)
