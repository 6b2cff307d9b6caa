# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One cause is one incident, for every kind of client."""

import json

import msgspec
import pytest
from click.testing import CliRunner
from tests.dashboard.known_team import known
from tests.dashboard.test_tables import robot
from tests.virtual_plant import Plant

from muster.api.notices import STEADY_LOOKS, Conditions, Look
from muster.api.pager import Pager
from muster.cli.main import cli
from muster.client import Client
from muster.client.incidents import incidents_of, place_of
from muster.client.team_state import TeamState, alert_of
from muster.client.transport import Alert
from muster.core.alerts import Cause, Condition, Episode, Facts, OpenAlert, Subject, alert_id
from muster.core.catalogue.alerts import MEMBER_ALERTS, TEAM_ALERTS
from muster.core.catalogue.incidents import ALTERNATIVES, INHIBITIONS, KINDS, STATES
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.views import Controls, RobotSummary, TeamView
from muster.core.floor.messages import FailingTask
from muster.core.operations.table import OPERATIONS
from muster.core.progress.alerts import about_failures
from muster.core.remedies import Remedy
from muster.core.stops.requests import FOR_ALL
from muster.core.stops.table import OpenStop
from muster.core.types import HelpRequest, Pose2D
from muster.core.waits import Wait, WaitKind
from muster.invariants.record import Record
from muster.runtime.brake import STOPPED
from muster.runtime.site_listing import PlaceRecord

PLACES = [
    PlaceRecord(name=name, kind=kind, x=x, y=0.0, yaw=0.0, level='')
    for name, kind, x in (('pharmacy', 'station', 0.0), ('way_129', 'waypoint', 5.0))
]


def incidents(alerts, state, places=()):
    return incidents_of(state, places, alerts)


def team(lost=(), **reasons):
    common = {'squad': 's', 'battery': 1.0, 'silent_s': 0.0, 'task_id': '', 'queued': 0}
    robots = tuple(
        RobotSummary(
            robot=x,
            is_alive=x not in lost,
            is_fit=x not in reasons,
            unfit_reason=reasons.get(x, ''),
            **common,
        )
        for x in ('r1', 'r2', 'r3')
    )
    states = ('pending', 'awarded', 'executing', 'done', 'failed', 'cancelled')
    counts = {f'tasks_{state}': 0 for state in states}
    return TeamView(
        team='t', leader='r3', term=1, commit_index=1, has_quorum=True, robots=robots, **counts
    )


def alert(code, subject, text='it stands', kind='robot', **more):
    raiser = 'r3' if code in TEAM_ALERTS else subject
    names = {'id': alert_id(code, subject), 'subject': subject, 'subject_kind': kind}
    return Alert(robot=raiser, code=code, text=text, at=5.0, since=5.0, **names, **more)


NO_LEADER = alert('no_leader', 'r1', involved=('r2', 'r3'))


def test_the_table_knows_every_alert_and_names_nothing_unknown():
    assert KINDS.keys() == {*TEAM_ALERTS, *MEMBER_ALERTS, *STATES}
    assert {x for rule in INHIBITIONS for x in (*rule.sources, *rule.targets)} <= KINDS.keys()
    assert {x.operation for row in ALTERNATIVES.values() for x in row.values()} <= {
        '',
        *OPERATIONS,
    }


@pytest.mark.parametrize('state', [known(), known(team(['r1'], r2='fallen'))])
def test_no_alert_is_lost_or_shown_twice(state):
    codes = (*TEAM_ALERTS, *MEMBER_ALERTS, 'of_a_{user}')
    alerts = [
        alert(code, robot, involved=('r1', 'r2')) for code in codes for robot in ('r1', 'r2')
    ]
    found = incidents(alerts, state)
    assert sorted(x.id for one in found for x in one.alerts) == sorted(x.id for x in alerts)
    assert all(one.title and one.next_step for one in found)


