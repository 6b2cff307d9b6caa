# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects the policies of a team file to topics and to the inference node.

`sensors` reads observations, `joint_output` publishes steps, `link` asks the ladder, and `host`
joins them for one robot. The decisions are in `muster.skills.policy`.

May import `skills`, `inference` and `base`.
"""
