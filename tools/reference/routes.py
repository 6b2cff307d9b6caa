# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The routes of the HTTP API, from its OpenAPI document."""

from __future__ import annotations

from muster.api.openapi import document
from reference.tables import reference_table


def describe_routes() -> str:
    rows = (
        (
            f'`{method.upper()} {path}`',
            f'{route["summary"]} {route.get("description", "")}',
            ', '.join(f'`{x["name"]}`' for x in route.get('parameters', ()) if x['in'] == 'query'),
        )
        for path, methods in sorted(document()['paths'].items())
        for method, route in methods.items()
    )
    return reference_table(('route', 'purpose', 'query'), rows)
