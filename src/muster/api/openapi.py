# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Generates the OpenAPI 3.1 document from the routes and the types that they validate with."""

from __future__ import annotations

import functools
import json
import re
from typing import Any

import msgspec
import pydantic
from pydantic.json_schema import models_json_schema

from muster import __version__
from muster.api import inputs
from muster.api.problems import MEDIA_TYPE, PROBLEMS
from muster.api.routes import KEY_HEADER, KEY_PATTERN, MATCH_HEADER, ROUTES, Route
from muster.client import wire
from muster.client.models import PeriodModel
from muster.client.sites import SiteChange, SiteFile
from muster.core.coordinator.base.views import Role
from muster.core.ledger.history import Event
from muster.core.model_versions import Phase, Stage
from muster.core.types import Pause, TaskState
from muster.core.waits import WaitKind

Schema = dict[str, Any]
_SCHEMAS = '#/components/schemas/'
_LEDGER = 'Ledger'
"""Precedes the names of the types in a batch, whose JSON differs from that of answers."""
_TITLES = {'Response': 'RequestAnswer'}
"""Generators name classes by titles, and openapi-python-client has a `Response` of its own."""
_SHARED_NAMES = {f'{Role.__module__}.Role': 'Role', 'muster.core.types.Role': 'TaskRole'}
"""msgspec qualifies types that share a name, which would rename classes of generated clients."""
_OTHER_FORMS = {
    **dict.fromkeys(('Submit', 'Check', 'Amend', 'Schedule'), ('TaskModel', 'MissionModel')),
    'Patch': ('AmendmentModel',),
}
"""Of the `spec` of these types in a batch."""
_ALWAYS = (400, 401, 429, 500, 503)


@functools.cache
def document() -> Schema:
    """The whole document."""
    paths: dict[str, Schema] = {}
    for route in ROUTES:
        paths.setdefault(route.path, {})[route.method.lower()] = _operation(route)
    paths['/events'] = {'get': _stream()}
    paths['/health'] = {'get': _health()}
    return {
        'openapi': '3.1.0',
        'info': {
            'title': 'muster',
            'version': __version__,
            'description': 'Gives a team of robots work. Every robot serves the same API.',
            'license': {'name': 'Apache-2.0', 'identifier': 'Apache-2.0'},
        },
        'servers': [{'url': wire.PREFIX}],
        'security': [{'token': []}],
        'paths': paths,
        'components': {
            'securitySchemes': {'token': {'type': 'http', 'scheme': 'bearer'}},
            'schemas': _schemas(),
        },
    }


def _operation(route: Route) -> Schema:
    names = re.findall(r'{(\w+)}', route.path)
    text = {'type': 'string', 'minLength': 1}
    parameters = [{'name': one, 'in': 'path', 'required': True, 'schema': text} for one in names]
    statuses = {*_ALWAYS, 404} if names else {*_ALWAYS}
    if route.method == 'GET':
        statuses |= {410, 424} if route.query is inputs.EventsQuery else {424}
    else:
        statuses |= {403, 409, 504}
    if route.is_idempotent:
        statuses |= {404, 422, 424}
        described = 'Requests of one operator with one key take effect once, on any robot.'
        parameters.append(
            _header(KEY_HEADER, described, {'type': 'string', 'pattern': KEY_PATTERN})
        )
    if route.result in (SiteChange, SiteFile):
        statuses |= {404}
    if route.takes_revision:
        statuses |= {412}
        described = 'The `revision` that was read: the change is refused if it has another.'
        parameters.append(_header(MATCH_HEADER, described, {'type': 'string'}))
    operation: Schema = {
        'operationId': route.handler.__name__,
        'summary': route.handler.__doc__,
        'description': f'Role: {route.right.value}.',
        'parameters': parameters + _query(route.query),
    }
    if route.body is not None:
        statuses |= {408, 413, 415}
        prefix = _LEDGER if route.body is inputs.Batch else ''
        operation['requestBody'] = {
            'required': route.body.__name__ not in ('EstopModel', 'ConfirmModel'),
            'content': _content('application/json', prefix + route.body.__name__),
        }
    done: Schema = {
        'description': 'Done',
        'content': _content('application/json', route.result.__name__),
    }
    if route.result is bytes:
        done['content'] = {wire.FILE_TYPE: {'schema': {'type': 'string', 'format': 'binary'}}}
    if route.result is wire.TaskRecord:
        etag = {'description': "The task's `revision`, in quotes.", 'schema': {'type': 'string'}}
        done['headers'] = {'ETag': etag}
    return operation | {'responses': {str(route.status): done, **_problems(statuses)}}


def _stream() -> Schema:
    resume = _header('Last-Event-ID', 'Takes the place of `cursor`.', {'type': 'string'})
    stream = {
        'description': "Each message has an event's id, and an Event as its JSON data.",
        'content': {'text/event-stream': {'schema': {'type': 'string'}}},
    }
    return {
        'operationId': 'stream_events',
        'summary': "Follow the ledger's events. A stream resumes on any robot.",
        'description': 'Role: observer.',
        'parameters': [resume, *_query(inputs.StreamQuery)],
        'responses': {'200': stream, **_problems({*_ALWAYS, 410, 424})},
    }


