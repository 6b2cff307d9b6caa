# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The reservation of aisles, as release 0.2 does it.

A team uses it only until its last robot is upgraded and `muster.core.floor` takes over.
Imports only `core.site` and `core.types`.
"""
