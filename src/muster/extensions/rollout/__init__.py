# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Staged roll-outs of models. Their files are handled in `models.rollout`.

Each part says what it may import.
"""
