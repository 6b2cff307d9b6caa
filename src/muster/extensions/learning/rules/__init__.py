# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Federated learning of how long work takes and how much energy it needs.

`regression` has the fit, `learner` and `own_learning` one robot's part, and `averaging` and
`rounds` the leaders' part. `training` and `own_rounds` are for users' own models. May import what
any service may.
"""