def test_a_robot_without_radio_is_one_incident():
    spot = alert(
        'dead_spot', '5,0', 'r1 fell silent', 'area', where=Pose2D(5.0, 0.0), involved=('r1',)
    )
    alerts = [NO_LEADER, spot, alert('robot_down', 'r1')]
    (found,) = incidents(alerts, known(team(['r1'])), PLACES)
    assert (found.id, found.place, found.view_of) == ('silent:r1', '5 m from pharmacy', '')
    assert 'dead spot' not in found.title + found.detail


def test_no_leader_is_the_view_of_one_robot_only_while_the_team_has_one():
    (view,) = incidents([NO_LEADER], known(team(), {x: robot(x) for x in ('r2', 'r3')}))
    assert (view.id, view.view_of) == ('silent:r1', 'r1')
    alerts = [NO_LEADER, alert('robot_down', 'r2')]
    fact, earlier = incidents(alerts, known(team(['r2']), is_led=False))
    assert (fact.id, fact.view_of, fact.alerts) == ('no_leader:team', '', (NO_LEADER,))
    assert (earlier.id, earlier.is_stale) == ('silent:r2', True)


def test_two_causes_stay_apart_and_a_fall_comes_first():
    found = incidents([alert('robot_down', 'r1')], known(team(['r1'], r2='fallen')))
    assert [(x.id, x.priority) for x in found] == [
        ('fallen:r2', 'critical'),
        ('silent:r1', 'high'),
    ]


def test_an_alert_that_outlasts_a_fall_is_no_new_incident():
    (found,) = incidents([alert('floor_blocked', 'r1', condition='fallen')], known(team()))
    assert found.id == 'fallen:r1'


@pytest.mark.parametrize('code', ['robot_down', 'floor_blocked', 'tasks_blocked'])
def test_an_alert_that_outlasts_a_repair_is_no_new_incident(code):
    states = known(team(r1='sensor dropout')), known(team())
    ids = [
        [x.id for x in incidents([alert(code, 'r1', condition='unfit')], one)] for one in states
    ]
    assert ids == [['unfit:r1'], ['unfit:r1']]


def test_robots_that_are_stuck_at_a_door_are_one_incident_from_the_start():
    state = known(team(), {x: robot(x, pose=Pose2D(1.0, 0.0)) for x in ('r1', 'r2')})
    facts = {'condition': 'waiting', 'wait': Wait(WaitKind.DOOR, 'gate')}
    stuck = [alert('robot_stuck', x, advice='check the door', **facts) for x in ('r1', 'r2')]
    (early,) = incidents(stuck, state, PLACES)
    (late,) = incidents([*stuck, alert('floor_blocked', 'gate', kind='door')], state, PLACES)
    assert early.id == late.id == 'floor_blocked:gate'
    assert (early.place, early.next_step) == ('at pharmacy', 'Check the door')


def test_an_alert_that_outlasts_a_stop_does_not_show_the_team_as_stopped():
    old = alert('tasks_blocked', 'r1', condition='stopped')
    (found,) = incidents([old], known(team(r2=STOPPED, r3=STOPPED)))
    assert (found.id, found.is_stale) == ('stopped:r1', True)
    (found,) = incidents([old], known(team(r1=STOPPED)))
    assert (found.id, found.is_stale) == ('stopped:r1', False)


def test_a_robot_that_has_left_is_one_incident_whoever_tells_of_it():
    clear = (Remedy('I have carried r9 away', 'clear_floor', {'robot': 'r9'}),)
    facts = {'condition': 'has_left', 'remedies': clear}
    down, blocks = (alert(x, 'r9', **facts) for x in ('robot_down', 'floor_blocked'))
    for alerts in ([down], [blocks], [blocks, alert('left_team', 'r9')]):
        (found,) = incidents(alerts, known(team()))
        assert (found.id, found.priority) == ('left_team:r9', 'high')
    assert incidents([down], known(team()))[0].remedies == clear


def test_the_next_step_is_the_advice_whatever_a_skill_has_said():
    (failing,) = about_failures([FailingTask('task_0001', 'no grip; the box is wet (a; b)')])
    (found,) = Warn.about(failing.code, [failing]).alerts('r1', 5.0)
    (incident,) = incidents([alert_of(found, Controls())], known())
    assert incident.next_step.lower() == failing.advice and 'wet' in incident.detail


