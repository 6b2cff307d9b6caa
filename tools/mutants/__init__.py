# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plants bugs in a copy of the source, to find out whether the tests notice them.

Curated mutants must all be noticed: `catalogue` lists them, `trial` runs each, and `table` writes
the results into the manual. Drawn mutants measure the tests: `operators` draws them, `survey`
finds the tests that reach each, `screening` runs those, and `drawn` is the command.
"""
