# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The faults that stored shifts have exposed.

A change of timing can lead a stored shift past its fault, while it still passes. Each of these
mutants puts one fault back, so `make mutants` notices that.
"""

from __future__ import annotations

from .mutant import STORED_SHIFT, Mutant, Replacement


def _stored(name: str) -> tuple[str, ...]:
    return (f'{STORED_SHIFT}[{name}]',)


SHIFTS = (
    Mutant(
        'begins the wait for an obstacle anew with each route',
        'core/coordinator/execution/waiting.py',
        '(wait is None or now - self._obstructed_at < REPLAN_S)',
        'wait is None',
        _stored('waits_alternate_before_an_obstacle'),
        also=(
            Replacement(
                'execution/floor_guard.py',
                'elif self._obstacles.is_at_one(view.pose) or ',
                'elif ',
            ),
        ),
    ),
    Mutant(
        'blames a vehicle for the silence of its broker',
        'core/coordinator/progress_service.py',
        'if not has_broker:',
        'if False:',
        _stored('vehicle_blamed_for_its_broker'),
    ),
    Mutant(
        'names no cause for a task whose robot is promised to a pair',
        'core/coordinator/status/explanation.py',
        '(*running, *promised, *planned)',
        '(*running, *planned)',
        _stored('task_behind_a_promised_pair'),
    ),
    Mutant(
        'gives no cause for a task that a squad has not begun',
        'core/coordinator/status/explanation.py',
        'if _is_with_squad(ledger, task):\n            waits',
        'if False:\n            waits',
        _stored('task_of_a_silent_squad'),
    ),
    Mutant(
        'does not say that a task waits for a tool',
        'core/coordinator/status/explanation.py',
        'and tools.is_waiting and not ahead:',
        'and False:',
        _stored('task_waits_for_a_tool'),
    ),
    Mutant(
        'counts on an idle vehicle for a task that it cannot do',
        'core/coordinator/status/stuck_tasks.py',
        '[name for name in able if name not in unsuited], ledger.duty',
        'able, ledger.duty',
        _stored('idle_vehicle_cannot_do_the_task'),
        also=(
            Replacement(
                'core/coordinator/status/stuck_tasks.py',
                'name in robots.idle or name in parked',
                'name in robots.idle',
            ),
        ),
    ),
    Mutant(
        'raises no alert for a vehicle that stands before an area',
        'core/coordinator/status/stuck_tasks.py',
        'waits += (Wait(WaitKind.AREA), *route_waits(task, config, ledger, Obstructions()))',
        'pass',
        _stored('vehicle_before_a_spill'),
    ),
    Mutant(
        'lets a carrier wait for the end of a load that its partner has',
        'core/floor/carrying/pairing.py',
        'if any(_barred_m(mate, walker) >= 0.0 for mate in mates):',
        'if False:',
        _stored('carriers_choose_the_same_end'),
    ),
    Mutant(
        'lets a carrier walk over the floor of a silent robot that carried its load',
        'core/floor/conflicts.py',
        'is_coupled and not is_reported',
        '(mine.is_coupled or theirs.is_coupled)',
        _stored('former_partner_beside_a_silent_robot'),
    ),
    Mutant(
        'lets a robot wait where a pair will shut it in',
        'core/floor/planning/dispatcher.py',
        'if x.is_vehicle or x.request.crew)',
        'if x.is_vehicle)',
        _stored('robot_shut_in_by_pair'),
    ),
    Mutant(
        'names no blocker when the search for a route fails',
        'core/floor/planning/dispatcher.py',
        'walker.wait_for(planner.likely_blocker(walker, query, route))',
        'pass',
        _stored('search_fails_before_a_blocker'),
    ),
    Mutant(
        'blames the nearest robot for a blocked pair',
        'core/floor/planning/planner.py',
        'self.table.touched(route, fixed) or fixed',
        'fixed',
        _stored('beam_fits_no_detour_round_a_stopped_robot'),
    ),
    Mutant(
        'leads a follower over floor that only the leader may use',
        'core/floor/planning/planner.py',
        'return leader_may and not follower_may',
        'return False',
        _stored('only_the_leader_may_use_the_track'),
    ),
    Mutant(
        'leaves a robot the floor that it was granted as one of a pair',
        'core/floor/reservations.py',
        'if holder.pair is None:  # Its floor',
        'if False:  # Its floor',
        _stored('pair_parts_with_floor_granted'),
    ),
    Mutant(
        'does not notice that a waiting robot holds up its own partner',
        'core/progress/monitor.py',
        'if stall.kind is WaitKind.PARTNER and self._waits.holds_up_partner(walker.name):',
        'if False:',
        _stored('partner_behind_a_vehicle'),
    ),
    Mutant(
        'does not see whom a vehicle waits for',
        'core/progress/monitor.py',
        'if vehicle.waits_for:',
        'if False:',
        _stored('robot_behind_blocked_vehicle'),
    ),
    Mutant(
        'counts a silence anew after a change of the site',
        'core/progress/monitor.py',
        'self.inherit({x.name: self._heard_at(x) for x in self.walkers.values()}, now)',
        'pass',
        _stored('silence_through_a_site_change'),
    ),
    Mutant(
        'lets a robot in a closed dead spot reach what lies beyond its centre',
        'core/progress/reach.py',
        'starts = self._first_spots(start, level)',
        'starts = graph.links(start, level)',
        _stored('robot_stands_in_a_closed_dead_spot'),
    ),
    Mutant(
        'waits for floor from an obstacle',
        'execution/floor_guard.py',
        'if one.robot == grant.waits_for and one.barrier is not None:',
        'if False:',
        _stored('floor_awaited_from_an_obstacle'),
    ),
    Mutant(
        "blames an obstacle for a follower's wait",
        'execution/floor_guard.py',
        'self.cause = PARTNER if load.is_towed or load.speed',
        'self.cause = OBSTACLE if load.is_towed else PARTNER if load.speed',
        _stored('follower_waits_with_its_leader'),
    ),
    Mutant(
        'names no obstacle when a skill lacks the floor to steer round it',
        'execution/floor_guard.py',
        'if self._obstacles.is_on(path, view):',
        'if False:',
        _stored('pair_cannot_steer_round_crates'),
        also=(
            Replacement(
                'execution/floor_guard.py',
                'elif self._obstacles.is_at_one(view.pose) or ',
                'elif ',
            ),
            Replacement(
                'execution/floor_guard.py',
                'elif path and not self.is_led and things_ahead(view, path, PASSED_M):',
                'elif False:',
            ),
        ),
    ),
    Mutant(
        'gives a zone back while it stands at its edge',
        'execution/gate.py',
        'if is_unsure and not zone and',
        'if walks and not zone and',
        _stored('robot_stops_at_the_edge_of_a_lift'),
    ),
    Mutant(
        'the referee calls a battery alert false at the moment of the swap',
        'scenarios/checks/alerts.py',
        'truth.held(name, Fact.RUN_DOWN)',
        'truth.holds(name, Fact.RUN_DOWN)',
        _stored('battery_swapped_under_its_alert'),
    ),
    Mutant(
        'the referee looks an unnamed load up by its name',
        'scenarios/checks/alerts.py',
        'if not name.startswith(UNNAMED):',
        'if True:',
        ('tests/loads/test_deliveries.py::test_an_unrecognised_load_is_reported_where_it_lies',),
    ),
    Mutant(
        'the referee knows no wait for a squad',
        'scenarios/checks/causes.py',
        'case WaitKind.READINESS if by not in truth.tracks:',
        'case WaitKind.READINESS if False:',
        _stored('hand_over_behind_a_busy_squad'),
    ),
    Mutant(
        'the crew tows a stranded vehicle only to its home',
        'selftest/shifts/crew.py',
        'if _is_clear(at, bodies) and not',
        'if at == home and _is_clear(at, bodies) and not',
        _stored('home_of_stranded_vehicle_is_taken'),
    ),
    Mutant(
        'fails a task for two while an area covers an end of its load',
        'skills/carry_together.py',
        'return self._without_way(body, end, leg)',
        "return failed(f'{self._name}: {leg.detail}', leg.trouble, self._progress)",
        _stored('area_covers_the_end_of_a_beam'),
    ),
    Mutant(
        'walks to an end of a load that lies in a wall',
        'skills/carry_together.py',
        'if self._router.floor_at(end).room_at(end) <= 0.0:',
        'if False:',
        _stored('beam_ends_in_a_wall'),
    ),
    Mutant(
        'walks by late odometry in a shift',
        'execution/senses/inputs.py',
        'max(age_s - self._age.least_s, 0.0)',
        '0.0',
        _stored('robot_walks_by_late_odometry'),
    ),
)
