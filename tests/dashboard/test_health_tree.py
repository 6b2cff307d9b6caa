# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's fault tree can be read without colour."""

from rich.console import Console

from muster.dashboard.health_tree import health_tree


def test_a_fault_and_a_passed_check_differ_in_plain_text():
    def plain(found):
        console = Console(color_system=None)
        with console.capture() as shown:
            console.print(health_tree('r1', 'checked', {'safe_hold/battery_burning': found}))
        return shown.get()

    assert plain('FAULT: 30 degrees') != plain('ok: 30 degrees')
