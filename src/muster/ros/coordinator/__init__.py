# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The coordinator's lifecycle node: drives the core with DDS, disks and clocks.

Malformed envelopes are counted, reported once per peer and dropped. Events are kept for late
subscribers, because starting robots may discover each other before they discover a listener. They
have no DDS lifespan, which would compare wall clocks.

May import `faults` and `base`.
"""
