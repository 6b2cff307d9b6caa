# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The coordinator's configuration, events, effects, wire format and Raft replica.

Imports no other subpackage of the coordinator.
"""
