# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tests of the VDA 5050 adapter."""
