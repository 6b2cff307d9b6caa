# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The inference node, and the exchange of inference requests between robots.

May import `faults` and `base`.
"""
