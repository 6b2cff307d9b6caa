# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

from muster.runtime.faults.failures import *  # noqa: F403
