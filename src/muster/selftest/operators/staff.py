# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The people whose maintenance and mistakes are faults of a run."""

from __future__ import annotations

from muster.selftest.operators.clock_setter import ClockSetter
from muster.selftest.operators.late_confirmer import LateConfirmer
from muster.selftest.operators.locksmith import Locksmith
from muster.selftest.operators.maintenance import Maintenance
from muster.selftest.operators.mistakes import Mistakes
from muster.selftest.operators.repair_shop import RepairShop
from muster.selftest.operators.turnover import Turnover
from muster.simulation import faults
from muster.simulation.simulated_run import SimulatedRun


class Staff:
    """Adds their rows to a run's table of faults. Create it before the robots boot."""

    def __init__(self, run: SimulatedRun) -> None:
        shared, rows = run.shared, run.injector.further_rows
        self._maintenance, self._repairs = Maintenance(shared, run.faults), RepairShop(shared)
        self._clocks = ClockSetter(shared, run.faults)
        turnover, mistakes = Turnover(shared), Mistakes(shared)
        rows[faults.Visit] = turnover.visit
        rows[faults.Replacement] = turnover.replace
        rows[faults.LostLog] = self._maintenance.lose_log
        rows[faults.OldRelease] = self._maintenance.upgrade
        rows[faults.LostMajority] = self._repairs.lose_majority
        rows[faults.LateConfirmation] = LateConfirmer(shared, run.operators).submit
        rows[faults.OtherFiles] = mistakes.edit_files
        rows[faults.ReusedId] = mistakes.reuse_id
        rows[faults.WrongClock] = self._clocks.restart
        if any(isinstance(one, faults.Revocation) for one in run.faults):
            rows[faults.Revocation] = Locksmith(shared).shut_out

    @property
    def is_finished(self) -> bool:
        """Every robot whose log or majority was lost works again."""
        return not (self._maintenance.recovering() or self._repairs.missing)

    def check_at_end(self) -> None:
        self._maintenance.check_at_end()
        self._repairs.check_at_end()
        self._clocks.check_at_end()
