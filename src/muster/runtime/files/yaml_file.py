# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reading what people write: YAML files checked against a pydantic model, all mistakes told at
once."""

from __future__ import annotations

from difflib import get_close_matches
from pathlib import Path
from typing import Any, TypeVar, get_args

import yaml
from pydantic import BaseModel, ConfigDict, ValidationError
from pydantic_core import ErrorDetails

from muster.core.types import ConfigurationError
from muster.runtime.files.yaml_document import load_document

NOT_YAML = (yaml.YAMLError, ValueError, LookupError, AttributeError, RecursionError)
"""PyYAML lets others than its own through where a value does not fit its tag: `!!bool maybe`."""

WORDS = {
    'missing': 'is missing',
    'model_type': 'must have fields, such as `name: value`',
    'tuple_type': 'must be a list',
}
"""For what pydantic says in terms of Python."""


class Strict(BaseModel):
    """Base of all models of user files: unknown fields are mistakes, values never change."""

    model_config = ConfigDict(extra='forbid', frozen=True)


Model = TypeVar('Model', bound=BaseModel)


def read_yaml(path: Path, model: type[Model]) -> Model:
    """Read one YAML file into its model.

    Raises ------ ConfigurationError if the file is missing, is not YAML, or breaks the model:
    every offence is listed with its path in the file, e.g. `team.yaml: robots[2].squad: ...`.
    """
    try:
        document = load_document(path.read_text(encoding='utf-8'))
    except OSError as error:
        raise ConfigurationError(
            f'{path}: cannot be read ({error.strerror}); check the name'
        ) from error
    except NOT_YAML as error:
        raise ConfigurationError(f'{path}: is not valid YAML: {error}') from error
    try:
        return model.model_validate(document)
    except ValidationError as error:
        offences = {one['loc']: _words(one, model) for one in error.errors()}
        # A list whose items are wrong is also said to be too short.
        above = {place[:depth] for place in offences for depth in range(1, len(place))}
        lines = (
            f'{path.name}: {_dotted(place)}: {words}'
            for place, words in offences.items()
            if place not in above
        )
        raise ConfigurationError('\n'.join(lines)) from error


def _words(offence: ErrorDetails, model: type[BaseModel]) -> str:
    if offence['type'] != 'extra_forbidden':
        return WORDS.get(offence['type'], offence['msg'].removeprefix('Value error, '))
    *place, name = offence['loc']
    for step in place:
        if step in model.model_fields:
            model = _entry(model.model_fields[str(step)].annotation) or model
    alike = get_close_matches(str(name), model.model_fields, n=1)
    return (
        f'there is no such field; did you mean {alike[0]}?' if alike else 'there is no such field'
    )


def _entry(annotation: Any) -> type[BaseModel] | None:
    """The model in it: `Part`, for `tuple[Part, ...] | None`."""
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return annotation
    return next(filter(None, map(_entry, get_args(annotation))), None)


def _dotted(location: tuple[int | str, ...]) -> str:
    """`('robots', 2, 'squad')` as people write it: `robots[2].squad`."""
    text = ''
    for part in location:
        text += f'[{part}]' if isinstance(part, int) else f'.{part}' if text else part
    return text or 'the file'
