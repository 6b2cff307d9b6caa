# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives the text of a YAML document the types that a model asks for.

So `007` is a name in a name's field and 7 in a number's, and `no` is false only for a switch.
Fields whose name ends in `_s` take durations. Only where the model allows anything (a skill's
parameters) does a scalar's look decide, as ruamel.yaml resolves YAML 1.2.
"""

from __future__ import annotations

import functools
import re
import types
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Annotated, Any, Literal, Union, get_args, get_origin

from pydantic import BaseModel

from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_DEPTH
from muster.runtime.files.moments import parse_time
from muster.runtime.files.units import parse_angle, parse_duration, parse_number
from muster.runtime.files.yaml_document import Location

Angle = Annotated[float, 'angle']
"""[rad]; files may also give degrees."""
Time = Annotated[float, 'time']
"""[s]; files may also give a moment, which the model receives as a datetime."""
Deadline = Annotated[float, 'deadline']
"""Likewise, but a date alone means the end of that day."""

_NULLS = frozenset(('', '~', 'null', 'Null', 'NULL'))
_OLD_BOOLEANS = {'yes': True, 'on': True, 'no': False, 'off': False}
"""Of YAML 1.1."""
_INTEGER = re.compile(r'[-+]?([0-9]{1,300}|[0-9]{1,3}(_[0-9]{3}){1,9})')
_GROUPED = re.compile(r'[-+]?[0-9]{1,3}(_[0-9]{3})+(\.[0-9]*)?')
_PLAIN_NUMBER = re.compile(r'[1-9][0-9]{0,14}')
_LONGEST_NUMBER = 300


@dataclass
class Notes:
    """What was noticed about values, by their location."""

    mistakes: dict[Location, str] = field(default_factory=dict)
    warnings: dict[Location, str] = field(default_factory=dict)
    bare_keys: dict[Location, str] = field(default_factory=dict)
    """The fields that have no value, each with the remedy."""


Converter = Callable[[Any, Location, Notes], Any]


def typed(value: Any, model: type[BaseModel], notes: Notes) -> Any:
    """A parsed document as input for the model. What does not fit is left for it to refuse."""
    return _for_model(model)(value, (), notes)


@functools.cache
def _for_model(model: type[BaseModel]) -> Converter:
    model.model_rebuild()  # Until then, a field that names a later class has no type.
    fields = {
        name: _converter(info.rebuild_annotation(), 'duration' if name.endswith('_s') else '')
        for name, info in model.model_fields.items()
    }

    def convert(value: Any, at: Location, notes: Notes) -> Any:
        if type(value) is not dict:
            return _text(value, at, notes)
        if '' in value.values():
            for key, one in value.items():
                if key in fields and type(one) is str and not one:
                    location = (*at, key)
                    notes.bare_keys[location] = _remedy(model.model_fields[key].annotation)
        return {
            str(key): fields.get(key, _text)(one, (*at, key), notes) for key, one in value.items()
        }

    return convert


def _remedy(annotation: Any) -> str:
    """Say how to mend a key without a value."""
    sections = [one for one in get_args(annotation) if _is_model(one)]
    if sections and not any(one.is_required() for one in sections[0].model_fields.values()):
        return 'write `{}` for its defaults, or `null` for none'
    return 'give it a value, or write `null` for none'


def _is_model(annotation: Any) -> bool:
    return isinstance(annotation, type) and issubclass(annotation, BaseModel)


ONE_OR_MORE = 'one or more'
"""Marks a list whose only item may be written without brackets."""


def _converter(annotation: Any, unit: str) -> Converter:
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin is Annotated:
        marks = (one for one in arguments[1:] if isinstance(one, str))
        return _converter(arguments[0], next(marks, unit))
    if origin in (Union, types.UnionType):
        return _for_union([one for one in arguments if one is not type(None)], unit)
    if unit == ONE_OR_MORE:
        items = _converter(annotation, '')
        return lambda value, at, notes: items([value] if type(value) is dict else value, at, notes)
    if origin in (tuple, list):
        return _for_list([_converter(one, unit) for one in arguments if one is not ...])
    if origin is dict:
        return _for_mapping(_converter(arguments[1], unit))
    if origin is Literal:
        return _for_choice(arguments)
    if annotation is bool:
        return _truth
    if annotation in (int, float):
        return _for_number(unit, is_whole=annotation is int)
    if _is_model(annotation):
        return lambda *given: _for_model(annotation)(*given)  # Models may contain themselves.
    return _anything if annotation is Any else _text


def _for_union(members: list[Any], unit: str) -> Converter:
    """A list is read as the longest tuple among the members, a mapping as the model that has most
    of its keys or else as a dictionary, and anything else as the first member that is no tuple."""
    if all(kind in members for kind in (bool, float, str)):
        return _any_scalar
    lists = [one for one in members if get_origin(one) is tuple] or members
    others = [one for one in members if get_origin(one) is not tuple] or members
    for_list = _converter(max(lists, key=lambda one: len(get_args(one))), unit)
    for_other = _converter(others[0], unit)
    bare = (get_args(one)[0] if get_origin(one) is Annotated else one for one in members)
    models = list(filter(_is_model, bare))
    mappings = [_converter(one, unit) for one in members if get_origin(one) is dict]

    def convert(value: Any, at: Location, notes: Notes) -> Any:
        if models and type(value) is dict:
            model = max(models, key=lambda one: len(value.keys() & one.model_fields.keys()))
            return _for_model(model)(value, at, notes)
        if mappings and type(value) is dict:
            return mappings[0](value, at, notes)
        return (for_list if type(value) is list else for_other)(value, at, notes)

    return convert


def _for_list(items: list[Converter]) -> Converter:
    last = items[-1] if items else _text

    def convert(value: Any, at: Location, notes: Notes) -> Any:
        if type(value) is not list:
            return _text(value, at, notes)
        return [
            (items[index] if index < len(items) else last)(one, (*at, index), notes)
            for index, one in enumerate(value)
        ]

    return convert


def _for_mapping(item: Converter) -> Converter:
    def convert(value: Any, at: Location, notes: Notes) -> Any:
        if type(value) is not dict:
            return _text(value, at, notes)
        return {str(key): item(one, (*at, key), notes) for key, one in value.items()}

    return convert


def _for_choice(choices: tuple[Any, ...]) -> Converter:
    known = {str(one).lower(): one for one in choices}

    def convert(value: Any, at: Location, notes: Notes) -> Any:
        is_known = isinstance(value, str) and value.lower() in known
        return known[value.lower()] if is_known else _text(value, at, notes)

    return convert


def _for_number(unit: str, is_whole: bool) -> Converter:
    parsers: dict[str, Callable[[str], Any]] = {
        'duration': parse_duration,
        'time': parse_time,
        'deadline': functools.partial(parse_time, is_deadline=True),
        'team time': _number_or_text,
    }
    parse = parsers.get(unit, parse_number)

    def convert(value: Any, at: Location, notes: Notes) -> Any:
        if not isinstance(value, str) or value in _NULLS:
            return _text(value, at, notes)
        try:
            if unit != 'angle':
                return _whole(value, parse) if is_whole else parse(value)
            angle, warning = parse_angle(value)
        except ValueError as error:
            notes.mistakes[at] = f'is {value[:40]!r}, but {error}'
            return None
        if warning:
            notes.warnings[at] = warning
        return angle

    return convert


def _whole(text: str, parse: Callable[[str], Any]) -> Any:
    """An integer also for `200.0` or `2E+02`, which a strict model would refuse as a float."""
    number = int(text) if _INTEGER.fullmatch(text) else parse(text)
    return int(number) if isinstance(number, float) and number.is_integer() else number


def _number_or_text(text: str) -> float | str:
    """For a field whose model reads every other spelling itself."""
    try:
        return parse_number(text)
    except ValueError:
        return str(text)


def _text(value: Any, at: Location, notes: Notes) -> Any:
    if type(value) is str:
        return None if value in _NULLS else value
    return str(value) if isinstance(value, str) else value


def _truth(value: Any, at: Location, notes: Notes) -> Any:
    words = {'true': True, 'false': False, **_OLD_BOOLEANS}
    is_word = isinstance(value, str) and value.lower() in words
    return words[value.lower()] if is_word else _text(value, at, notes)


def _any_scalar(value: Any, at: Location, notes: Notes) -> Any:
    truth = _truth(value, at, notes)
    return truth if isinstance(truth, bool) else _anything(value, at, notes)


def _anything(value: Any, at: Location, notes: Notes) -> Any:
    if len(at) > MAX_DEPTH:
        raise ConfigurationError(f'aliases nest it deeper than the limit of {MAX_DEPTH} levels')
    if isinstance(value, dict):
        return {str(key): _anything(one, (*at, key), notes) for key, one in value.items()}
    if isinstance(value, list):
        return [_anything(one, (*at, index), notes) for index, one in enumerate(value)]
    if type(value) is not str:
        return str(value)
    if _names_load(at) and value not in _NULLS and not _PLAIN_NUMBER.fullmatch(value):
        return value
    if value.lower() in _OLD_BOOLEANS:
        # Files written for YAML 1.1 keep their switches; NO and ON are more likely codes.
        meaning = _OLD_BOOLEANS[value.lower()] if value.islower() or value.istitle() else value
        read_as = 'text' if meaning == value else str(meaning).lower()
        notes.warnings[at] = f'{value} is read as {read_as}; write true or false, or "{value}"'
        return meaning
    # `1_000` is a number, but `1_2` is more likely a name.
    is_text = len(value) > _LONGEST_NUMBER or ('_' in value and not _GROUPED.fullmatch(value))
    return value if is_text else _yaml_1_2()(value)


def _names_load(at: Location) -> bool:
    """A load's name keeps its spelling: 004711 and 4711 are different barcodes."""
    return at[-1:] == ('parcel',) or at[-2:-1] == ('not_parcels',)


@functools.cache
def _yaml_1_2() -> Callable[[str], Any]:
    """What a plain scalar means in YAML 1.2. Dates stay text, because JSON has none."""
    from ruamel.yaml import YAML
    from ruamel.yaml.nodes import ScalarNode

    reader = YAML(typ='safe', pure=True)
    resolver, constructor = reader.resolver, reader.constructor
    constructors = {
        f'tag:yaml.org,2002:{name}': getattr(constructor, f'construct_yaml_{name}')
        for name in ('null', 'bool', 'int', 'float')
    }

    def meaning(text: str) -> Any:
        tag = str(resolver.resolve(ScalarNode, text, (True, False)))
        try:
            return constructors[tag](ScalarNode(tag, text))
        except (KeyError, ValueError):
            return text

    return meaning
