# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A revival takes along the tasks that set out together, and the missions of a hand-over."""

import pytest
from tests.core.ledger.stage import name
from tests.core.ledger.test_hand_over import CARRY, LOAD, MOMENTS, ON_BOARD, UNLOAD, until
from tests.simulation.vehicles.test_hand_over import MOMENTS as IN_YARD
from tests.simulation.vehicles.test_hand_over import STOPS, HandOverYard
from tests.virtual_plant import Plant

from muster.core.ledger.commands import ApplyRequest
from muster.core.types import Cancel, Revive, TaskState


def heirs(team):
    team.run_until(lambda: not team.simulation.ledger.count_open, 300)
    tasks = team.client.tasks()
    return {
        x.spec.labels['revives']: x for x in tasks if x.state is TaskState.DONE and x.spec.labels
    }


def later(team, place, *before, **fields):
    return team.client.submit('go_to', [place], predecessors=[x.id for x in before], **fields)


@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
@pytest.mark.parametrize('after_s', [0, 5])
def test_successors_that_set_out_together_do_so_again(tmp_path, squads, after_s):
    with Plant(tmp_path, squads) as team:
        first = later(team, 'slot_2')
        pair = later(team, 's1', first, robots_needed=2)
        left = later(team, 'n0', pair)
        right = later(team, 's2', first, starts_with=[left.id])
        last = later(team, 'n1', left, right)
        first.cancel()
        team.run(after_s)
        team.client.perform('revive', task_id=first.id)
        done = heirs(team)
        assert done.keys() == {x.id for x in (first, pair, left, right, last)}
        assert len(done[pair.id].crew) == 2 or squads == 'aaab'
        assert done[right.id].ended_at > done[pair.id].ended_at
        assert done[left.id].group == done[right.id].group != ''


def test_a_revived_task_joins_the_mate_that_still_waits(tmp_path):
    with Plant(tmp_path, 'aa') as team:
        team.client.pause()
        left = later(team, 'n2')
        right = later(team, 's2', starts_with=[left.id])
        last = later(team, 'n1', left)
        left.cancel()
        team.client.perform('revive', task_id=left.id)
        team.client.resume()
        done = heirs(team)
        assert done.keys() == {left.id, last.id}
        assert done[left.id].started_at == team.finish(right).started_at


def test_a_successor_follows_the_revival_of_a_revival(tmp_path):
    with Plant(tmp_path, 'aa') as team:
        team.client.pause()
        last, first, second = (later(team, place) for place in ('n1', 's1', 'n2'))
        middle = later(team, 's0', first, second)
        team.client.amend(last.id, predecessors=[middle.id])
        first.cancel()
        second.cancel()
        again = team.client.perform('revive', task_id=first.id).task_id
        team.client.cancel(again)
        for one in second.id, again:
            team.client.perform('revive', task_id=one)
        team.client.resume()
        assert heirs(team).keys() == {again, second.id, middle.id, last.id}


@pytest.mark.parametrize('part', [LOAD, CARRY, UNLOAD])
@pytest.mark.parametrize('moment', MOMENTS[:-1])
def test_a_hand_over_goes_on_as_a_whole_unless_its_vehicle_is_loaded(moment, part):
    stage = until(moment)
    stage.cancel(UNLOAD)
    is_done = stage[part].state is TaskState.DONE
    answer = stage.ledger.apply(ApplyRequest('again', Revive('again', name(part)), 70.0)).response
    assert answer.accepted == (moment not in ON_BOARD and not is_done)
    made = stage.ledger.open_tasks()
    assert len(made) == answer.accepted * (1 if moment == 'unloaded' else 3)
    assert [one.revives for one in made if one.id == answer.task_id] == [name(part)] * bool(made)
    for one in made:
        assert one.id in one.hand_over.parts and one.spec.labels['hand_over'] == made[-1].id


@pytest.mark.slow
@pytest.mark.sweep
@pytest.mark.parametrize(
    ('moment', 'squads'), [('fetching', 1), ('bringing', 1), ('delivering', 1), ('bringing', 2)]
)
def test_a_revived_hand_over_delivers_and_so_do_its_successors(moment, squads):
    yard = HandOverYard(squads=squads, seconds=600.0)
    yard.submit(
        6.0, 'drive', 'go_to', 'nw', predecessors=(name(UNLOAD),), capabilities=('vehicle',)
    )
    yard.submit(6.5, 'next', 'hand_over', 'se', *STOPS[1:3], 'nw', predecessors=(name(4),))
    yard.is_over = lambda: 'again' in yard.operators.answers and not yard.ledger.open_tasks()

    def cancel_by_mistake(parts):
        yard.ask(yard.agenda.now, Cancel('oops', parts.unload.id))
        yard.ask(yard.agenda.now + 1.0, Revive('again', parts.unload.id))

    yard.when(IN_YARD[moment], cancel_by_mistake)
    yard.play()
    yard.assert_delivered('again')
    tasks = yard.ledger.tasks
    assert all(tasks[x.revived_as or x.id].state is TaskState.DONE for x in tasks.values())
    assert yard.terrain.parcels.poses['crate'].y > 5
