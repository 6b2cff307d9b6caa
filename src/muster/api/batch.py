# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the body of `POST /requests`, in which no field may go unnoticed.

msgspec skips unknown fields, as robots of different releases need it to. Here they are errors.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator
from itertools import islice
from typing import Any

import msgspec
import pydantic
from msgspec import inspect

from muster.api.background import paced
from muster.api.inputs import Batch
from muster.api.limits import size_flaw
from muster.api.problems import MOST_FLAWS, ProblemError, flawed
from muster.client import models, wire
from muster.client.errors import InvalidRequestError
from muster.core import refusals
from muster.core.patches import NO_FIELDS
from muster.core.types import Request, Response, TaskSpec
from muster.runtime.files.moments import as_stated

Path = tuple[str | int, ...]
_WITH_SPEC = ('submit', 'check', 'amend', 'patch')
_LEDGER_ONLY = {'deadline_s', 'earliest_start_s', 'first_step', 'once', 'keeps_load'}
_PLACEHOLDER = {'type': 'cancel', 'request_id': '', 'task_id': ''}
"""Is never sent. It keeps the indices in errors about later requests right."""
_type_info: Any = functools.cache(inspect.type_info)


class BatchBody:
    """A decoded body, whose specifications may still count from the present.

    Raises
    ------
    ProblemError
        it names each wrong field.
    """

    def __init__(self, value: Any) -> None:
        self._value = value
        self._flaws: list[tuple[Path, str]] = []
        self._works: list[tuple[Path, dict[str, Any], Any]] = []
        """Specifications in the form of the models, each with the object that holds it."""
        self.oversized: dict[int, Response] = {}
        """By index, the refusals of requests that are too large to be validated."""
        listed = value.get('requests') if isinstance(value, dict) else None
        listed = listed if isinstance(listed, list) else []
        if len(listed) > wire.MOST_REQUESTS:
            limit = f'has more than the limit of {wire.MOST_REQUESTS}; send several batches'
            raise flawed([(('requests',), limit)])
        for index, request in enumerate(paced(listed)):
            if isinstance(request, dict) and len(self._flaws) < MOST_FLAWS:
                self._take(listed, index)
        self._note_unknown(value | {'requests': []} if listed else value, Batch, ())
        if self._flaws:
            raise flawed(self._flaws)
        self._requests = self._converted()

    def __len__(self) -> int:
        return len(self._requests) + len(self.oversized)

    @property
    def needs_time(self) -> bool:
        """`requests` depends on its argument."""
        return any(work.needs_time for _, _, work in self._works)

    def requests(self, now: float) -> tuple[Request, ...]:
        """The requests at team time `now` [s]."""
        if not self.needs_time:
            return self._requests
        for path, holder, work in paced(self._works):
            try:
                _fill(holder, work, now)
            except InvalidRequestError as error:
                raise flawed([(path, str(error))]) from error
        return self._converted()

    def _converted(self) -> tuple[Request, ...]:
        try:
            requests = msgspec.convert(self._value, Batch, str_keys=True).requests
        except msgspec.ValidationError as error:
            raise ProblemError('invalid-request', f'the body cannot be read: {error}') from error
        return tuple(one for index, one in enumerate(requests) if index not in self.oversized)

    def _take(self, listed: list[Any], index: int) -> None:
        request, path = listed[index], ('requests', index)
        if flaw := size_flaw(request):
            given = request.get('request_id')
            key = given if isinstance(given, str) else ''
            self.oversized[index] = Response(key, False, reason=flaw, code=refusals.INVALID)
            listed[index] = _PLACEHOLDER
        else:
            self._read(path, request)
            self._note_unknown(request, Request, path)

    def _note_unknown(self, value: Any, kind: Any, path: Path) -> None:
        found = islice(_unknown(value, kind), MOST_FLAWS)
        self._flaws += (((*path, *at), 'is not a known field') for at in found)

    def _read(self, path: Path, request: dict[str, Any]) -> None:
        """Give a specification in the form of the models that of the ledger."""
        kind, holder = request.get('type'), request
        if kind == 'set_schedule' and isinstance(request.get('schedule'), dict):
            path, holder = (*path, 'schedule'), request['schedule']
        elif kind not in (*_WITH_SPEC, 'save_job'):
            return
        spec, path = holder.get('spec'), (*path, 'spec')
        is_open_patch = kind == 'patch' and 'fields' not in request
        if not isinstance(spec, dict) or (not is_open_patch and _has_ledger_form(spec)):
            return
        model = models.AmendmentModel if kind == 'patch' else models.model_of_work(spec)
        try:
            work = model.model_validate(spec, context=models.REMOTE)
        except pydantic.ValidationError as error:
            self._flaws += (((*path, *at), detail) for at, detail in models.flaws_of(error))
            holder['spec'] = {}
            return
        if kind not in _WITH_SPEC and (work.deadline or work.earliest_start):
            self._flaws.append((path, models.NO_MOMENTS))
        _fill(holder, work, 0.0)
        if kind in ('submit', 'check', 'patch'):
            request['times'] = as_stated(work.times)
        if is_open_patch:
            request['fields'] = sorted(work.spec_fields(0.0))
        if kind in _WITH_SPEC:
            self._works.append((path, holder, work))


def _fill(holder: dict[str, Any], work: Any, now: float) -> None:
    if isinstance(work, models.AmendmentModel):
        spec = msgspec.structs.replace(NO_FIELDS, **work.spec_fields(now))
    else:
        spec = work.to_spec(now)
    holder['spec'] = msgspec.to_builtins(spec)


def _has_ledger_form(spec: dict[str, Any]) -> bool:
    """One that fits neither form is judged by the form that it seems to have."""
    if spec.keys() & _LEDGER_ONLY or isinstance(spec.get('parameters'), str):
        return True
    try:
        msgspec.convert(spec, TaskSpec)
    except msgspec.ValidationError:
        return False
    return next(_unknown(spec, TaskSpec), None) is None


def _unknown(value: Any, kind: type) -> Iterator[Path]:
    return _unknown_in(value, _type_info(kind), ())


def _unknown_in(value: Any, kind: inspect.Type, path: Path) -> Iterator[Path]:
    match kind, value:
        case inspect.UnionType(), dict():
            for member in kind.types:
                if isinstance(member, inspect.StructType) and (
                    member.tag_field is None or value.get(member.tag_field) == member.tag
                ):
                    yield from _unknown_in(value, member, path)
        case inspect.StructType(), dict():
            fields = {field.encode_name: field.type for field in kind.fields}
            for name, one in value.items():
                if name in fields:
                    yield from _unknown_in(one, fields[name], (*path, name))
                elif name != kind.tag_field:
                    yield (*path, name)
        case inspect.VarTupleType(), list():
            for index, one in enumerate(value):
                yield from _unknown_in(one, kind.item_type, (*path, index))
