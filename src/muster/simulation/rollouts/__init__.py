# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roll-outs in virtual time: an operator, stand-ins for robots' models, and their invariant.

May import `core` and the rest of `simulation`.
"""
