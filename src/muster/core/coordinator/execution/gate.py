# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The one gate through which an interrupted task or errand resumes.

A lapsed lease suspends whatever the body is doing. Its skill runs again only if all of these hold:

1. The robot has a lease again, so it has applied the ledger as far as its leader had.
2. No stop is in force, and no higher row of `activities` has ended the work.
3. Its claims are still its own: the attempt with its stations, the tools, the dock and the zone.
4. The body is back where the work was interrupted.

`Gate.resume` checks the first three. Until they hold, `Gate.body_lease_s` is zero, and the
executor steps no exclusive skill without a lease. The executor checks the fourth with
`is_in_place` before every step, and uses the lease only to walk back meanwhile.

Work that has ended never resumes. Its next attempt needs a new award or turn, and a lease.
"""

from __future__ import annotations

from muster.core.coordinator.base.events import Displacement
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.right_of_way import RightOfWay
from muster.core.coordinator.execution.tools import Tools
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.membership.lease import AuthorityLease
from muster.core.types import Severity
from muster.core.waits import Wait, WaitKind


def is_in_place(is_retreating: bool, displacement: Displacement | None) -> bool:
    """Return whether a skill may be stepped where the body now is."""
    return not is_retreating and displacement is None


class Gate:
    """Suspends and resumes the work of one robot. Times are steady."""

    def __init__(
        self, state: WorkState, lease: AuthorityLease, zones: RightOfWay, tools: Tools
    ) -> None:
        self._state, self._lease, self._zones, self._tools = state, lease, zones, tools

    def note_lease(self, now: float) -> None:
        """Suspend the work if the lease has lapsed. Call it first in every tick."""
        state, has_lease = self._state, now < self._lease.expires_at()
        if not has_lease and state.running is not None and state.running.spec.exclusive:
            state.running.is_suspended = True
        if has_lease != state.has_lease:
            state.has_lease = has_lease
            state.outbox.report(
                'lease_restored' if has_lease else 'lease_lapsed',
                severity=Severity.INFO if has_lease else Severity.WARNING,
                subject=state.config.me,
                detail=''
                if has_lease
                else 'no leader with a quorum answers: exclusive work is suspended',
            )

    def reason_to_end(self, running: Running) -> str:
        """Return why the work can never pass the gate, or nothing."""
        state, ledger = self._state, self._state.replica.ledger
        if (displacement := state.displacement) is not None and displacement.failure:
            return f'it cannot return to the place of its work: {displacement.failure}'
        if running.is_charging:
            return state.charging.lost_claim()
        if running.errand is not None or running.is_alone:
            return ''
        if not ledger.holds(state.config.me, running.task_id, running.attempt):
            return 'the ledger has taken it back'
        task = ledger.tasks[running.task_id]
        if running.is_suspended and not task.trouble and not self._tools.suffice(task):
            return 'its tools are not its own any more'
        return task.trouble

    def resume(self, running: Running) -> None:
        """Let suspended work go on if it may. Call it after any reason to end it is set."""
        state = self._state
        if running.is_suspended and state.has_lease:
            is_barred = state.is_stopped or running.stopping_because
            lacks_claim = self.reason_to_end(running) or self._zones.lacking_zone
            running.is_suspended = bool(is_barred or lacks_claim)

    @property
    def wait(self) -> Wait | None:
        """The wait of suspended work that has its lease again, but not its zone."""
        state = self._state
        if state.running is None or not (state.running.is_suspended and state.has_lease):
            return None
        return Wait(WaitKind.ZONE, zone) if (zone := self._zones.lacking_zone) else None

    def body_lease_s(self, now: float) -> float:
        """Return the lease [s] for the body. An order to stop reaches it later than a new lease
        would, so suspended work gets none until it has passed the gate."""
        running = self._state.running
        return 0.0 if running is not None and running.is_suspended else self._lease.remaining(now)
