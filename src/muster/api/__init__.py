# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The HTTP API under /api/v1: a table of routes, from which the server and its OpenAPI document
are both made.

It keeps no state of the team, so every robot's server gives the same answers. May import
`muster.client` and what is below it, but nothing of ROS.
"""
