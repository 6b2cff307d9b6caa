# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rewrites the everyday forms of a crontab as the five plain fields that every release reads."""

from __future__ import annotations

import re

MACROS = {
    '@hourly': '0 * * * *',
    '@daily': '0 0 * * *',
    '@midnight': '0 0 * * *',
    '@weekly': '0 0 * * 0',
    '@monthly': '0 0 1 * *',
    '@yearly': '0 0 1 1 *',
    '@annually': '0 0 1 1 *',
}
_DAYS = ('sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday')
_MONTHS = (
    *('january', 'february', 'march', 'april', 'may', 'june', 'july', 'august', 'september'),
    *('october', 'november', 'december'),
)
_FIELDS = (
    (range(60), ()),
    (range(24), ()),
    (range(1, 32), ()),
    (range(1, 13), _MONTHS),
    (range(7), _DAYS),
)
"""The values of each field, and their names."""
_RANGE = re.compile(r'([a-z]{3}|[0-9]{1,2})-([a-z]{3}|[0-9]{1,2})(?:/([1-9][0-9]?))?', re.I)


def plain_cron(expression: str) -> str:
    """The expression without macros, `?`, long names and ranges that wrap around, as `fri-mon`.

    An expression that needs no rewriting, or is wrong, is returned as it is.
    """
    if macro := MACROS.get(expression.strip().lower()):
        return macro
    given = re.sub(r', +', ',', expression).split()
    if len(given) != len(_FIELDS):
        return expression
    plain = [
        ','.join(_plain_term(term, values, names) for term in field.split(','))
        for field, (values, names) in zip(given, _FIELDS, strict=True)
    ]
    return expression if plain == expression.split() else ' '.join(plain)


def _plain_term(term: str, values: range, names: tuple[str, ...]) -> str:
    def shortened(word: re.Match[str]) -> str:
        return word[0][:3] if any(name.startswith(word[0].lower()) for name in names) else word[0]

    term = re.sub('[A-Za-z]{4,}', shortened, '*' if term == '?' else term)
    if (span := _RANGE.fullmatch(term)) is None:
        return term
    numbers = {name[:3]: value for name, value in zip(names, values, strict=False)}
    first, last = (
        int(end) if end.isdigit() else numbers.get(end.lower(), -1) for end in span.group(1, 2)
    )
    is_sunday = names is _DAYS and first == len(_DAYS)
    if first <= last or last not in values or not (first in values or is_sunday):
        return term
    wrapped = [*range(first, values.stop), *range(values.start, last + 1)]
    return ','.join(map(str, wrapped[:: int(span[3] or 1)]))
