# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A valid value of any type that msgspec reads, for the fuzzer to begin from.

Types change more often than anybody would bring examples up to date, so these are made of the
types themselves.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import msgspec
from msgspec import inspect as types

DEPTH = 6
"""Types that hold themselves end here."""


def examples(kind: Any) -> Iterator[Any]:
    """One plain value of each alternative, with all its fields filled."""
    info = types.type_info(kind)
    for one in info.types if isinstance(info, types.UnionType) else (info,):
        yield _example(one, DEPTH)


def _example(info: types.Type, depth: int) -> Any:
    match info:
        case types.StructType():
            return _struct(info, depth)
        case types.DataclassType(fields=fields):
            return {one.encode_name: _example(one.type, depth - 1) for one in fields}
        case types.UnionType(types=alternatives):
            filled = [one for one in alternatives if not isinstance(one, types.NoneType)]
            is_cut = depth < -DEPTH and len(filled) < len(alternatives)
            return None if is_cut else _example(filled[0], depth)
        case types.DictType(key_type=key, value_type=value):
            return {_example(key, depth - 1): _example(value, depth - 1)} if depth > 0 else {}
        case types.TupleType(item_types=items):
            return [_example(one, depth - 1) for one in items]
        case types.CollectionType(item_type=item, min_length=least):
            return [_example(item, depth - 1)] * max(int(depth > 0), least or 0)
        case types.EnumType(cls=cls):
            return next(iter(cls)).value
        case types.LiteralType(values=values):
            return values[0]
        case types.BytesType():
            return msgspec.msgpack.encode([1, 'a'])
        case types.StrType():
            return 'a'
        case types.BoolType():
            return True
        case types.FloatType():
            return 1.0
        case types.IntType():
            return 1
    return None


def _struct(info: types.StructType, depth: int) -> Any:
    values = {one.encode_name: _example(one.type, depth - 1) for one in info.fields}
    if info.array_like:
        return [*([info.tag] if info.tag is not None else []), *values.values()]
    return values if info.tag_field is None else {info.tag_field: info.tag, **values}
