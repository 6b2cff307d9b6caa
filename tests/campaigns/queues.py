# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stands in for the simulation with a queue of several servers, so that statistics can be tested
on many runs with known answers."""

import heapq
import random
from collections import defaultdict

from muster.scenarios.campaigns.measuring import WORK, Record, Times, Usage, measure
from muster.scenarios.campaigns.running import OK, Outcome
from muster.scenarios.campaigns.study import missing

from .sites import plan_of, rates


def queue_plan(folder, per_hour, task_s, **fields):
    return plan_of(
        folder, **rates({'kind': 'hold', 'per_hour': per_hour, 'duration_s': task_s}), **fields
    )


def served(job, trial=0, is_exponential=False, servers=None):
    """The outcome of a run in which robots serve tasks in the order of arrival."""
    plan, rng = job.plan, random.Random(f'{trial}/{job.seed}')
    campaign, robots = plan.campaign, plan.robots(job.configuration)
    task_s, rate = campaign.workload.rates[0].duration_s, plan.offered_per_hour(job.configuration)
    end = campaign.duration_s + campaign.drain_s
    free, tasks, at, busy_s = [0.0] * (servers or robots), [], 0.0, 0.0
    while (at := at + rng.expovariate(rate / 3600)) < campaign.duration_s:
        start = max(at, free[0])
        done = start + (rng.expovariate(1 / task_s) if is_exponential else task_s)
        heapq.heapreplace(free, done)
        tasks.append(Times(at, start if start < end else None, done if done < end else None))
        busy_s += max(min(done, campaign.duration_s) - max(start, plan.warmup_s), 0.0)
    undone = sum(one.done is None for one in tasks) / max(len(tasks), 1)
    usage = Usage(defaultdict(float, {WORK: busy_s}))
    return Outcome(OK, '', *measure(plan, Record(tasks, undone, end, robots, 1.0, usage=usage)))


def play_all(plan, store, run=served, most=None):
    """Make the runs that the campaign asks for, up to `most` of them, and return them."""
    made = []
    while (jobs := list(missing(plan, store))) and len(made) != most:
        for job in jobs[: most and most - len(made)]:
            store.add(job, run(job), '')
            made.append(job)
    return made
