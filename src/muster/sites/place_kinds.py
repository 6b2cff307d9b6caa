# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds kinds of places that look like misspellings of a kind that robots act on."""

from __future__ import annotations

import difflib
import operator
from collections.abc import Iterator

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import DOCK, EVACUATION, PARKING, SEAT, WAYPOINT, World

KNOWN = (DOCK, EVACUATION, PARKING, SEAT, WAYPOINT)
OTHER_WORDS = frozenset(('deck', 'evaluation', 'marking', 'packing', 'seal'))
"""Words that differ from a known kind by one letter, and name other things on a site."""
LEAST_SIMILARITY = 0.8
SHORTEST_ABBREVIATION, STEM = 4, 6
"""Numbers of letters."""


def require_known_kinds(world: World, file: str) -> None:
    """Raise ConfigurationError if a team must not be started in a world for its kinds."""
    if mistakes := [f'{file}: {one}' for one in misspelt_kinds(world)]:
        raise ConfigurationError('\n'.join(mistakes))


def misspelt_kinds(world: World) -> Iterator[str]:
    """A message for each place whose kind resembles a known one."""
    meant = {kind: _resembled(kind) for kind in {one.kind for one in world.places.values()}}
    for name, place in world.places.items():
        if known := meant[place.kind]:
            yield (
                f'places.{name}.kind: {place.kind!r} means nothing to robots; write {known}, or '
                'choose a word that does not resemble it'
            )


def _resembled(kind: str) -> str:
    word = ''.join(filter(str.isalpha, kind.lower()))
    if kind in KNOWN or word in OTHER_WORDS:
        return ''
    return next((known for known in KNOWN if _resembles(word, known)), '')


def _resembles(word: str, known: str) -> bool:
    is_abbreviation = len(word) >= SHORTEST_ABBREVIATION and known.startswith(word)
    if is_abbreviation or word.startswith(known[:STEM]):
        return True
    # The similarity of short words is low even after one slip of the fingers.
    is_comparable = len(word) == len(known) and word[0] == known[0]
    if is_comparable and (sum(map(operator.ne, word, known)) == 1 or {*word} == {*known}):
        return True
    return difflib.SequenceMatcher(None, word, known).ratio() >= LEAST_SIMILARITY
