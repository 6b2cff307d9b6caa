# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The coordinator renews the authority while the body's thread is in the middle of a step."""

from muster.execution.authority import Authority


def test_a_renewal_without_a_lease_gives_none_to_a_step_that_began_before_it():
    authority = Authority()
    authority.renew(0.0, 3.0)
    authority.renew(10.001, 0.0)
    assert authority.why_not(True, 1.0, 10.0) and not authority.why_not(False, 1.0, 10.0)
