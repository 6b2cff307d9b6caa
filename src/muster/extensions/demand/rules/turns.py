# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which robots charge before they have to: in lulls, and under load in turns.

Robots that start a shift together otherwise run low together, and then queue for the docks.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.execution.energy.advice import FAST_UNTIL, LEAST_GAIN
from muster.core.coordinator.planning.workers import Worker
from muster.core.types import IdleOrder, RobotId

SPARE, NEEDED = (0.7, 0.95), (0.45, 0.65)
"""[0..1] between which an idle robot charges if the team can spare it, and if it cannot."""
SHORTEST_CHARGE, SHORTEST_TURN = 0.2, 0.4
"""[0..1] that is worth a walk to a dock: to an idle robot, and to a busy one."""
OPTIONAL_ABOVE, DETOUR_SHARE = 0.55, 0.25
"""[0..1] above which a robot charges only if its detour is at most this share of the charging
time. A later task may well take it past a dock."""
LEAD_TASKS = 2.5
"""Tasks' durations before its reserve at which a robot is due. It ends a task first, and begins
none that would not leave it the walk to a dock."""


def charging_orders(
    workers: Sequence[Worker],
    orders: Mapping[RobotId, IdleOrder],
    at_docks: Collection[RobotId],
    *,
    docks: int,
    spare: int,
    is_loaded: bool,
    task_s: float,
    detour_s: Callable[[Worker], float],
) -> dict[RobotId, IdleOrder]:
    """The robots that are to charge, or to go on charging.

    Parameters
    ----------
    workers : those that can charge.
    at_docks : the robots that have a dock, or wait for one.
    spare : robots that the expected work does not need.
    is_loaded : no lull is in sight.
    task_s : [s] that a task takes, and so for which a dock is empty between two busy robots.
    detour_s : [s] by which a robot's walk to the expected orders is longer by way of a dock.
    """
    if not docks:
        return {}  # A new version of the site may have none, while orders to charge remain.
    found: dict[RobotId, IdleOrder] = {}
    others: list[Worker] = []
    ranked = sorted(workers, key=lambda one: one.battery)
    is_awaited = any(x.battery < SPARE[0] and x.name not in at_docks for x in ranked)
    for one in ranked:
        order = orders.get(one.name, IdleOrder())
        most = min((SPARE if len(found) < spare else NEEDED)[1], FAST_UNTIL if is_awaited else 1.0)
        if not (order.charges or one.name in at_docks):
            others.append(one)
        elif one.battery < order.at_least - (0 if one.name in at_docks else LEAST_GAIN):
            # A robot that has left its dock may have peaked between two plans.
            found[one.name] = order
        elif is_loaded and one.battery < one.motion.charge_below and len(at_docks) <= docks:
            # It came by itself, and would leave with just enough for its next task.
            later = (x for x in ranked if x is not one and x.name not in at_docks)
            found[one.name] = IdleOrder(charges=True, at_least=_turn([one, *later], docks, task_s))
        elif not one.is_busy and one.battery < min(most, one.motion.charge_to - 0.01):
            found[one.name] = IdleOrder(charges=True)
    while others and len({*at_docks, *found}) < docks:
        one, least = others[0], (SPARE if len(found) < spare else NEEDED)[0]
        least = min(least, one.motion.charge_to - SHORTEST_CHARGE)
        if is_loaded and (until := _turn(others, docks, task_s)):
            found[one.name] = IdleOrder(charges=True, at_least=until)
        elif not (one.is_busy or one.motion.swap_s) and one.battery < least:
            charge_s = (SPARE[1] - one.battery) * one.motion.fill_s
            if one.battery < OPTIONAL_ABOVE or detour_s(one) <= DETOUR_SHARE * charge_s:
                found[one.name] = IdleOrder(charges=True)
        del others[0]
    return found


def working_share(motion: MotionProfile) -> float:
    """[0..1] of its time for which a robot can walk, if it charges for the rest."""
    return motion.charge_w / (motion.charge_w + motion.walking_w) if motion.charge_w else 1.0


def _turn(ranked: Sequence[Worker], docks: int, task_s: float) -> float:
    """[0..1] to which the first robot is to charge now, so that no other queues; 0: not yet."""
    first, motion = ranked[0], ranked[0].motion
    top = min(FAST_UNTIL, motion.charge_to)
    lasts_s = [
        (x.battery - x.motion.battery_reserve) * x.motion.battery_j / max(x.motion.walking_w, 1.0)
        - LEAD_TASKS * task_s
        for x in ranked
    ]
    whole_s = motion.swap_s or (top - first.battery) * motion.fill_s
    shares_s = (seconds / (n // docks) - task_s for n, seconds in enumerate(lasts_s) if n >= docks)
    share_s = min(shares_s, default=whole_s)
    if first.battery > top - SHORTEST_CHARGE or (lasts_s[0] > 0 and share_s >= whole_s):
        return 0.0
    return round(min(top, first.battery + max(SHORTEST_TURN, share_s / motion.fill_s)), 2)
