# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who is reported as down, stuck or blocking, and when (I15 and I16)."""

import pytest
from tests.core.floor.desk import strip
from tests.plane import first, pose
from tests.small_sites import STREET, ZONED, tower

from muster.core.coordinator.base.effects import Warn
from muster.core.floor.messages import Doubt, FailingTask, Immobility, Obstruction, Stall
from muster.core.progress.alerts import about_failures
from muster.core.waits import WaitKind

from .watch import Watch, waiting


@pytest.mark.parametrize(
    ('cause', 'task', 'code', 'remedies'),
    [
        (Immobility.FALLEN, '', 'robot_down', ['get_up']),
        (Immobility.UNFIT, '', 'robot_down', []),
        (Immobility.STOPPED, 'task', 'robot_stuck', ['release_estop']),
        (Immobility.PAUSED, 'task', 'robot_stuck', ['resume_robot']),
        (Immobility.PAUSED, '', None, []),
        (Immobility.TEAM_PAUSED, 'task', None, []),
    ],
)
def test_a_robot_that_cannot_move_is_reported_after_30_seconds(cause, task, code, remedies):
    watch = Watch()
    for seconds in (9, 10, 29, 30):
        watch.report('me', 0, stall=Stall(seconds, cause, task=task))
        assert watch.alerts().get('me') == (code if seconds == 30 else None)
        assert watch.monitor.is_unhindered('me') == (seconds == 9)
    assert [(x.operation, x.arguments) for line in watch.lines for x in line.remedies] == [
        (x, {'robot': 'me'}) for x in remedies
    ]
    watch.report('me', 0)
    assert watch.alerts() == {}


def test_a_robot_in_a_cabin_is_placed_in_its_lift_and_on_no_level():
    watch = Watch(tower())
    for x, place in ((7.5, 'lobby_low'), (9.5, 'lift'), (10, 'lift')):
        watch.report('me', x + 3j, level='low', stall=Stall(30, Immobility.FALLEN))
        assert watch.alerts() == {'me': 'robot_down'}
        assert [line.facts.near for line in watch.lines] == [place]


@pytest.mark.parametrize('changes_site', [False, True])
def test_silence_is_counted_through_a_change_of_the_site_and_a_restart(changes_site):
    watch = Watch()
    watch.report('me', 0)
    watch.silence('me')
    if changes_site:
        watch.elect()
        watch.monitor.take_site(watch.graph, watch.controller.walkers, watch.now)
    assert [watch.alerts(24), watch.alerts()] == [{}, {'me': 'robot_down'}]
    watch.report('me', 0, stall=Stall(0, Immobility.FALLEN))
    assert watch.alerts() == {'me': 'robot_down'}


@pytest.mark.parametrize(
    ('kind', 'seconds', 'remedy'),
    [
        *(
            (x, 30, 'take_back')
            for x in (
                WaitKind.OBSTACLE,
                WaitKind.INPUT,
                WaitKind.AREA,
                WaitKind.DOOR,
                WaitKind.SKILL,
            )
        ),
        (WaitKind.HELP, 30, 'help_take'),
        (WaitKind.CONFIRMATION, 30, 'confirm'),
        (WaitKind.LIFT, 110, 'take_back'),
    ],
)
def test_a_wait_that_lasts_too_long_is_reported(kind, seconds, remedy):
    watch = Watch()
    for less, later, code in ((1, 1, None), (0, 11, None), (0, 10, 'robot_stuck')):
        watch.report(
            'me',
            0,
            stall=waiting(
                seconds - less, kind, waited_s=seconds - later, task='task', is_overdue=True
            ),
        )
        assert watch.alerts().get('me') == code
    assert [x.operation for x in watch.lines[0].remedies] == [remedy]


@pytest.mark.parametrize(
    'kind', [WaitKind.SKILL, WaitKind.CONFIRMATION, WaitKind.PARTNER, WaitKind.TURN]
)
def test_a_wait_that_is_part_of_the_work_is_not_reported(kind):
    watch = Watch()
    watch.report('me', 0, stall=waiting(1000, kind))
    assert watch.alerts() == watch.alerts(100) == {}


