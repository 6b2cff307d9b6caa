# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The failures that can be injected, as simulators and robots describe them.

Imports nothing else of `runtime`.
"""
