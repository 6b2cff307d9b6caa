# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports the site maps of other tools as worlds, derives roadmaps, and checks worlds.

`load_site` is the entry point. Each format has one module, which collects a `Draft`; `assemble`
makes the draft walkable and returns a `Site`: the world, and what was left out of it.

May import `runtime` and `core`.
"""

from muster.sites.connectivity import connected_places
from muster.sites.loading import load_site
from muster.sites.site import ImportOptions, Site

__all__ = ['ImportOptions', 'Site', 'connected_places', 'load_site']
