# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detects the format of a site file by its content, and calls that format's importer."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any
from xml.etree.ElementTree import Element as XmlElement

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import read_world
from muster.sites.assembly import empty_world
from muster.sites.document import Element, read_document
from muster.sites.draft import Draft
from muster.sites.formats import (
    lif,
    nav2_map,
    nav2_route,
    opentcs,
    rmf_building,
    rmf_graph,
    rmf_site,
    sdf_world,
)
from muster.sites.formats.nav2_masks import read_masks
from muster.sites.site import ImportOptions, Site

WORLD_FORMAT = 'muster world'
FLAGS = {
    'graph': '--graph',
    'keep_offset': '--keep-offset',
    'map_file': '--map',
    'vehicle_type': '--vehicle-type',
    'restrict_types': '--restrict-types',
    'keepout_mask': '--keepout-mask',
    'speed_mask': '--speed-mask',
    'speed_filter': '--speed-filter',
    'inside': '--inside',
    'skip_missing': '--skip-missing',
    'doorways': '--doorway',
}
"""The command line's name for each import option."""
MASKS = ('keepout_mask', 'speed_mask', 'speed_filter')


@dataclass(frozen=True)
class Importer:
    """A format, its reader, and the options that apply to it."""

    name: str
    read: Callable[[Any, Path, ImportOptions], Site] | None
    """None for muster's own world files."""
    options: tuple[str, ...] = ()


def load_site(path: Path | str, **options: Any) -> Site:
    """Read a site from a file of any supported format, or from a world file.

    Parameters
    ----------
    options : fields of `ImportOptions`.

    Raises
    ------
    ConfigurationError
        the file cannot be imported; the message names the file, the element and the cause.
    """
    path, chosen = Path(path), ImportOptions(**options)
    try:
        document = read_document(path)
        importer = _importer_for(document)
        for name, default in asdict(ImportOptions()).items():
            if getattr(chosen, name) != default and name not in importer.options:
                raise ConfigurationError(
                    f'{FLAGS[name]} does not apply to its format ({importer.name}); leave it out'
                )
        if importer.read is not None:
            return importer.read(document, path, chosen)
    except ConfigurationError as error:
        raise ConfigurationError(f'{path}: {error}') from error
    return Site(read_world(path), WORLD_FORMAT)


def _read_map(document: Element, path: Path, options: ImportOptions) -> Site:
    if not any(getattr(options, name) for name in MASKS):
        return nav2_map.read_map(document, path, options)
    grid, explored = nav2_map.read_grid(document, path)
    masks = read_masks(options, empty_world(Draft(path.stem, maps=[explored or grid])))
    keep_out = [area for area in masks.areas.values() if area.speed is None]
    return masks.added_to(nav2_map.read_map(document, path, options, keep_out))


def _read_route_graph(document: Element, path: Path, options: ImportOptions) -> Site:
    site = nav2_route.read_route_graph(document, path, options)
    return read_masks(options, site.world).added_to(site)


def _importer_for(document: Element | XmlElement) -> Importer:
    if not isinstance(document, Element):
        if document.tag == 'model':
            return Importer(opentcs.FORMAT, opentcs.read_plant_model)
        if document.tag == 'sdf':
            return Importer(sdf_world.FORMAT, sdf_world.read_sdf, ('inside', 'skip_missing'))
    elif not document:
        raise ConfigurationError('is empty; check the name')
    elif isinstance(fields := document.value, dict):
        if fields.keys() & {'places', 'bounds'}:
            return Importer(WORLD_FORMAT, None)
        if rmf_site.is_site_file(document):
            return Importer(rmf_site.FORMAT, rmf_site.read_site_file, ('graph',))
        if 'levels' in fields and rmf_graph.is_graph(document):
            return Importer(rmf_graph.FORMAT, rmf_graph.read_graph, ('keep_offset',))
        if 'levels' in fields:
            options = ('graph', 'keep_offset')
            return Importer(rmf_building.FORMAT, rmf_building.read_building, options)
        if fields.keys() & {'image', 'resolution'}:
            return Importer(nav2_map.FORMAT, _read_map, ('doorways', *MASKS))
        if 'features' in fields:
            return Importer(nav2_route.FORMAT, _read_route_graph, ('map_file', 'doorways', *MASKS))
        if fields.keys() & {'layouts', 'origins', 'metaInformation'}:
            return Importer(lif.FORMAT, lif.read_lif, ('vehicle_type', 'restrict_types'))
    raise ConfigurationError(
        'is in no known format; give an Open-RMF building map, site file or navigation graph, a '
        'Nav2 map YAML or route graph, a LIF layout, an openTCS plant model, an SDF world, or a '
        'muster world'
    )
