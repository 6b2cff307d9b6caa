# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots learn alone and together, from made-up records whose truth is known."""

import math
import random

import numpy as np
import pytest
from msgspec.structs import replace

from core.learning.federation import Federation
from muster.core.services.learning.types.corrections import Corrections
from muster.core.services.learning.types.model import Parameter, TeamModel, Update, flaw_of, key
from muster.core.services.learning.types.records import Job, Record
from muster.core.types import Pose2D, StorageError
from muster.extensions.learning.rules.averaging import PARTICIPANTS, average, sampled
from muster.extensions.learning.rules.learner import Learner
from muster.models.rollout.folder import ModelFolder

WALK = key('g1', 'walk')
HERE, THERE = Pose2D(1.0, 1.0), Pose2D(31.0, 1.0)


def record(rng, slowness=2.0, at=HERE, load=0.0, noise=0.03):
    """Work is stated as 4 s and takes 10; walking draws 450 W, and not 300."""
    legs_s = rng.uniform(1, 10), rng.uniform(1, 20)
    walk_s = slowness * (legs_s[0] + legs_s[1] * 1.5**load)
    luck = math.exp(rng.gauss(0, noise))
    job = Job('carry', (at,) * 3, legs_s, 4.0, False, load, 300.0, 100.0)
    return Record(job, luck * (walk_s + 10), luck * (450 * walk_s + 1000))


def train(team, make, tasks=20):
    for _ in range(tasks):
        for robot, learner in enumerate(team.learners):
            learner.add(make(robot))
        team.rounds()


def error(learner, truth):
    return abs(learner.seconds(truth.job) / truth.seconds - 1)


def update(value, weight=1.0, **more):
    fields = {'number': 0, 'version': 0, 'resets': 0} | more
    return Update(parameters={WALK: Parameter(value, weight)}, **fields)


def test_a_newcomer_knows_the_time_and_energy_of_its_kind():
    rng, team = random.Random(0), Federation(['g1', 'g1', 't1', 't1'])
    train(team, lambda robot: record(rng, 2.0 if robot < 2 else 0.5))
    for kind, slowness in (('g1', 2.0), ('t1', 0.5)):
        pace = team.newcomer(kind).pace(0.0)
        assert (pace.time, pace.power) == pytest.approx((slowness, 1.5), rel=0.1)
    assert Corrections(team.model).work_s('carry', 4.0) == pytest.approx(10, rel=0.1)
    assert team.model.errors[-1].learned < 0.05 < 0.3 < team.model.errors[-1].stated


def test_a_long_wait_in_a_short_walk_does_not_make_the_team_slow():
    team = Federation(['g1'] * 3)
    step = Job('go_to', (HERE, Pose2D(1.6, 1.0)), (1.1,), walking_w=350.0)
    for seconds in (11.0, 2.0, 2.0):
        team.learners[0].add(Record(step, seconds, 300 * seconds))
        team.rounds()
    far = Job('go_to', (HERE, THERE), (55.0,))
    assert all(one.seconds(far) < 2 * 55 for one in (*team.learners, team.newcomer('g1')))


def test_a_slow_floor_and_a_load_are_told_from_the_robot():
    rng, team = random.Random(1), Federation(['g1'] * 3)
    cases = [(2.0, HERE, 0.0), (3.0, THERE, 0.0), (2.0, HERE, 1.0)]
    train(team, lambda robot: record(rng, *rng.choice(cases)), 30)
    assert all(error(team.newcomer('g1'), record(rng, *one, noise=0)) < 0.06 for one in cases)


def test_turns_are_learned_and_planners_price_a_leg_as_the_robot_predicts_it():
    rng, team = random.Random(5), Federation(['g1'] * 3)

    def walk(robot=0):
        metres, out, into = rng.uniform(2, 8), rng.uniform(-3, 3), rng.uniform(-3, 3)
        job = Job('go_to', (Pose2D(1, 1, out), Pose2D(1, 1 + metres, into)), (metres,))
        turned = [abs(math.remainder(yaw - math.pi / 2, math.tau)) for yaw in (out, into)]
        return Record(job, 2 * metres + 0.5 * turned[0] + 1.5 * turned[1])

    train(team, walk)
    learned, newcomer = Corrections(team.model), team.newcomer('g1')
    for one in (walk() for _ in range(10)):
        (metres,), poses = one.job.legs_s, one.job.poses
        leg_m = learned.leg_m(metres, *poses)
        assert learned.matrix(metres - metres * np.eye(2), poses)[0] == pytest.approx([0, leg_m])
        planned_s = leg_m * newcomer.pace(0.0).time + learned.work_s('go_to', 0.0)
        assert planned_s == pytest.approx(one.seconds, rel=0.05)


