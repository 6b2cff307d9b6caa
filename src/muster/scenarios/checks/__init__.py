# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The checks of I15 and I16. Each compares what the team says with the simulated truth.

They share no code with the router, the traffic controller or the monitor of progress. May import
`scenarios.virtual` and `simulation`.
"""
