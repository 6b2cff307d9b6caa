# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Executors for runs: local processes, or a Dask cluster.

`executors` opens one; `process` makes each call in a child process, so that a crash or a hang
costs one run. May import `core`.
"""
