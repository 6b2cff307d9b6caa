# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The site model and the one router: a sparse directed graph of places and lanes on levels, the
zones that hold one robot, and routes that honour closed lanes and blockers.

Bids, skills, both simulations and the dashboard all ask `Roadmap`. Imports only `core.segments`
and `core.types`.
"""
