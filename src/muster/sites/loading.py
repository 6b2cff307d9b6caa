# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detects the format of a site file by its content, and calls that format's importer."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from muster.core.types import ConfigurationError
from muster.runtime.world_file import read_world
from muster.sites import nav2_map, rmf_building
from muster.sites.document import Element, read_document
from muster.sites.site import ImportOptions, Site


def load_site(path: Path | str, **options: Any) -> Site:
    """Read a site."""
    path = Path(path)
    try:
        document = read_document(path)
        assert isinstance(document, Element)
        if document['image']:
            return nav2_map.read_map(document, path, ImportOptions(**options))
        if not document['places']:
            return rmf_building.read_building(document, path, ImportOptions(**options))
    except ConfigurationError as error:
        raise ConfigurationError(f'{path}: {error}') from error
    return Site(read_world(path), 'muster world')
