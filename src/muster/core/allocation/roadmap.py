# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The released import path of `muster.core.site.roadmap`."""

from muster.core.site.roadmap import SAME_M, Lane, Roadmap, lane

__all__ = ['SAME_M', 'Lane', 'Roadmap', 'lane']