def test_an_alert_that_is_only_a_sentence_has_its_advice_too():
    (found,) = Warn('of_a_user', True, 'the belt (a; b) is torn; replace it').alerts('r1', 5.0)
    assert alert_of(found, Controls()).advice == 'replace it'


def test_a_stuck_robot_stays_one_incident_when_it_blocks_others():
    remedies = (Remedy('Take t back', 'take_back', {'task_id': 't'}),)
    for code in ('robot_stuck', 'floor_blocked'):
        (found,) = incidents(
            [alert(code, 'r1', remedies=remedies, condition='waiting')], known(team())
        )
        assert (found.id, found.remedies) == ('robot_stuck:r1', remedies)


def test_a_stop_of_all_needs_no_alert_unless_a_robot_is_not_heard():
    stopped = dict.fromkeys(('r1', 'r2', 'r3'), STOPPED)
    assert [x.id for x in incidents([], known(team(**stopped)))] == ['team_stopped:team']
    assert incidents([], known(team(['r1'], **stopped))) == ()
    (found,) = incidents([alert('tasks_blocked', 'r2')], known(team(['r1'], **stopped)))
    assert found.id == 'team_stopped:team' and 'r1' in found.detail


def test_a_stop_of_all_is_one_incident():
    stopped = dict.fromkeys(('r1', 'r2', 'r3'), STOPPED)
    (found,) = incidents([alert('tasks_blocked', x) for x in stopped], known(team(**stopped)))
    assert found.cause == 'team_stopped'


def test_unlabelled_places_are_named_only_in_commands():
    text = 'r1, near way_129, waits; run `muster lane open way_129 pharmacy`'
    (found,) = incidents([alert('robot_stuck', 'r1', text)], known(team()), PLACES)
    assert found.detail == text.replace('near way_129', '5 m from pharmacy')
    assert place_of(Pose2D(1.0, 0.0), PLACES) == 'at pharmacy'


@pytest.mark.parametrize(
    ('returns', 'operation'), [(0, 'help_take'), (1, 'take_back'), (3, 'help_give_up')]
)
def test_a_request_for_help_that_comes_back_offers_something_else(returns, operation):
    request = HelpRequest(
        id='h',
        robot='r1',
        task_id='task_0003',
        attempt=1,
        number=1,
        cause='stuck',
        reason='no way',
    )
    controls = Controls(help=(request,), episodes={'needs_help:r1': Episode(1.0, returns)})
    (found,) = incidents([alert('robot_stuck', 'r1')], known(team(), controls=controls))
    assert (found.returns, [x.operation for x in found.remedies]) == (returns, [operation])
    assert ('come back' in found.next_step) == bool(returns)


def test_only_a_webhook_that_asks_is_told_of_incidents():
    conditions = Conditions(with_incidents=True)
    fall = incidents([], known(team(r1='fallen')))
    looks = [Look(is_led=True, is_settled=True, incidents=x) for x in (fall, ())]
    notices = [x for look in looks for _ in range(2 * STEADY_LOOKS) for x in conditions.take(look)]
    told = [(x.event.kind, x.event.data['id']) for x in notices]
    assert told == [('incident_opened', 'fallen:r1'), ('incident_closed', 'fallen:r1')]
    for kinds, is_wanted in (((), False), (('incident_opened',), True)):
        pager = Pager('hook', 'me', kinds, conditions, None, None, 1.0, (1.0, 1.0))
        assert pager._wants(notices[0]) == is_wanted


def test_a_fall_is_shown_at_once_and_a_second_one_gets_another_step(server, call):
    def run(*words):
        environment = {'MUSTER_TOKEN': server.owner_token}
        return CliRunner().invoke(cli, ['alerts', *words, '--url', server.url], env=environment)

    server.team.inject('push', 'r1')
    server.team.run(2.0)
    (found,) = call('GET', '/incidents').json()['incidents']
    assert (found['id'], found['alerts'], bool(found['since'])) == ('fallen:r1', [], True)
    assert found['place']
    assert [one['id'] for one in json.loads(run('--json').stdout)] == ['fallen:r1']
    assert 'muster alerts remedy r1 fallen' in run().stdout
    assert run('remedy', 'r1', 'fallen').exit_code == 0
    server.team.run(15.0)
    with Client(server.url, token=server.owner_token) as remote:
        assert not remote.incidents()
        server.team.inject('push', 'r1')
        server.team.run(2.0)
        (again,) = remote.incidents()
    assert again.returns == 1
    assert again.remedies == (Remedy('I have carried r1 away', 'clear_floor', {'robot': 'r1'}),)


