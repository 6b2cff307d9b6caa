# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the pictures of the guides into docs/images.

    python tools/reference/pictures.py [NAME ...]

Without a name it draws all of them. `campaign` takes some minutes the first time, as it runs
`muster campaign warehouse`.

`demo_timeline` and `demo_paths` are copied from a run of `muster demo`, and `film.py` makes
`demo.gif`.
"""

from __future__ import annotations

import argparse
import base64
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable
from io import BytesIO
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from matplotlib.figure import Figure
from PIL import Image

from muster.runtime.files.world_file import read_world
from muster.sites.picture import world_picture
from reference import diagrams

ROOT = Path(__file__).resolve().parents[2]
MUSTER = Path(sys.executable).with_name('muster')
CAMPAIGN = ROOT / 'build' / 'pictures' / 'campaign'


def site() -> bytes:
    """The world of `muster sim world office --rooms 6`, as `muster import --picture` draws it."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, 'office.yaml')
        subprocess.run([MUSTER, 'sim', 'world', 'office', '--rooms', '6', '-o', file], check=True)
        return world_picture(read_world(file))


def campaign() -> bytes:
    """The first chart in the report of the campaign that ships with muster."""
    subprocess.run([MUSTER, 'campaign', 'warehouse', '--out', CAMPAIGN], check=True)
    report = (CAMPAIGN / 'report.html').read_text(encoding='utf-8')
    return base64.b64decode(re.findall(r'data:image/png;base64,([^"]+)', report)[0])


def _png(figure: Figure) -> bytes:
    picture = BytesIO()
    figure.savefig(picture, format='png', dpi=130)
    return picture.getvalue()


PICTURES: dict[str, Callable[[], bytes]] = {
    'site': site,
    'reservations': lambda: _png(diagrams.reservations()),
    'takeover': lambda: _png(diagrams.takeover()),
    'leases': lambda: _png(diagrams.leases()),
    'campaign': campaign,
}


def draw(name: str, folder: Path) -> Path:
    """Write one picture, with a palette that keeps the file small."""
    image = Image.open(BytesIO(PICTURES[name]())).convert('RGB')
    file = folder / f'{name}.png'
    image.quantize(256, Image.Quantize.MAXCOVERAGE, dither=Image.Dither.NONE).save(
        file, optimize=True
    )
    return file


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition('\n')[0])
    parser.add_argument('names', nargs='*', metavar='NAME', help=', '.join(PICTURES))
    names = parser.parse_args().names or list(PICTURES)
    if unknown := [name for name in names if name not in PICTURES]:
        parser.error(f'no picture {unknown[0]!r}; there are {", ".join(PICTURES)}')
    for name in names:
        print(draw(name, ROOT / 'docs' / 'images').relative_to(ROOT))


if __name__ == '__main__':
    main()