def test_a_robot_that_bars_another_blocks_the_floor_after_20_seconds_until_it_moves():
    watch = Watch()
    for down_s, stalled_s, barred_by in (
        (9, 10, ''),
        (10, 9, ''),
        (10, 10, 'down'),
        (19, 10, 'down'),
    ):
        watch.report('down', 10, stall=Stall(down_s, Immobility.STOPPED))
        watch.walks(0, 20, stall=Stall(stalled_s))
        assert (watch.barred_by(), watch.answer().obstructions) == (barred_by, ())
    watch.report('down', 10, stall=Stall(20, Immobility.STOPPED))
    assert watch.alerts() == {'down': 'floor_blocked'}
    for goal, barred_by in ((20, 'down'), (4, '')):
        watch.walks(0, goal)
        assert watch.barred_by() == barred_by
        assert watch.answer().obstructions == (
            Obstruction('down', Immobility.STOPPED, (strip(10),)),
        )
    watch.report('down', 10)
    assert (watch.alerts(), watch.answer().obstructions) == ({}, ())


@pytest.mark.parametrize(('senses_others', 'floor'), [(False, strip(10, 12)), (True, strip(10))])
def test_a_new_leader_takes_the_obstructions_over_from_the_robots(senses_others, floor):
    watch = Watch(age_s=0)
    watch.report('down', 10, 12, zone='lift')
    watch.reports.clear()
    watch.walks(0, 20, obstructions=('down',), senses_others=senses_others)
    assert (watch.alerts(2.25), watch.answer().obstructions) == ({}, None)
    assert watch.alerts(0.25) == watch.alerts(3) == {'down': 'floor_blocked'}
    assert watch.answer().obstructions == (Obstruction('down', Immobility.SILENT, (floor,)),)


@pytest.mark.parametrize(
    ('at', 'seconds', 'awaited', 'barred_by'),
    [
        (6.9, 25, '', 'down'),
        (6.9, 24, '', ''),
        (6.7, 25, '', ''),
        (0, 25, 'down', 'down'),
        (6.9, 25, 'worker', ''),
    ],
)
def test_a_robot_that_is_stuck_at_an_obstruction_is_barred_although_there_is_a_route(
    at, seconds, awaited, barred_by
):
    watch = Watch(STREET)
    watch.report('down', 10, stall=Stall(50, Immobility.FALLEN))
    watch.report('worker', 16)
    watch.walks(at, 20, stall=waiting(seconds, WaitKind.FLOOR, awaited))
    assert watch.barred_by() == barred_by


@pytest.mark.parametrize('field', ['zone', 'shut_in'])
def test_an_obstruction_bars_the_zone_that_it_keeps(field):
    watch = Watch(ZONED)
    watch.report('down', 20, stall=Stall(50, Immobility.FALLEN), **{field: 'narrows'})
    watch.walks(0, 10, stall=Stall(10))
    assert watch.barred_by() == 'down'


@pytest.mark.parametrize('wait', [(WaitKind.FLOOR, 'middle'), (WaitKind.ZONE, 'narrows')])
@pytest.mark.parametrize(
    ('head', 'is_jam'),
    [
        ({}, False),
        ({'stall': waiting(500, WaitKind.SKILL)}, False),
        ({'stall': Stall(20, Immobility.PAUSED)}, False),
        ({'stall': waiting(29, WaitKind.FLOOR, 'me')}, False),
        ({'stall': waiting(30, WaitKind.FLOOR, 'me')}, True),
        ({'can_make_room': True}, True),
    ],
)
def test_a_queue_is_a_jam_only_if_nothing_at_its_head_explains_it(wait, head, is_jam):
    watch = Watch()
    watch.report('head', 4, **head)
    watch.report('middle', 2, zone='narrows', stall=waiting(40, WaitKind.FLOOR, 'head'))
    found = first(
        lambda s: watch.report('me', 0, stall=waiting(s, *wait)) or watch.alerts(), range(78, 93)
    )
    assert (found, watch.alerts()) == ((90, {'me': 'robot_stuck'}) if is_jam else (None, {}))


@pytest.mark.parametrize(
    ('crew', 'own_s', 'their_s', 'is_stuck'),
    [('task', 30, 10, True), ('task', 29, 10, False), ('task', 30, 9, False), ('', 30, 10, False)],
)
def test_a_robot_that_waits_for_the_partner_whom_it_blocks_is_stuck(
    crew, own_s, their_s, is_stuck
):
    watch = Watch()
    watch.report('me', 10, crew='task', stall=waiting(own_s, WaitKind.PARTNER))
    watch.ask(8.9, 20, name='mate', crew=crew, stall=Stall(their_s))
    assert ('me' in watch.alerts()) == is_stuck