def test_a_task_that_no_stopped_robot_takes_is_part_of_the_stop():
    stopped = dict.fromkeys(('r1', 'r2', 'r3'), STOPPED)
    untaken = alert('tasks_blocked', 'task_0002', kind='task')
    (found,) = incidents([untaken], known(team(**stopped)))
    assert (found.cause, found.alerts) == ('team_stopped', (untaken,))


OF_ALL = OpenStop(f'alice/1{FOR_ALL}', ('r1', 'r2', 'r3'), is_for_all=True)


def test_a_stop_of_all_stays_one_incident_while_robots_are_released_by_name():
    controls = Controls(stops=(msgspec.structs.replace(OF_ALL, released=('r1',)),))
    state = known(team(r2=STOPPED, r3=STOPPED), controls=controls)
    (quiet,) = incidents([], state)
    assert (quiet.id, quiet.title) == ('team_stopped:team', 'A stop of all holds r2, r3')
    held = [alert('evacuation_incomplete', x) for x in ('r2', 'r3')]
    found, other = incidents([*held, alert('tasks_blocked', 'spill', kind='area')], state)
    assert (found.id, found.priority, found.alerts) == (quiet.id, 'critical', tuple(held))
    assert other.id == 'tasks_blocked:spill'


def test_a_stop_of_all_claims_nothing_of_a_silent_robot():
    state = known(team(['r1'], r2=STOPPED, r3=STOPPED), controls=Controls(stops=(OF_ALL,)))
    (found,) = incidents([], state)
    assert found.title == 'A stop of all holds r2, r3' and 'r1' in found.detail


def test_a_robot_that_is_also_stopped_by_name_needs_its_own_release():
    controls = Controls(stops=(OF_ALL, OpenStop('bob/2', ('r2',))))
    state = known(team(r2=STOPPED, r3=STOPPED), controls=controls)
    found = incidents([alert('tasks_blocked', 'r2', condition='stopped')], state)
    assert {x.id for x in found} == {'team_stopped:team', 'stopped:r2'}


def released(*requests):
    """Return a team in which r1 and r2 were stopped with all, and released by these requests."""
    state = known(team())
    for name, release in zip(('r1', 'r2'), requests, strict=True):
        events = (1.0, 'robot_stopped', OF_ALL.request_id), (2.0, 'robot_released', release)
        for at, kind, request in events:
            data = {'request_id': request}
            state.hear_event(Record(at=at, steady=0.0, kind=kind, subject=name, data=data))
    return state


def test_an_alert_that_outlasts_a_stop_by_name_brings_no_stop_of_all_back():
    state = released('bob/3', f'alice/2{FOR_ALL}')
    (found,) = incidents([alert('tasks_blocked', 'r1', condition='stopped')], state)
    assert (found.id, found.is_stale) == ('stopped:r1', True)


@pytest.mark.parametrize('release', ['alice/2', f'alice/2{FOR_ALL}'])
def test_alerts_that_outlast_a_stop_of_all_are_no_new_incidents(release):
    state = released(release, release)
    old = [alert('tasks_blocked', x, condition='stopped') for x in ('r1', 'r2')]
    for alerts in (old, old[1:]):
        assert [(x.id, x.is_stale) for x in incidents(alerts, state)] == [
            ('team_stopped:team', True)
        ]
    assert incidents([], state) == ()


def test_a_robot_that_never_reported_stays_one_incident_when_it_is_switched_on():
    for state in (known(team(['r1'])), known(team())):
        (found,) = incidents([alert('member_unheard', 'r1')], state)
        assert found.id == 'member_unheard:r1'


