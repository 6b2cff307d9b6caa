# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's connection to the vehicles' broker, and the emergency stop of vehicles.

May import what `muster.ros.coordinator` may.
"""
