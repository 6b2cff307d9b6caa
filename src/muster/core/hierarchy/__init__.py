# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Groups of squads: who speaks for whom, what they have to do, and by whose authority.

The parent's ledger says which tasks each squad holds. The parent's leader repeats each change to
that list until the squad has committed it, and the squad repeats the results of tasks until the
parent has them. A new leader on either side starts from the two ledgers, so a lost message or
leader loses no task.

May import the rest of the core. Inside: host > upper_groups > parent | child > base.
"""