@pytest.mark.parametrize('code', ['robot_stuck', 'floor_blocked'])
def test_a_robot_that_is_stuck_at_an_obstacle_is_one_incident_from_the_start(code):
    name, wait = 'an obstacle near pharmacy', Wait(WaitKind.OBSTACLE)
    stuck = alert(code, 'r1', condition='waiting', wait=wait, involved=(name,))
    barrier = alert('floor_blocked', name, kind='obstacle')
    for alerts in ([stuck], [stuck, barrier], [barrier]):
        assert [x.id for x in incidents(alerts, known(team()))] == [barrier.id]


def test_tasks_that_are_refused_for_the_same_reasons_are_one_incident():
    reasons = {'task_0001': 'r1 is flat', 'task_0002': 'r1 is flat', 'task_0003': 'too heavy'}
    alerts = [
        alert('tasks_blocked', task, kind='task', wait=Wait(WaitKind.ROBOT, detail=why))
        for task, why in reasons.items()
    ]
    assert [x.alerts for x in incidents(alerts, known(team()))] == [
        tuple(alerts[:2]),
        (alerts[2],),
    ]


def test_the_facts_of_an_alert_reach_a_client_in_fields_that_release_0_7_ignores():
    facts = Facts(Condition.WAITING, Wait(WaitKind.DOOR, 'gate'))
    cause = Cause(Subject('robot', 'r1'), 'it stands', facts=facts)
    (raised,) = Warn.about('robot_stuck', [cause]).alerts('r3', 5.0)
    sent = msgspec.json.encode(raised)
    found = alert_of(msgspec.json.decode(sent, type=OpenAlert), Controls())
    assert (found.condition, found.wait) == ('waiting', facts.wait)
    assert 'facts' not in json.loads(sent)['cause']


def asking(cause):
    fields = {'id': 'h', 'task_id': 'task_0003', 'attempt': 1, 'number': 1, 'reason': 'why'}
    return Controls(help=(HelpRequest(robot='r1', cause=cause, asked_at=3.0, **fields),))


def test_a_fall_and_its_request_for_help_are_one_incident_until_the_end():
    (lying,) = incidents([], known(team(r1='fallen'), controls=asking('fallen')))
    state = known(team(), controls=asking('fallen'))
    stuck = [alert('robot_stuck', 'r1', condition='waiting', wait=Wait(WaitKind.HELP))]
    (risen,), (waiting,) = incidents([], state), incidents(stuck, state)
    state.hear_controls(Controls(), (1, 1))
    (answered,) = incidents(stuck, state)
    assert {one.id for one in (lying, risen, waiting, answered)} == {'fallen:r1'}
    assert [
        (x.priority, x.remedies[0].operation, x.is_stale) for x in (lying, risen, answered)
    ] == [
        ('critical', 'get_up', False),
        ('high', 'help_take', False),
        ('high', 'help_take', True),
    ]
    assert (waiting.since, incidents([], state)) == (3.0, ())


def test_a_request_after_a_fall_stays_until_the_silence_of_its_robot_takes_its_place():
    state = known(team(['r1']), controls=asking('fallen'))
    assert [one.id for one in incidents([], state)] == ['fallen:r1']
    down = alert('robot_down', 'r1', condition='silent')
    assert [one.id for one in incidents([down], state)] == ['silent:r1']


def test_a_fault_that_has_ended_is_no_new_incident_while_the_leader_catches_up():
    state, down = known(team()), alert('robot_down', 'r1', condition='unfit')
    state.hear_team(team(), 9.0)
    for kind in ('alert_raised', 'alert_cleared'):
        data = {'code': 'sensor_failed', 'level': 1}
        state._alerts.hear(Record(at=9.0, steady=0.0, kind=kind, robot='r1', data=data))
    (found,) = incidents([down], state)
    assert (found.id, found.is_stale) == ('sensor_failed:r1', True)
    (later,) = incidents([msgspec.structs.replace(down, since=20.0)], state)
    assert later.id == 'unfit:r1'


@pytest.mark.parametrize('lost', [(), ('r1',)])
def test_silence_is_stale_once_the_robot_is_heard_again(lost):
    (found,) = incidents([alert('floor_blocked', 'r1', condition='silent')], known(team(lost)))
    assert (found.cause, found.is_stale) == ('silent', not lost)


