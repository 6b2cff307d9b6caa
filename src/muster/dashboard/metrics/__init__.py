# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team's metrics for Prometheus; docs/reference/metrics.md lists them.

May import what `dashboard` may.
"""

CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'