def _health() -> Schema:
    ready = {'description': 'Ready', 'content': _content('application/json', 'Health')}
    return {
        'operationId': 'get_health',
        'summary': 'Ask whether this server hears a leader. It needs no token.',
        'security': [],
        'responses': {'200': ready, **_problems({503})},
    }


def _header(name: str, description: str, schema: Schema) -> Schema:
    return {'name': name, 'in': 'header', 'description': description, 'schema': schema}


def _query(model: type[inputs.Query]) -> list[Schema]:
    parameters = []
    for name, schema in model.model_json_schema()['properties'].items():
        described = {'description': schema.pop('description')} if 'description' in schema else {}
        given = schema['anyOf'][0] if 'anyOf' in schema else schema  # a query has no null
        given = {'type': 'string'} if name in PeriodModel.model_fields else given
        parameters.append({'name': name, 'in': 'query', 'schema': given, **described})
    return parameters


def _content(media_type: str, name: str) -> Schema:
    return {media_type: {'schema': {'$ref': _SCHEMAS + name}}}


def _problems(statuses: set[int]) -> Schema:
    return {
        str(status): {'description': title, 'content': _content(MEDIA_TYPE, 'Problem')}
        for status, title in PROBLEMS.values()
        if status in statuses
    }


def _schemas() -> Schema:
    bodies = dict.fromkeys(route.body for route in ROUTES)
    _, taken = models_json_schema(
        [(one, 'validation') for one in bodies if one and issubclass(one, pydantic.BaseModel)],
        ref_template=_SCHEMAS + '{model}',
    )
    _, batch = msgspec.json.schema_components(
        [inputs.Batch], ref_template=f'{_SCHEMAS}{_LEDGER}{{name}}'
    )
    answers = dict.fromkeys(route.result for route in ROUTES if route.result is not bytes)
    results = [*answers, wire.Problem, wire.Health, Event]
    _, given = msgspec.json.schema_components(results, ref_template=_SCHEMAS + '{name}')
    text = json.dumps(given)
    for qualified, name in _SHARED_NAMES.items():
        text = text.replace(qualified, name)
    given = _as_answered(json.loads(text))
    for name, schema in given.items():
        if 'properties' in schema and name != wire.Problem.__name__:
            schema['required'] = list(schema['properties'])
    for kind in (TaskState, Pause, Role, Stage, Phase, WaitKind):
        given[kind.__name__] = {'type': 'string', 'enum': list(kind.__members__)}
    models = taken['$defs']
    fields = models['MissionModel']['properties'] | models['TaskModel']['properties']
    work = {
        'description': 'A task or mission as it was asked for; most defaults are left out.',
        'type': 'object',
        'required': ['kind'],
        'properties': {name: _as_stored(name, one) for name, one in fields.items()},
    }
    for name, forms in _OTHER_FORMS.items():
        spec = batch[name]['properties']['spec']
        others = [{'$ref': _SCHEMAS + form} for form in forms]
        batch[name]['properties']['spec'] = {'anyOf': [spec, *others]}
    batch['Patch']['required'].remove('fields')
    found = {**models, **given, 'Work': work} | {_LEDGER + key: one for key, one in batch.items()}
    return {
        key: _for_generators(one) | {'title': _TITLES.get(key, key)} for key, one in found.items()
    }


def _for_generators(schema: Schema) -> Schema:
    """A schema from which generators make the right client with their default options.

    A `default` becomes a sentence: openapi-python-client would send it with every change, and
    openapi-typescript would require the field. Nested titles go, as they would name classes.
    """
    plain = {key: one for key, one in schema.items() if key not in ('default', 'title')}
    if schema.get('default') not in (None, '', [], {}, ()):
        sentence = f'By default {json.dumps(schema["default"])}.'
        plain['description'] = f'{schema.get("description", "")} {sentence}'.lstrip()
    if plain.get('type') == 'object' and 'properties' not in plain:
        plain.setdefault('additionalProperties', True)
    if 'properties' in plain:
        plain['properties'] = {
            name: _for_generators(one) for name, one in plain['properties'].items()
        }
    for key in plain.keys() & ('items', 'additionalProperties'):
        plain[key] = _for_generators(plain[key]) if isinstance(plain[key], dict) else plain[key]
    for key in plain.keys() & ('anyOf', 'oneOf', 'prefixItems'):
        plain[key] = [_for_generators(one) for one in plain[key]]
    return plain


def _as_stored(name: str, field: Schema) -> Schema:
    """Times are answered as numbers. Work that was asked for over ROS, or in a batch, need not
    keep to the limits of the models."""
    if name.endswith('_s') or name in ('deadline', 'earliest_start'):
        return {'type': 'number', 'description': 'In seconds; a moment is team time.'}
    limits = ('minimum', 'maximum', 'minLength', 'maxLength', 'minItems', 'maxItems', 'pattern')
    return {key: value for key, value in field.items() if key not in limits}


def _as_answered(schema: Any) -> Any:
    """As `wire.encode` writes it: a number may be null, and an enumeration has no default."""
    if isinstance(schema, list):
        return [_as_answered(one) for one in schema]
    if not isinstance(schema, dict):
        return schema
    if schema.get('type') == 'number':
        return {'type': ['number', 'null']}
    if '$ref' in schema:
        return {'$ref': schema['$ref']}
    return {key: _as_answered(one) for key, one in schema.items()}
