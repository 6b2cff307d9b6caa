# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

from muster.skills.go_to import *  # noqa: F403
