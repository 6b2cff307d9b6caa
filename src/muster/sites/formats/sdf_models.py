# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks the models of an SDF world, and finds where each collision shape is."""

from __future__ import annotations

import math
import os
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote, urlsplit
from xml.etree.ElementTree import Element

import numpy as np
from numpy.typing import NDArray
from scipy.spatial.transform import Rotation

from muster.core.types import ConfigurationError
from muster.sites.document import read_document

Array = NDArray[np.float64]

PATH_VARIABLES = (
    'GZ_SIM_RESOURCE_PATH',
    'IGN_GAZEBO_RESOURCE_PATH',
    'GAZEBO_MODEL_PATH',
    'SDF_PATH',
)
WITHOUT_OBSTACLES = ('sun', 'ground_plane', 'ground plane')
"""Standard models that worlds include, and that need not be at hand."""
MOST_DEPTH, MOST_MODELS = 30, 20_000


class Collision(NamedTuple):
    """One collision shape of a world."""

    model: str
    geometry: Element
    """Such as `<box>`."""
    pose: Array
    """(4, 4) in the world."""
    folder: Path
    """Of the file that holds it."""


class SdfWorld:
    """A world, with the files that it includes. Its methods raise ConfigurationError."""

    def __init__(self, world: Element, path: Path) -> None:
        self.sources: list[Path] = []
        self._world, self._folder, self._models = world, path.absolute().parent, 0
        self._documents: dict[Path, Element] = {}

    def collisions(self) -> Iterator[Collision]:
        """Of all models, whether they are static or not."""
        return self._within(self._world, np.eye(4), self._folder, '', 0)

    def find(self, uri: str, folder: Path) -> Path:
        """The file or folder that a URI names. Nothing is downloaded."""
        parts = urlsplit(uri := uri.strip())
        if parts.scheme in ('http', 'https'):
            candidates = _in_fuel_cache(parts.netloc, unquote(parts.path))
        else:
            name = uri.partition('://')[2] if parts.scheme else uri
            named = (
                x for one in PATH_VARIABLES for x in os.environ.get(one, '').split(os.pathsep)
            )
            near = (*near_folders(folder), *near_folders(self._folder))
            roots = [*map(Path, filter(None, named)), *near]
            shared = (
                Path(x, 'share') for x in os.environ.get('AMENT_PREFIX_PATH', '').split(':') if x
            )
            candidates = [one / name for one in (*roots, *shared)]
            if parts.scheme not in ('model', 'package'):
                candidates.insert(0, folder / name)
        if found := next(filter(os.path.exists, candidates), None):
            return found
        raise ConfigurationError(
            f'{uri} is not found, so its obstacles are unknown; add the folder of its model to '
            'GZ_SIM_RESOURCE_PATH, or open the world in Gazebo once to download it from Fuel'
        )

    def _within(
        self, scope: Element, pose: Array, folder: Path, name: str, depth: int
    ) -> Iterator[Collision]:
        self._models += 1
        if depth > MOST_DEPTH or self._models > MOST_MODELS:
            raise ConfigurationError(
                f'{name}: there are too many models; does one include itself?'
            )
        for link in scope.findall('link'):
            for collision in link.findall('collision'):
                at = pose @ _in_scope(collision, scope, _in_scope(link, scope))
                for geometry in collision.findall('geometry/*'):
                    yield Collision(name, geometry, at, folder)
        for child in scope:
            own, model, inside = child.get('name', ''), child, folder
            if child.tag == 'include':
                uri = child.findtext('uri', '').strip()
                if unquote(uri).rstrip('/').rpartition('/')[2].lower() in WITHOUT_OBSTACLES:
                    continue
                model, inside = self._included(uri, folder)
                own = str(child.findtext('name') or model.get('name', ''))
                if child.find('placement_frame') is not None:
                    raise ConfigurationError(f'{own}: placement_frame is not read; give its pose')
            if model.tag != 'model':
                continue
            placed = child if child.find('pose') is not None else model
            # Gazebo Classic saves where models were moved to as the world's state.
            saved = (x for x in scope.findall('state/model') if x.get('name') == own)
            placed = next((x for x in saved if x.find('pose') is not None), placed)
            yield from self._within(
                model, pose @ _in_scope(placed, scope), inside, name or own, depth + 1
            )

    def _included(self, uri: str, folder: Path) -> tuple[Element, Path]:
        if not uri:
            raise ConfigurationError('an <include> has no <uri>; give it one')
        path = self.find(uri, folder)
        if path.is_dir():
            config = path / 'model.config'
            listed = self._read(config).findall('sdf') if config.is_file() else []
            path /= (listed[-1].text or '').strip() if listed else 'model.sdf'
        document = self._read(path)
        if document.tag != 'sdf' or not len(document):
            raise ConfigurationError(f'{path} is no SDF model; remove it from the world')
        return document[0], path.parent

    def _read(self, path: Path) -> Element:
        if path not in self._documents:
            try:
                document = read_document(path)
            except ConfigurationError as error:
                raise ConfigurationError(f'{path}: {error}') from error
            if not isinstance(document, Element):
                raise ConfigurationError(f'{path} is not XML; correct the model')
            self._documents[path] = document
            self.sources.append(path)
        return self._documents[path]