@pytest.mark.parametrize(
    ('halts', 'idle', 'seconds'),
    [
        ({'cart': Immobility.PAUSED}, (), 20),
        ({'cart': None}, ['cart'], 45),
        ({}, (), 90),
        ({'cart': None}, (), None),
    ],
)
def test_a_vehicle_blocks_once_it_is_not_expected_to_move(halts, idle, seconds):
    watch = Watch(vehicles=['cart'])
    watch.halts, watch.monitor.idle = halts, idle
    watch.report('cart', 10)
    watch.ask(8.9, 20, stall=Stall(45))
    assert first(lambda _: watch.alerts() == {'cart': 'floor_blocked'}, range(95)) == seconds
    watch.report('cart', 11)
    assert watch.alerts() == {}


def test_the_robot_that_holds_a_vehicle_up_is_reported_instead_of_the_vehicle():
    watch = Watch(vehicles=['cart'])
    watch.report('down', 10, stall=Stall(50, Immobility.PAUSED))
    watch.ask(8, 12, name='cart')
    assert [watch.alerts(), watch.alerts(9), watch.alerts()] == [{}, {}, {'down': 'floor_blocked'}]


def test_a_robot_of_unknown_position_is_named_once_for_that():
    watch = Watch()
    watch.controller.expect({'absent': pose(20)}, watch.now)
    watch.report('me', 0, doubt=Doubt(0, (strip(4),)), stall=Stall(50, Immobility.UNFIT))
    watch.report('vague', 8, doubt=Doubt(10))
    assert watch.alerts(10) == {'me': 'pose_doubted'}
    assert watch.alerts() == watch.alerts(50) == {'me': 'pose_doubted', 'absent': 'member_unheard'}
    offered = {one.subject.name: [x.operation for x in one.remedies] for one in watch.lines}
    assert offered == {'me': ['locate'], 'absent': ['clear_floor']}


def test_a_silent_robot_of_unknown_position_is_to_be_cleared_since_it_cannot_be_located():
    watch = Watch()
    watch.report('me', 0, doubt=Doubt(0, (strip(4),)), stall=Stall(50, Immobility.UNFIT))
    assert watch.alerts(2) == {'me': 'pose_doubted'}
    watch.silence('me')
    assert watch.alerts(15) == {'me': 'pose_doubted'}
    assert [x.operation for one in watch.lines for x in one.remedies] == ['clear_floor']


def test_a_robot_that_was_never_heard_stays_named_through_a_change_of_the_site():
    watch = Watch()
    watch.controller.expect({'absent': pose(20)}, watch.now)
    assert watch.alerts(11) == {'absent': 'member_unheard'}
    watch.elect()
    watch.monitor.take_site(watch.graph, watch.controller.walkers, watch.now)
    assert watch.alerts(3) == {'absent': 'member_unheard'}


def test_the_alert_about_a_robot_that_paces_stays_the_same():
    watch, lines = Watch(), []
    for at in (1, 3.9, 4.1):
        watch.report('me', at, stall=waiting(50, WaitKind.INPUT))
        watch.alerts()
        lines.append(watch.lines)
    assert lines[0] == lines[1] != lines[2]


def test_an_alert_lists_eight_causes_and_counts_the_rest():
    watch = Watch()
    for number, name in enumerate('abcdefghijk'):
        watch.report(f'r_{name}', 2 * number, failing=FailingTask(name, 'fell'))
    watch.alerts()
    warning = Warn.about('task_keeps_failing', about_failures(watch.monitor.failing()))
    assert [x.arguments['task_id'] for x in warning.remedies] == list('abcdefgh')
    assert warning.text.count('r_') == 8 and ' 3 ' in warning.text


@pytest.mark.parametrize('was_silent', [True, False], ids=['silent', 'stopped'])
def test_a_robot_that_is_back_is_not_called_parked_before_it_can_make_room(was_silent):
    watch = Watch()
    watch.report('gone', 4, stall=Stall(30, Immobility.STOPPED))
    if was_silent:
        watch.silence('gone')
    watch.walks(0, 8, stall=Stall(60), obstructions=('gone',))
    watch.alerts(30)
    assert watch.alerts()['gone'] == 'floor_blocked'
    watch.report('gone', 4, stall=Stall(30, Immobility.PARKED))
    assert 'gone' not in watch.alerts()
    assert watch.barred_by() == 'gone'
    assert watch.alerts(10)['gone'] == 'floor_blocked'
