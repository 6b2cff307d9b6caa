# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Wheeled vehicles in the deterministic simulation: a modelled vehicle and MQTT broker, their
faults, and their referee.

`muster demo` and `muster up` start a broker of their own on loopback, and leave the team file's
broker alone. Simulated vehicles speak the version and dialect of their entry, and have no wheel
physics.

The vehicles of a rehearsal need no broker. They follow the specification strictly, and sense no
obstacles. They start at their `home`, drive at 1 m/s unless the entry says otherwise, and take 3 s
for an action.

May import the rest of `simulation`, and everything below it.
"""