def near_folders(folder: Path) -> list[Path]:
    """Where the models of a file in a folder usually are."""
    return [one / name for one in (folder, *folder.parents[:3]) for name in ('', 'models')]


def numbers(element: Element, tag: str, default: str, *counts: int) -> Array:
    """The numbers in a child element; by default, as many as the default has."""
    text = (element.findtext(tag) or '').strip() or default
    counts = counts or (len(default.split()),)
    try:
        values = np.array([float(word) for word in text.split()])
    except ValueError:
        values = np.zeros(0)
    if len(values) not in counts or not (np.abs(values) < 1e7).all():
        raise ConfigurationError(
            f'<{tag}> of {element.get("name") or element.tag} is {text[:60]!r}; give '
            f'{counts[0]} numbers'
        )
    return values


def _in_scope(
    element: Element, scope: Element, parent: Array | None = None, depth: int = 0
) -> Array:
    """The pose of an element in its model or world, given that of its parent element."""
    pose = element.find('pose')
    options = pose.attrib if pose is not None else {}
    matrix = np.eye(4)
    if options.get('rotation_format') == 'quat_xyzw':
        values = numbers(element, 'pose', '0 0 0 0 0 0 1')
        turn = Rotation.from_quat(values[3:] if values[3:].any() else (0, 0, 0, 1))
    else:
        values = numbers(element, 'pose', '0 0 0 0 0 0')
        unit = math.pi / 180 if options.get('degrees') in ('true', '1') else 1.0
        turn = Rotation.from_euler('xyz', unit * values[3:])
    matrix[:3, :3], matrix[:3, 3] = turn.as_matrix(), values[:3]
    implied = element.findtext('child', '').strip() if element.tag == 'joint' else ''
    frame = options.get('relative_to') or element.get('attached_to') or implied
    if not frame:
        return matrix if parent is None else parent @ matrix
    return _frame(frame, scope, depth + 1) @ matrix


def _frame(name: str, scope: Element, depth: int) -> Array:
    if name in ('world', '__model__'):
        return np.eye(4)
    first, _, rest = name.partition('::')
    named = (x for x in scope if first == (x.get('name') or x.findtext('name')))
    found = next(named, None)
    if found is None or depth > MOST_DEPTH or (rest and found.tag != 'model'):
        raise ConfigurationError(f'a pose is relative to {name}, which is not found; correct it')
    own = _in_scope(found, scope, depth=depth)
    return own @ _frame(rest, found, depth + 1) if rest else own


def _in_fuel_cache(host: str, path: str) -> list[Path]:
    """Gazebo keeps `/1.0/OWNER/models/NAME[/VERSION/files/FILE]` under `owner/models/name/N`."""
    _, owner, _, name, *rest = (*path.strip('/').split('/'), '', '', '')
    cache = Path(os.environ.get('GZ_FUEL_CACHE_PATH') or Path.home() / '.gz' / 'fuel')
    names = dict.fromkeys((name.lower(), name.lower().replace(' ', '%20')))
    versions = [
        x for one in names for x in (cache / host / owner.lower() / 'models' / one).glob('[0-9]*')
    ]
    newest = sorted(versions, key=lambda one: (len(one.name), one.name), reverse=True)
    return [one.joinpath(*rest[2:]) for one in newest]
