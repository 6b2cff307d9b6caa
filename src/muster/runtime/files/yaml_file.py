# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a YAML file into its pydantic model, and reports its mistakes with their lines."""

from __future__ import annotations

import gc
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, TypeVar

from pydantic import BaseModel, ConfigDict, ValidationError

from muster.core import formats
from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_DEPTH, MAX_ITEMS, MAX_MISTAKES
from muster.runtime.files.model_messages import mistakes_of, wrong_kind
from muster.runtime.files.text_file import decode, read_bytes, warn
from muster.runtime.files.yaml_document import (
    Document,
    Location,
    dotted,
    lines_of,
    parse_yaml,
    repeated_keys,
    too_many,
)
from muster.runtime.files.yaml_values import Notes, typed


class Strict(BaseModel):
    """Base of all models of user files: unknown fields are mistakes, values never change."""

    model_config = ConfigDict(extra='forbid', frozen=True)

    @classmethod
    def model_validate(cls: type[Model], obj: Any, **options: Any) -> Model:
        with _collector_paused():
            return super().model_validate(obj, **options)


@contextmanager
def _collector_paused() -> Iterator[None]:
    """Large files make many objects and no cycles, and collections would double the time."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


Model = TypeVar('Model', bound=BaseModel)

LARGE_CHARACTERS = 20_000
_recent: list[tuple[str, BaseModel]] = []
"""The last two large texts that were read without a warning, for models that state
`is_self_contained`. A check reads a site several times, and an edit needs the version before."""


@_collector_paused()
def read_yaml(path: Path, model: type[Model]) -> Model:
    """Read one YAML file into its model.

    Raises
    ------
    ConfigurationError
        the file cannot be read, or breaks the model. Each mistake has a line of the message:
        `team.yaml: robots[2].squad: ... (line 9)`.
    """
    notes = Notes()
    try:
        text = _text_of(path)
        if isinstance(known := next((x for was, x in _recent if was == text), None), model):
            return known.model_copy()
        document = _parse(text)
        if problem := wrong_kind(document.value, model):
            raise ConfigurationError(problem)
        given = typed(_without_version(document.value), model, notes)
    except ConfigurationError as error:
        raise ConfigurationError(f'{path}: {error}') from error
    except RecursionError:
        raise ConfigurationError(
            f'{path}: aliases nest it deeper than the limit of {MAX_DEPTH} levels'
        ) from None
    formats.YAML.check(_version(path, document.value), path)
    repeated = repeated_keys(document.text) if document.repeats_keys else []
    try:
        result = model.model_validate(given)
    except ValidationError as error:
        mistakes = mistakes_of(error, given, model) | notes.mistakes
    else:
        _judge_bare_keys(notes, getattr(model, 'refuses_bare_keys', False))
        mistakes = notes.mistakes
    if repeated or mistakes:
        lines = _listed(path, _sentences(mistakes), document.text)
        raise ConfigurationError('\n'.join([*_listed(path, repeated, ''), *lines]))
    for line in _listed(path, _sentences(notes.warnings), document.text):
        warn(line)
    if (
        len(text) > LARGE_CHARACTERS
        and getattr(model, 'is_self_contained', False)
        and not notes.warnings
    ):
        _recent[:] = [(text, result.model_copy()), *_recent[:1]]
    return result


def _judge_bare_keys(notes: Notes, is_refused: bool) -> None:
    """YAML reads such a key as null, which switches an optional section or limit off."""
    for location, remedy in notes.bare_keys.items():
        if is_refused:
            notes.mistakes[location] = f'has no value; {remedy}'
        else:
            notes.warnings[location] = f'has no value, so it is not set; {remedy}'


def file_error(path: Path, mistakes: Iterable[str]) -> ConfigurationError:
    """An error about a file that was read. Mistakes that begin with a location get its line."""
    return ConfigurationError('\n'.join(with_lines(path, mistakes)))


def with_lines(path: Path, messages: Iterable[str]) -> list[str]:
    """Messages about a file that was read, each with the file's name and its line."""
    messages = list(messages)
    try:
        return _listed(path, messages, _parse(_text_of(path)).text if messages else '')
    except ConfigurationError:  # it has changed since
        return _listed(path, messages, '')


def _text_of(path: Path) -> str:
    return decode(read_bytes(path), str(path))


def _parse(text: str) -> Document:
    document = parse_yaml(text)
    for name, most in MAX_ITEMS.items() if isinstance(document.value, dict) else ():
        items = document.value.get(name)
        if isinstance(items, (list, dict)) and len(items) > most:
            raise ConfigurationError(too_many(name))
    return document


def _version(path: Path, value: Any) -> int:
    version = value.get(formats.FIELD, '1') if isinstance(value, dict) else '1'
    if not (isinstance(version, str) and version.isdecimal() and len(version) < 10):
        raise file_error(path, [f'{formats.FIELD}: must be a whole number; write 1, or remove it'])
    return int(version)


def _without_version(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    return {key: one for key, one in value.items() if key != formats.FIELD}


def _sentences(messages: dict[Location, str]) -> list[str]:
    """A check of the whole file names its locations itself, and may have several lines."""
    return [
        f'{dotted(location)}: {line}' if location or line.startswith('must') else line
        for location, message in messages.items()
        for line in (message.split('\n') if not location else [message])
    ]


def _listed(path: Path, messages: list[str], text: str) -> list[str]:
    lines = lines_of(text) if messages else {}
    listed = [f'{path.name}: {one}{_line_of(one, lines)}' for one in messages[:MAX_MISTAKES]]
    if len(messages) > MAX_MISTAKES:
        listed.append(f'{path.name}: and {len(messages) - MAX_MISTAKES} more like these')
    return listed


def _line_of(message: str, lines: dict[str, int]) -> str:
    """The line of the longest location with which a message begins."""
    ends = (
        end for end in range(min(len(message), 500), 0, -1) if message[end : end + 1] in ':.[ '
    )
    return next((f' (line {lines[message[:end]]})' for end in ends if message[:end] in lines), '')
