# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The skill server's lifecycle node: senses and commands the body, doors and lifts.

May import `base`.
"""
