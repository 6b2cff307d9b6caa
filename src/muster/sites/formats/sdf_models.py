# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks the models of an SDF world, and finds where each collision shape is."""

from __future__ import annotations

import math
import os
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote, urlsplit
from xml.etree.ElementTree import Element

import numpy as np
from numpy.typing import NDArray
from scipy.spatial.transform import Rotation

from muster.core.types import ConfigurationError
from muster.runtime.paths import user_path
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

    def __init__(self, world: Element, path: Path, skips_missing: bool = False) -> None:
        self.sources: list[Path] = []
        self.missing: Counter[str] = Counter()
        """How often each URI was skipped."""
        self._skips_missing = skips_missing
        self._world, self._folder, self._models = world, path.absolute().parent, 0
        self._documents: dict[Path, Element] = {}
        self._folders: dict[Element, Path] = {}
        """Of the file that holds each link."""

    def collisions(self) -> Iterator[Collision]:
        """Of all models, whether they are static or not."""
        return self._within(self._expanded(self._world, self._folder, 0), np.eye(4), '')

    def find(self, uri: str, folder: Path) -> Path | None:
        """Return what a URI names, or None if it is skipped. Nothing is downloaded."""
        parts = urlsplit(uri := uri.strip())
        named = (x for one in PATH_VARIABLES for x in os.environ.get(one, '').split(os.pathsep))
        near = (*near_folders(folder), *near_folders(self._folder))
        roots = [*map(user_path, filter(None, named)), *near, Path.home() / '.gazebo' / 'models']
        if parts.scheme in ('http', 'https'):
            candidates = _copies_from_fuel(parts.netloc, unquote(parts.path), roots)
        else:
            name = uri.partition('://')[2] if parts.scheme else uri
            shared = (
                Path(x, 'share') for x in os.environ.get('AMENT_PREFIX_PATH', '').split(':') if x
            )
            candidates = [one / name for one in (*roots, *shared)]
            if parts.scheme not in ('model', 'package'):
                candidates.insert(0, folder / name)
        if found := next(filter(os.path.exists, candidates), None):
            return found
        if self._skips_missing:
            self.missing[uri] += 1
            return None
        raise ConfigurationError(
            f'{uri} is not found, so its obstacles are unknown; add the folder that holds its '
            'model to GZ_SIM_RESOURCE_PATH, open the world in Gazebo once to download it, or '
            'pass --skip-missing'
        )

    def _within(self, scope: Element, pose: Array, name: str) -> Iterator[Collision]:
        for link in scope.findall('link'):
            for collision in link.findall('collision'):
                at = pose @ _in_scope(collision, scope, _in_scope(link, scope))
                for geometry in collision.findall('geometry/*'):
                    yield Collision(name, geometry, at, self._folders[link])
        for model in scope.findall('model'):
            own = model.get('name', '')
            # Gazebo Classic saves where models were moved to as the world's state.
            saved = (x for x in scope.findall('state/model') if x.get('name') == own)
            placed = next((x for x in saved if x.find('pose') is not None), model)
            yield from self._within(model, pose @ _in_scope(placed, scope), name or own)

    def _expanded(self, scope: Element, folder: Path, depth: int) -> Element:
        """A copy of a world or model in which each include is replaced by its model."""
        self._models += 1
        if depth > MOST_DEPTH or self._models > MOST_MODELS:
            raise ConfigurationError(
                f'{scope.get("name")}: there are too many models; does one include itself?'
            )
        copy = Element(scope.tag, scope.attrib)
        self._folders.update(dict.fromkeys(scope.findall('link'), folder))
        for child in scope:
            if child.tag == 'include':
                uri = child.findtext('uri', '').strip()
                if unquote(uri).rstrip('/').rpartition('/')[2].lower() not in WITHOUT_OBSTACLES:
                    copy.append(self._expanded(*self._included(uri, folder), depth + 1))
                    _override(copy[-1], child)
            elif child.tag == 'model':
                copy.append(self._expanded(child, folder, depth + 1))
            else:
                copy.append(child)
        return copy

    def _included(self, uri: str, folder: Path) -> tuple[Element, Path]:
        if not uri:
            raise ConfigurationError('an <include> has no <uri>; give it one')
        path = self.find(uri, folder)
        if path is None:  # Other poses may be relative to the model.
            return Element('model', name=unquote(uri).rstrip('/').rpartition('/')[2]), folder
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
        name = element.get('name') or element.tag
        where = f'<{name}>' if tag == '.' else f'<{tag}> of {name}'
        raise ConfigurationError(f'{where} is {text[:60]!r}; give {counts[0]} numbers')
    return values


def _override(model: Element, include: Element) -> None:
    """Give an included model what its include says about it."""
    for tag in ('name', 'placement_frame'):
        if text := include.findtext(tag, '').strip():
            model.set(tag, text)
    model.set('merge', include.get('merge', ''))
    if (pose := include.find('pose')) is not None:
        model[:] = [pose, *(one for one in model if one.tag != 'pose')]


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
    if placement := element.get('placement_frame'):
        matrix = matrix @ np.linalg.inv(_frame(placement, element, depth + 1))
    implied = element.findtext('child', '').strip() if element.tag == 'joint' else ''
    frame = options.get('relative_to') or element.get('attached_to') or implied
    if not frame:
        return matrix if parent is None else parent @ matrix
    return _frame(frame, scope, depth + 1) @ matrix


def _frame(name: str, scope: Element, depth: int) -> Array:
    if name in ('world', '__model__'):
        return np.eye(4)
    first, _, rest = name.partition('::')
    found = _holder(first, scope)
    if found is not None and _is_merged(found):
        rest = name
    if found is None or depth > MOST_DEPTH or (rest and found.tag != 'model'):
        raise ConfigurationError(f'a pose is relative to {name}, which is not found; correct it')
    own = _in_scope(found, scope, depth=depth)
    return own @ _frame(rest, found, depth + 1) if rest else own


def _holder(name: str, scope: Element) -> Element | None:
    """The child that is a frame of this name, or the merged model that has one."""
    for one in scope:
        if _is_merged(one):
            if _holder(name, one) is not None:
                return one
        elif one.tag in ('model', 'link', 'joint', 'frame') and one.get('name') == name:
            return one
    return None


def _is_merged(model: Element) -> bool:
    return model.get('merge') in ('true', '1')


def _copies_from_fuel(host: str, path: str, roots: list[Path]) -> list[Path]:
    """Gazebo keeps `/1.0/OWNER/models/NAME[/VERSION/files/FILE]` under `owner/models/name/N`.
    A model that was downloaded by hand is the folder NAME in one of the roots."""
    _, owner, _, name, *rest = (*path.strip('/').split('/'), '', '', '')
    cache = user_path(os.environ.get('GZ_FUEL_CACHE_PATH') or '~/.gz/fuel')
    names = dict.fromkeys((name.lower(), name.lower().replace(' ', '%20')))
    versions = [
        version
        for folder in (cache, Path.home() / '.ignition' / 'fuel')
        for one in names
        for version in (folder / host / owner.lower() / 'models' / one).glob('[0-9]*')
    ]
    newest = sorted(versions, key=lambda one: (len(one.name), one.name), reverse=True)
    return [one.joinpath(*rest[2:]) for one in (*newest, *(x / name for x in roots if name))]
