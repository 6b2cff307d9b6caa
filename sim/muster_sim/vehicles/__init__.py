# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Wheeled vehicles: their bodies in PyBullet, and their side of VDA 5050 over MQTT.

What a vehicle does with an order is decided by `muster.extensions.vehicles.simulation.vehicle`.
Only `port` may import `process`; nothing here imports the world or `ros`.
"""
