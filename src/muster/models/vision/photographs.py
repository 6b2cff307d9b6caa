# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a folder of sample photographs, and their labels in COCO's JSON format."""

from __future__ import annotations

import io
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path, PureWindowsPath

import numpy as np
from numpy.typing import NDArray
from PIL import ExifTags, Image, ImageOps
from pydantic import PositiveFloat

from muster.core.types import ConfigurationError
from muster.models.selection.signature import InputError
from muster.models.vision.json_file import Foreign, read_json
from muster.models.vision.pictures import Bytes, open_picture, to_rgb
from muster.runtime.files.text_file import warn

SUFFIXES = ('.jpg', '.jpeg', '.png', '.ppm', '.bmp', '.webp')
LONGEST_SIDE = 1920
"""[pixels] Larger photographs are shrunk, or decoding them would count as the model's time."""
CALIBRATED = slice(1, 64, 4)
"""Every fourth photograph, up to 16."""
_REMEDY = "give a file in COCO's format, with images, annotations and categories"


@dataclass(frozen=True)
class Photograph:
    """A picture file, upright, and what it shows."""

    path: Path
    data: Bytes
    objects: NDArray[np.float64] | None = None
    """Rows as a decoder gives them, with the score 0 for a crowd. None without labels."""


@dataclass(frozen=True)
class Samples:
    """Photographs in the order of their names."""

    photographs: tuple[Photograph, ...]
    classes: frozenset[int]
    """The model's classes that the labels know, or all of them without labels."""

    @property
    def objects(self) -> list[NDArray[np.float64]]:
        """The labels of each photograph; empty without labels."""
        return [one.objects for one in self.photographs if one.objects is not None]

    def calibration(self) -> tuple[Photograph, ...]:
        """Return the photographs that calibrate quantisation."""
        return self.photographs[CALIBRATED] or self.photographs

    def held_out(self) -> Samples:
        """Return the others. Scoring a quantised rung on the former would flatter it."""
        others = list(self.photographs)
        del others[CALIBRATED]
        return Samples(tuple(others), self.classes)


class _Image(Foreign):
    id: int | str
    file_name: str
    width: PositiveFloat | None = None
    height: PositiveFloat | None = None


class _Annotation(Foreign):
    image_id: int | str
    category_id: int | str
    bbox: tuple[float, float, float, float]
    iscrowd: bool = False


class _Category(Foreign):
    id: int | str
    name: str


class _Coco(Foreign):
    images: list[_Image]
    annotations: list[_Annotation]
    categories: list[_Category]


def holds_photographs(path: Path) -> bool:
    """True for a picture file, and for a folder with pictures and without NumPy files."""
    suffixes = {one.suffix.lower() for one in _files(path)}
    return not suffixes.isdisjoint(SUFFIXES) and suffixes.isdisjoint(('.npy', '.npz'))


def read_photographs(
    folder: Path, most: int, labels: Path | None = None, names: Sequence[str] = ()
) -> Samples:
    """Read the first photographs; with labels, only those that the labels list.

    Categories are matched with the model's class `names` by name, since their numbers differ
    between data sets. Raises ConfigurationError.
    """
    files = [one for one in _files(folder) if one.suffix.lower() in SUFFIXES]
    if not files:
        raise ConfigurationError(f'{folder} holds no photographs; put JPEG or PNG files there')
    if labels is None:
        photographs = (Photograph(one, _read(one, None)[0]) for one in files[:most])
        return Samples(tuple(photographs), frozenset(range(len(names))))
    coco = read_json(labels, _Coco, _REMEDY)
    numbered = list(enumerate(names))[::-1]
    # ImageNet's names list synonyms: "pizza, pizza pie". A whole name comes first.
    numbers = {_plain(name.partition(',')[0]): number for number, name in numbered}
    numbers |= {_plain(name): number for number, name in numbered}
    classes = {
        str(one.id): numbers[_plain(one.name)]
        for one in coco.categories
        if _plain(one.name) in numbers
    }
    if not classes:
        raise ConfigurationError(
            f'no category of {labels} ({_some([one.name for one in coco.categories])}) is a class '
            f'of the model ({_some(names)}); give both the same names'
        )
    annotations = defaultdict(list)
    for one in coco.annotations:
        if (number := classes.get(str(one.category_id))) is not None:
            left, top, width, height = one.bbox
            row = left, top, left + width, top + height, not one.iscrowd, number
            annotations[str(one.image_id)].append(row)
    labelled = []
    for file, image in _listed(files, coco.images, labels)[:most]:
        data, size = _read(file, image)
        rows = np.array(annotations[str(image.id)], float).reshape(-1, 6)
        rows[:, :4] /= (image.width or size[0], image.height or size[1]) * 2
        rows[:, :4] = rows[:, :4].clip(0.0, 1.0)
        labelled.append(Photograph(file, data, rows))
    return Samples(tuple(labelled), frozenset(classes.values()))


def _listed(
    files: Sequence[Path], images: Sequence[_Image], labels: Path
) -> list[tuple[Path, _Image]]:
    """Pair each file with the entry that has its name, and most of its folders."""
    by_name = defaultdict(list)
    for image in images:
        by_name[PureWindowsPath(image.file_name).name].append(image)

    def shared(file: Path, image: _Image) -> int:
        parts = zip(file.parts[::-1], PureWindowsPath(image.file_name).parts[::-1], strict=False)
        return sum(own == other for own, other in parts)

    listed = [
        (file, max(by_name[file.name], key=lambda image: shared(file, image)))
        for file in files
        if file.name in by_name
    ]
    if not listed:
        raise ConfigurationError(
            f'{labels} lists {_some(list(by_name))}, but the photographs are '
            f'{_some([one.name for one in files])}; give the labels of these photographs'
        )
    if left_out := len(files) - len(listed):
        warn(f'{left_out} of {len(files)} photographs are not in {labels.name}, and are left out')
    return listed


def _read(path: Path, listed: _Image | None) -> tuple[Bytes, tuple[int, int]]:
    """Return a photograph as a camera would send it, and its size before any shrinking."""
    try:
        data = np.frombuffer(path.read_bytes(), np.uint8)
        picture = open_picture(data)
    except (OSError, InputError) as error:
        why = error.strerror if isinstance(error, OSError) else str(error).partition(';')[0]
        raise ConfigurationError(f'{path} cannot be read: {why}; remove or replace it') from None
    is_turned = picture.getexif().get(ExifTags.Base.Orientation, 1) != 1
    # Labels that state the stored size were drawn on the stored pixels.
    if is_turned and not (listed and (listed.width, listed.height) == picture.size):
        picture = ImageOps.exif_transpose(picture) or picture
    elif max(picture.size) <= LONGEST_SIDE:
        return data, picture.size
    size, file, picture = picture.size, io.BytesIO(), to_rgb(picture)
    picture.thumbnail((LONGEST_SIDE, LONGEST_SIDE), Image.Resampling.BILINEAR)
    picture.save(file, 'JPEG', quality=95)
    return np.frombuffer(file.getvalue(), np.uint8), size


def _files(path: Path) -> list[Path]:
    if not path.is_dir():
        return [path]
    return sorted(
        one
        for one in path.rglob('*')
        if one.is_file() and not any(x.startswith('.') for x in one.relative_to(path).parts)
    )


def _plain(name: str) -> str:
    return ' '.join(name.casefold().replace('_', ' ').split())


def _some(names: Sequence[str]) -> str:
    return ', '.join([*names[:3], *['...'] * (len(names) > 3)]) or 'none'
