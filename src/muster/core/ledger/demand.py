# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The history of demand in the ledger, and the advice to idle robots that follows from it."""

from __future__ import annotations

from typing import TypeVar

from msgspec.structs import replace

from muster.core.ledger.commands import NoteDemand, SetIdleOrders
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.section import KEPT, SHARED, Field, Names, Scope, Section
from muster.core.ledger.state import Applied, LedgerState
from muster.core.services.demand.types.history import MINUTE_S, Origin
from muster.core.site.renames import renamed_stop

_Count = TypeVar('_Count', int, float)


def note_demand(state: LedgerState, command: NoteDemand) -> Applied:
    """Record the orders of a minute."""
    state.demand = state.demand.after(command.minute, command.ahead, command.origins)
    if state.duty.sites is not None:  # A place may have been renamed during that minute.
        _rename(state, state.duty.sites.former_names)
    return Applied()


def set_idle_orders(state: LedgerState, command: SetIdleOrders) -> Applied:
    """Record what follows from the forecast. The groups below follow the duty."""
    if command.orders != state.duty.idle_orders:
        state.change_duty(idle_orders=command.orders)
    return Applied()


def _rename(state: LedgerState, names: Names) -> None:
    if not state.all_have(Feature.SECTIONS):
        return
    past, orders = state.demand, state.duty.idle_orders
    state.demand = replace(
        past,
        minutes=tuple(replace(x, orders=_renamed(x.orders, names)) for x in past.minutes),
        daily={key: replace(x, rates=_renamed(x.rates, names)) for key, x in past.daily.items()},
        origins=_renamed(past.origins, names),
    )
    posts = {k: replace(x, post=x.post and renamed_stop(x.post, names)) for k, x in orders.items()}
    state.adjust_duty(idle_orders=posts)


def _renamed(counts: dict[Origin, _Count], names: Names) -> dict[Origin, _Count]:
    result: dict[Origin, _Count] = {}
    for origin, count in counts.items():
        kind, mark, place = origin.partition('@')
        new = kind + mark + names.get(place, place)
        result[new] = result.get(new, 0) + count
    return result


def _shift_minutes(state: LedgerState, correction: Correction) -> None:
    minutes = (
        replace(one, number=one.number + round(correction.by_s / MINUTE_S))
        if correction.is_complete and (one.number + 1) * MINUTE_S > correction.wrong_since
        else one
        for one in state.demand.minutes
    )
    state.demand = replace(state.demand, minutes=tuple(minutes))


SECTION = Section(
    'demand',
    Scope.TEAM,
    fields=(Field('demand', KEPT), Field('duty.idle_orders', SHARED)),
    rules={NoteDemand: note_demand, SetIdleOrders: set_idle_orders},
    renamed=_rename,
    time_stepped=_shift_minutes,
    restored=None,
)
