# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster import`: turn the site map of another tool into a world file."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.import_options import import_options
from muster.cli.terminal.output import echo, json_option, print_json
from muster.core.types import ConfigurationError
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.sites import Site

PICTURE_FORMATS = ('png', 'svg', 'pdf')
FILE = UserPath(dir_okay=False, path_type=Path)


@click.command('import')
@click.argument('file', type=FILE)
@click.option('-o', '--output', type=FILE, help='The world file to write.  [default: only report]')
@click.option('--picture', type=FILE, help='Also draw the world, as .png, .svg or .pdf.')
@import_options
@json_option
def import_(
    file: Path, output: Path | None, picture: Path | None, as_json: bool, **options: Any
) -> None:
    """Turn a site map into a world file.

    FILE is an Open-RMF building map, site file or navigation graph, a Nav2 map YAML or route
    graph, a LIF layout, an openTCS plant model or an SDF world; the format is detected.
    Coordinates stay in the frame that
    the robots localise in. The command prints what it found and what it left out, and writes
    nothing if the file cannot be imported.

    \b
    Examples:
      muster import office.building.yaml -o world.yaml --picture office.png
      muster import depot_graph.geojson --map depot.yaml -o world.yaml
    """
    image_format = picture.suffix.lower().removeprefix('.') if picture else ''
    if picture and image_format not in PICTURE_FORMATS:
        raise click.UsageError(f'--picture is {picture}, but must end in .png, .svg or .pdf')
    from muster.sites import load_site
    from muster.sites.dropped_rules import IMPORTED
    from muster.sites.writing import world_text, write_files

    site = load_site(file, **options)
    taken = {source.resolve() for source in (file, *site.sources)}
    for flag, path in (('--output', output), ('--picture', picture)):
        if path and path.resolve() in taken:
            raise click.UsageError(f'{flag} would overwrite {path}; choose another name')
        taken.add((path or file).resolve())
    contents = {}
    if output:
        _keep_rules(output, site)
        comment = f'{IMPORTED}{file.name} ({site.format}).'
        contents[output] = world_text(site.world, comment).encode()
    if picture:
        from muster.sites.picture import world_picture

        contents[picture] = world_picture(site.world, image_format)
    write_files(contents)
    if as_json:
        report = {'format': site.format, 'found': site.found, 'left_out': site.left_out}
        written = [click.format_filename(path) for path in contents]
        print_json(report | {'notes': site.notes, 'written': written})
        return
    echo(report_text(site, file))
    for path in contents:
        echo(f'Wrote {click.format_filename(path)}')
    if not output:
        echo('No world file was written; pass -o world.yaml for one.')


def _keep_rules(output: Path, site: Site) -> None:
    """Refuse to overwrite a world file with one that lacks some of its rules."""
    from muster.runtime.files.world_file import read_stored_world
    from muster.sites.dropped_rules import dropped_rules

    try:
        dropped = dropped_rules(read_stored_world(output), site.world) if output.is_file() else []
    except ConfigurationError:  # It is no world file.
        return
    if dropped:
        raise ConfigurationError(
            f'{output} has rules that the import lacks: {", ".join(dropped)}. Write to another '
            'file and copy them over, or remove this file'
        )


def report_text(site: Site, file: Path) -> str:
    """What an import found, changed and left out, for people."""
    found = ', '.join(f'{kind}: {count}' for kind, count in site.found.items())
    lines = [f'{click.format_filename(file)}: {site.format}', f'Found {found or "nothing"}']
    for heading, entries in (('Notes', site.notes), ('Left out', site.left_out)):
        if entries:
            lines += [f'{heading}:', *(f'  {entry}' for entry in entries)]
    return '\n'.join(lines)
