# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Federated learning of how long work takes and how much energy it needs.

`model` has what is stored and sent, `regression` the fit, `learner` one robot's part, `averaging`
and `rounds` the leaders' part, and `corrections` what planners read. `own_models` and
`own_rounds` are for users' own models. Of `muster.core` it imports `types`, `formats` and
`model_versions`.
"""