def test_a_robots_correction_outlives_its_process_but_not_a_reset(tmp_path):
    rng, before, folder = random.Random(6), Learner('g1'), ModelFolder(tmp_path, 'r1')
    before.follow(TeamModel(resets=1))
    for _ in range(10):
        before.add(record(rng))
    folder.write_records(before.memory)
    for kind, resets, pace in (('g1', 1, before.pace(1.0)), ('g1', 2, None), ('t1', 1, None)):
        after = Learner(kind)
        after.recall(folder.read_records())
        after.follow(TeamModel(resets=resets))
        assert after.pace(1.0) == pace


@pytest.mark.parametrize(
    'damage',
    [
        lambda data: b'',
        lambda data: data[:-9],
        lambda data: b'\xff' + data,
        lambda data: b'[]',
        lambda data: data.replace(b'"seconds":', b'"seconds":-'),
    ],
)
def test_damaged_records_are_kept_and_reported(tmp_path, damage):
    learner, folder = Learner('g1'), ModelFolder(tmp_path, 'r1')
    assert folder.read_records() is None
    learner.add(record(random.Random(6)))
    for number in (1, 2):
        folder.write_records(learner.memory)
        assert folder.read_records() == learner.memory
        path = folder.path / 'records.json'
        path.write_bytes(damaged := damage(path.read_bytes()))
        with pytest.raises(StorageError, match=f'records.damaged-{number}.json'):
            folder.read_records()
        assert folder.read_records() is None
    assert [one.read_bytes() for one in folder.path.iterdir()] == [damaged] * 2


def test_a_worn_robot_corrects_its_own_model_and_not_the_teams():
    rng, team = random.Random(2), Federation(['g1'] * 5)
    train(team, lambda robot: record(rng), 10)
    train(team, lambda robot: record(rng, 2.0 if robot else 3.5), 25)
    assert error(team.learners[0], record(rng, 3.5, noise=0)) < 0.1
    assert error(team.newcomer('g1'), record(rng, noise=0)) < 0.05


def test_the_spread_makes_plans_cautious_and_one_delay_does_not():
    rng, steady, erratic = random.Random(3), Learner('g1'), Learner('g1')
    for _ in range(30):
        steady.add(record(rng))
        erratic.add(record(rng, noise=0.3))
    steady.add(record(rng, 20.0))
    assert error(steady, record(rng, noise=0)) < 0.06
    assert steady.pace(1.0).time / steady.pace(0.0).time < 1.1
    assert erratic.pace(1.0).time / erratic.pace(0.0).time > 1.15


@pytest.mark.parametrize('seconds', [math.nan, math.inf, -5.0, 0.0, 1e9])
def test_an_impossible_duration_is_not_learned(seconds):
    learner = Learner('g1')
    learner.add(Record(record(random.Random(0)).job, seconds))
    assert (learner.update(), learner.pace(0.0)) == (None, None)


def test_a_version_that_predicts_worse_is_not_taken():
    rng, team = random.Random(4), Federation(['g1'] * 3)
    train(team, lambda robot: record(rng), 8)
    good = team.model
    team.tamper = lambda robot, sent: replace(sent, parameters={WALK: Parameter(2.0, 5.0)})
    train(team, lambda robot: record(rng), 3)
    assert team.model.number > good.number
    assert (team.model.version, team.model.parameters) == (good.version, good.parameters)


def test_the_average_is_weighted_by_tasks_and_staleness_and_leaves_out_an_outlier():
    team = TeamModel(version=3)
    fresh, stale = update(1.0, 3.0, version=3), update(1.1, 2.0)
    for more in ([], [update(-2.0, 10.0, version=3)], [update(1.05, resets=1)]):
        mean = average([fresh, stale, *more], team).parameters[WALK]
        assert (mean.value, mean.weight) == pytest.approx((1.025, 4.0))


def test_a_round_samples_a_few_robots_and_all_get_their_turn():
    robots = [f'r{number}' for number in range(40)]
    rounds = [sampled(robots, number) for number in range(50)]
    assert {len(one) for one in rounds} == {PARTICIPANTS}
    assert set().union(*rounds) == set(robots)


@pytest.mark.parametrize(
    'bad',
    [
        update(math.nan),
        update(1.0, math.nan),
        update(1.0, 1e6),
        update(50.0),
        update(1.0, error=math.inf),
        update(1.0, votes={'g1': 5}),
        update(1.0, robots=3),
        replace(update(1.0), parameters={'battery_reserve': Parameter(0.0, 1.0)}),
        replace(update(1.0), parameters={f'{WALK}{n}': Parameter(0.0, 1.0) for n in range(300)}),
        replace(update(1.0), parameters={WALK + 'x' * 999: Parameter(0.0, 1.0)}),
    ],
)
def test_a_bad_update_has_a_flaw(bad):
    assert flaw_of(bad, most_robots=1)
    assert not flaw_of(update(1.0), most_robots=1)
