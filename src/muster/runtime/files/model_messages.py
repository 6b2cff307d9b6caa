# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Says in the terms of a file what pydantic says in the terms of Python."""

from __future__ import annotations

from difflib import get_close_matches
from typing import Any, get_args

from pydantic import BaseModel, ValidationError
from pydantic_core import ErrorDetails

from muster.runtime.files.yaml_document import Location

_FIELDS = 'must have fields, such as `name: value`'
_WHOLE = 'must be a whole number'
_SWITCH = 'must be true or false'
_NAME_RULE = 'lower-case letters, digits and underscores, with a letter first'
_WORDS = {
    'missing': 'is missing',
    'model_type': _FIELDS,
    'dict_type': _FIELDS,
    'tuple_type': 'must be a list',
    'string_type': 'must be a single value',
    'string_too_short': 'must not be empty',
    'float_type': 'must be a number',
    'finite_number': 'must be a finite number',
    'int_type': _WHOLE,
    'int_from_float': _WHOLE,
    'int_parsing_size': 'must be a smaller number',
    'bool_type': _SWITCH,
    'bool_parsing': _SWITCH,
    'greater_than': 'must be greater than {gt:g}',
    'greater_than_equal': 'must be at least {ge:g}',
    'less_than': 'must be less than {lt:g}',
    'less_than_equal': 'must be at most {le:g}',
    'too_short': 'must have at least {min_length} items',
    'too_long': 'must have at most {max_length} items',
    'literal_error': 'must be {expected}',
}
PATTERNS = {
    '^[a-z][a-z0-9_]{0,30}$': f'up to 31 {_NAME_RULE}',
    '^([a-z][a-z0-9_]{0,30})?$': f'up to 31 {_NAME_RULE}',
    '^[a-z][a-z0-9_]*$': _NAME_RULE,
    '^[a-z0-9][a-z0-9_-]{0,60}$': 'up to 61 lower-case letters, digits, - and _, not - or _ first',
    '^([0-9a-f]{64})?$': '64 hexadecimal digits in lower case',
    '^[1-9][0-9]{0,3}x[1-9][0-9]{0,3}$': 'a width and a height in pixels, such as 640x480',
    '^(labels_[0-9a-f]{12})?$': 'labels_ and 12 hexadecimal digits, as the builder writes it',
    r'^[^\s/]{0,15}$': 'up to 15 characters, without spaces or /',
    r'^[^#|+\s]+$': 'the name of one ladder, without spaces, #, | or +',
}
"""Every pattern that a model uses, in words."""
_DECIMAL_COMMA = 'write decimals with a point, not a comma'
FILE_KINDS = {
    'Campaign': ('campaign file', {'workload'}, 'run it with `muster campaign`'),
    'Scenario': ('scenario', {'team', 'tasks'}, 'play it with `muster rehearse` or `muster demo`'),
    'Team': ('team file', {'robots', 'world'}, 'start it with `muster up`'),
    'World': ('world file', {'places', 'bounds'}, 'name it as `world` in a team file'),
    'ModelFile': ('robot model', {'urdf'}, "name it as a robot's `model` in a team file"),
    'GaitFile': ('gait file', {'joints', 'observations'}, 'name it as `gait` in a robot model'),
    'LadderFile': ('ladder file', {'rungs'}, 'list it under `ladders` in a team file'),
    'HealthFile': ('health file', {'modes'}, 'name it as `health` in a team file'),
}
"""By the name of its class: what a file is called, the fields that show it, and its use."""


def wrong_kind(given: object, model: type[BaseModel]) -> str:
    """A sentence about a file that is of another kind than a model wants; empty for any other."""
    if not isinstance(given, dict) or model.__name__ not in FILE_KINDS:
        return ''
    wanted, own, _ = FILE_KINDS[model.__name__]
    for kind, fields, use in FILE_KINDS.values() if not own <= given.keys() else ():
        if fields <= given.keys() and not fields <= model.model_fields.keys():
            return f'this is a {kind}, but a {wanted} is needed here; {use}'
    return ''


def mistakes_of(error: ValidationError, given: Any, model: type[BaseModel]) -> dict[Location, str]:
    """One message for each location in `given` that the model refused."""
    found: dict[Location, dict[str, None]] = {}
    for one in error.errors(include_url=False):
        location, words = _locate(one, given), _words(one, model)
        if one['type'] == 'missing' and isinstance(location[-1], int):
            location, words = location[:-1], 'has too few items'
        elif one['type'] == 'extra_forbidden' and str(location[-1]).isdigit():
            location, words = location[:-1], f'has a stray number; {_DECIMAL_COMMA}'
        found.setdefault(location, {})[words] = None
    # A list whose items are wrong is also said to be too short, or to fit no union member.
    above = {location[:depth] for location in found for depth in range(1, len(location))}
    return {
        location: ' or '.join(words)
        for location, words in found.items()
        if location not in above or any(_DECIMAL_COMMA in one for one in words)
    }


def _locate(error: ErrorDetails, value: Any) -> Location:
    """The error's location without the names that pydantic gives the members of a union."""
    steps: list[str | int] = []
    step: Any
    for step in error['loc']:
        is_index = isinstance(value, (list, tuple)) and step in range(len(value))
        if is_index or (isinstance(value, dict) and step in value):
            steps.append(step)
            value = value[step]
    if error['type'] == 'missing':
        steps.append(error['loc'][-1])
    return tuple(steps)


def _words(error: ErrorDetails, model: type[BaseModel]) -> str:
    kind, given, context = error['type'], error['input'], error.get('ctx', {})
    if kind == 'extra_forbidden':
        return unknown_field(error['loc'], model)
    if given is None and error['loc']:
        return 'is empty; give it a value, or remove it'
    if kind == 'string_pattern_mismatch' and context['pattern'] in PATTERNS:
        return f'is {given[:70]!r}, but must be {PATTERNS[context["pattern"]]}'
    if kind not in _WORDS:
        return error['msg'].removeprefix('Value error, ')
    words = _WORDS[kind].format(**context).replace(' 1 items', ' 1 item')
    if kind == 'too_long' and all(isinstance(one, float) for one in given):
        return f'{words}; {_DECIMAL_COMMA}'
    if kind == 'literal_error' and isinstance(given, str):
        return f'is {given[:40]!r}, but {words}'
    return words


def unknown_field(location: Location, model: type[BaseModel]) -> str:
    """Say that a model lacks a field, and name the most similar one."""
    *parents, name = location
    for step in parents:
        if step in model.model_fields:
            model = _model_in(model.model_fields[str(step)].annotation) or model
    alike = get_close_matches(str(name).lower(), model.model_fields, n=1)
    return 'there is no such field' + (f'; did you mean {alike[0]}?' if alike else '')


def _model_in(annotation: Any) -> type[BaseModel] | None:
    """`Part`, for `tuple[Part, ...] | None`."""
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return annotation
    return next(filter(None, map(_model_in, get_args(annotation))), None)
