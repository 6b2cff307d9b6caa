# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The interruptions of `loads.py`, and the people who move its loads.

Each function strikes at once, schedules its own end, and returns whether it has found a target.
"""

from __future__ import annotations

import random
from collections.abc import Callable
from functools import partial

from parts.loads.jobs import MACHINES, RACK, ROBOTS
from parts.loads.shop import Shop

from muster.core.types import separation
from muster.simulation.referees.checker import place_at
from muster.simulation.referees.offline_motion import Stay

Trouble = Callable[[Shop, str, random.Random], bool]
REPEAT_S = 4.0
SLOWER = 5.0
"""With slow heartbeats, a robot without radio may take so many times as long to stop."""
CLEAR_M = 1.5
"""[m] from every robot at which people put a load down."""


def _end_later(shop: Shop, rng: random.Random, method: str, *arguments: str) -> None:
    """Send the request that ends an interruption, again for as long as the team has no leader."""

    def end() -> None:
        if shop.leader and not shop.crew.busy:
            shop.ask(method, *arguments)
        else:
            shop.agenda.after(REPEAT_S, end)

    shop.agenda.after(rng.uniform(3, 15), end)


def stop(shop: Shop, robot: str, rng: random.Random) -> bool:
    def release() -> None:
        if shop.leader and shop.simulation.links.is_linked(robot) and not shop.crew.busy:
            shop.ask('release_estop', robot)
        elif not shop.crew.is_dismissed(robot):
            shop.agenda.after(REPEAT_S, release)

    shop.ask('estop', robot)
    shop.agenda.after(rng.uniform(3, 20), release)
    return True


def _switch_off(shop: Shop, robot: str, seconds: float, loses_power: bool) -> bool:
    if not shop.simulation.robots[robot].is_up:
        return False
    (shop.cut_power if loses_power else shop.switch_off)(robot)
    shop.agenda.after(seconds, partial(shop.crew.repair, robot))
    return True


def restart(shop: Shop, robot: str, rng: random.Random) -> bool:
    return _switch_off(shop, robot, rng.uniform(1, 5), loses_power=False)


def power_cut(shop: Shop, robot: str, rng: random.Random) -> bool:
    return _switch_off(shop, robot, rng.uniform(5, 35), loses_power=True)


def lost_leader(shop: Shop, robot: str, rng: random.Random) -> bool:
    return bool(shop.leader) and _switch_off(shop, shop.leader, 6.0, loses_power=True)


def gap(shop: Shop, robot: str, rng: random.Random) -> bool:
    seconds = rng.uniform(3, 30)
    shop.inject('roaming', robot, severity=seconds, period_s=9000, duration_s=seconds)
    if robot in (stays := shop.simulation.radios.stays):
        stays[robot] = Stay(shop.agenda.now, 0.0, rate=SLOWER)
    return not shop.simulation.robots[robot].has_radio


def fall(shop: Shop, robot: str, rng: random.Random) -> bool:
    shop.inject('push', robot)
    return shop.simulation.robots[robot].body.has_fallen


def hold(shop: Shop, robot: str, rng: random.Random) -> bool:
    shop.ask('pause', hold=True)
    _end_later(shop, rng, 'resume')
    return True


def evacuate(shop: Shop, robot: str, rng: random.Random) -> bool:
    shop.ask('evacuate')
    _end_later(shop, rng, 'end_evacuation')
    return True


def _task_of(shop: Shop, robot: str) -> str:
    ids, own = [one.id for one in shop.open_tasks], shop.simulation.robots[robot].body.doing[0]
    return own if own in ids else min(ids, default='')


def cancel(shop: Shop, robot: str, rng: random.Random) -> bool:
    if task := _task_of(shop, robot):
        shop.ask('cancel', task)
    return bool(task)


def take_back(shop: Shop, robot: str, rng: random.Random) -> bool:
    if task := _task_of(shop, robot):
        shop.ask('take_back', task)
    return bool(task)


def interrupt(shop: Shop, robot: str, rng: random.Random) -> bool:
    if task := _task_of(shop, robot):
        shop.ask('interrupt', task)
        _end_later(shop, rng, 'resume_task', task)
    return bool(task)


def leave(shop: Shop, robot: str, rng: random.Random) -> bool:
    """The team refuses it unless a robot remains in the squad."""
    is_spared = shop.simulation.squads == 1 and not any(map(shop.crew.is_dismissed, ROBOTS))
    if is_spared:
        shop.ask('leave', robot)
    return is_spared


INTERRUPTIONS: dict[Trouble, int] = {
    stop: 4,
    restart: 4,
    power_cut: 2,
    lost_leader: 1,
    gap: 3,
    fall: 1,
    hold: 2,
    evacuate: 1,
    cancel: 3,
    take_back: 2,
    interrupt: 2,
    leave: 1,
}
"""With their weights."""


def _free_places(shop: Shop) -> list[str]:
    def is_clear(place: str) -> bool:
        return all(separation(shop.pose(x), shop.parcels.places[place]) > CLEAR_M for x in ROBOTS)

    return [x for x in ('shelf', 'bench', *RACK) if shop.has_room(x) and is_clear(x)]


def move_load(shop: Shop, robot: str, rng: random.Random) -> bool:
    """Move a load that lies outside the machines, or take it away, and perhaps say so."""
    places = {x: place_at(shop.simulation, shop.parcels.lying_at(x)) for x in shop.parcels.poses}
    lying = sorted(name for name, place in places.items() if place not in ('', *MACHINES))
    if not lying:
        return False
    name = rng.choice(lying)
    goal = rng.choice(['', *(x for x in _free_places(shop) if x != places[name])])
    if goal:
        shop.move_load(name, goal)
    else:
        shop.remove_load(name)
    if rng.random() < 0.5:
        return True
    if name in shop.simulation.ledger.loads.rows:
        shop.ask(*(('find_load', name, goal) if goal else ('remove_load', name)))
    else:
        shop.report(places[name])
        shop.report(goal)
    return True


def fill_slot(shop: Shop, robot: str, rng: random.Random) -> bool:
    slots = [one for one in _free_places(shop) if one in RACK]
    if slots:
        shop.bring_load(slot := rng.choice(slots))
        if rng.random() < 0.5:
            shop.report(slot)
    return bool(slots)


def take_from_hands(shop: Shop, robot: str, rng: random.Random) -> bool:
    """Put a carried load on the floor of the aisle."""
    name, at = shop.parcels.held_by(robot), shop.pose(robot)
    if name:
        shop.move_load(name, (at.x, 0.4))
    return bool(name)


def take_control(shop: Shop, robot: str, rng: random.Random) -> bool:
    def give_back() -> None:
        if shop.leader and not shop.crew.busy:  # Only a leader knows whether the robot is taken.
            if not shop.simulation.ledger.duty.control_of(robot):
                shop.pending -= 1
                return
            shop.ask('perform', 'help_retry', robot=robot)
        shop.agenda.after(REPEAT_S, give_back)

    shop.ask('perform', 'take_control', robot=robot)
    shop.pending += 1
    shop.agenda.after(rng.uniform(5, 40), give_back)
    return True


def revive(shop: Shop, robot: str, rng: random.Random) -> bool:
    """Cancel a task by mistake. A second operator may revive it too, after it was relabelled."""
    if not (task := _task_of(shop, robot)):
        return False

    def bring_back(times: int) -> None:
        if not shop.leader or shop.crew.busy:
            shop.agenda.after(REPEAT_S, partial(bring_back, times))
            return
        shop.ask('perform', 'revive', task_id=task)
        if times == 1:
            shop.pending -= 1
            return
        shop.agenda.after(2.0, relabel)
        shop.agenda.after(rng.uniform(4, 40), partial(bring_back, 1))

    def relabel() -> None:
        for one in (x for x in shop.open_tasks if x.spec.labels):
            shop.ask('amend', one.id, labels={'order': '4711'})

    shop.ask('cancel', task)
    shop.pending += 1
    after_s = rng.choice((0.3, rng.uniform(1, 10), rng.uniform(10, 60)))
    shop.agenda.after(after_s, partial(bring_back, rng.choice((1, 1, 2))))
    return True


ORDERS: dict[Trouble, int] = {take_control: 1, revive: 1}
"""They are drawn apart from the interruptions, and strike among them."""
PEOPLE: dict[Trouble, int] = {move_load: 4, fill_slot: 2, take_from_hands: 1}