@pytest.mark.parametrize(('apart_m', 'count'), [(2.0, 1), (9.0, 2)])
def test_robots_that_wait_for_a_person_at_one_place_are_one_incident(apart_m, count):
    poses = {'r1': Pose2D(0.0, 0.0), 'r2': Pose2D(apart_m, 0.0)}
    views = {x: msgspec.structs.replace(robot(x), pose=at) for x, at in poses.items()}
    waits = {'condition': 'waiting', 'wait': Wait(WaitKind.PERSON)}
    alerts = [alert('robot_stuck', name, **waits) for name in views]
    assert len(incidents(alerts, known(team(), views))) == count


def test_a_jump_of_the_pose_under_a_stop_is_one_incident():
    (found,) = incidents([alert('drifted', 'r1'), alert('pose_doubted', 'r1')], known(team()))
    assert found.cause == 'pose_doubted'


def test_a_team_has_no_leader_until_one_is_heard_even_if_the_last_robot_is_switched_off():
    clock = [0.0]
    state = TeamState(lambda: clock[0])
    state.hear_team(team(), 0.0)
    clock[0], shown = 20.0, []
    for kind in ('alert_raised', 'alert_cleared'):
        data = {'code': 'no_leader', 'level': 1}
        state._alerts.hear(Record(at=20.0, steady=20.0, kind=kind, robot='r1', data=data))
        shown += incidents_of(state)
    assert [one.id for one in shown] == ['no_leader:team'] * 2
    assert shown[1].is_stale
    state.hear_team(team(), 21.0)
    assert incidents_of(state) == ()


def test_a_stopped_robot_that_is_lost_stays_unevacuated_and_its_silence_begins_then(tmp_path):
    with Plant(tmp_path, 'aaa') as plant:
        plant.client.evacuate()
        plant.run(0.5)
        plant.client.estop()
        plant.run(15)
        lost_at, starts = plant.now, set()
        plant.switch_off('r3')
        for _ in range(20):
            plant.run(1)
            alerts = plant.client.alerts()
            assert 'evacuation_incomplete:r3' in {one.id for one in alerts}
            starts.update(x.since for x in plant.client.incidents() if x.id == 'silent:r3')
        assert lost_at <= min(starts - {0.0}) < lost_at + 15


def test_a_robot_that_cannot_evacuate_is_in_the_incident_of_its_present_state(tmp_path):
    with Plant(tmp_path, 'aaa') as plant:

        def incidents_of_r3():
            found = plant.client.incidents()
            return [x.id for x in found for y in x.alerts if y.id == 'evacuation_incomplete:r3']

        plant.inject('torque_loss', 'r3')
        plant.client.estop('r3')
        plant.client.evacuate()
        plant.run(15)
        assert incidents_of_r3() == ['fallen:r3']
        plant.inject('mend', 'r3')
        plant.run(5)
        assert incidents_of_r3() == ['stopped:r3']
        told = plant._link.observer.by_subject(plant.leader, 'evacuation_incomplete')
        assert [x.cause.condition for x in told if x.cause.subject.name == 'r3'] == ['stopped']


@pytest.mark.parametrize('code', ['floor_blocked', 'tasks_blocked'])
def test_a_silent_vehicle_is_one_incident_whichever_alert_ends_first(code):
    holds_up = alert(code, 'cart', kind='vehicle', condition='silent')
    unfit = alert('vehicle_unfit', 'cart', kind='vehicle')
    for alerts in [unfit], [holds_up, unfit], [holds_up]:
        assert [x.id for x in incidents(alerts, known(team()))] == ['vehicle_unfit:cart']
    broker = alert('broker_unreachable', 'team', kind='team')
    assert [x.cause for x in incidents([holds_up, broker], known(team()))] == [broker.code]


def test_a_robot_that_cannot_be_spared_is_part_of_the_silence_of_the_other():
    stuck = alert('robot_stuck', 'r2', condition='waiting', involved=('r1',))
    assert [x.id for x in incidents([stuck], known(team(lost=['r1'])))] == ['silent:r1']
