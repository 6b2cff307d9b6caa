# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Wheeled vehicles in the deterministic simulation: a modelled vehicle and MQTT broker, their
faults, their referee, and generated runs.

May import the rest of `simulation`, and everything below it.
"""
