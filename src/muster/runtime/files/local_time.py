# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives the areas that have `cron` and no `time_zone` the zone of this computer.

The zone is written into the text of a world file before a team stores it, so all robots read the
same one. In a stored text, no zone means UTC.
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

import yaml

from muster.core.types import ConfigurationError
from muster.runtime.files.text_file import decode, read_bytes
from muster.runtime.files.yaml_document import parse_yaml

Parser = getattr(yaml, 'CBaseLoader', yaml.BaseLoader)
UTC = 'UTC'
MONTH_S = 30 * 86400
REMEDY = 'give each area with cron a time_zone, such as Europe/Berlin'


def local_zone() -> str:
    """The IANA name of this computer's time zone; ConfigurationError if it has none."""
    moments = [time.time() + month * MONTH_S for month in range(12)]
    local = [time.localtime(at) for at in moments]
    if not any(date.tm_gmtoff for date in local):
        return UTC
    for name in _stated_zones():
        with suppress(ZoneInfoNotFoundError, ValueError, OSError):
            # In a container, the name may be the image's while the rules are the host's.
            dates = (datetime.fromtimestamp(at, ZoneInfo(name)) for at in moments)
            if [date.timetuple()[:5] for date in dates] == [date[:5] for date in local]:
                return name
    raise ConfigurationError(f"areas: this computer's time zone has no IANA name; {REMEDY}")


def _stated_zones() -> Iterator[str]:
    stated = os.environ.get('TZ', '').removeprefix(':')
    yield stated
    yield os.path.realpath(stated or '/etc/localtime').rpartition('zoneinfo/')[2]
    with suppress(OSError, ValueError):
        yield Path('/etc/timezone').read_text(encoding='ascii').strip()


def site_file(path: Path) -> tuple[str, bytes]:
    """The name and content of a world file, as robots store it."""
    return path.name, with_local_zone(decode(read_bytes(path), path.name)).encode()


def with_local_zone(text: str) -> str:
    """The text of a world file, in which each schedule states its zone unless that is UTC."""
    if not (lacking := _without_zone(text)) or (zone := local_zone()) == UTC:
        return text
    insertions = {}
    text = text.removeprefix('\ufeff')
    root: Any = yaml.compose(text, Parser)
    for name, section in root.value:
        for area_name, area in section.value if name.value == 'areas' else ():
            if area_name.value in lacking and 'time_zone' not in (x.value for x, _ in area.value):
                first = area.value[0][0].start_mark
                line_end = '\r\n' if '\r\n' in text else '\n'
                gap = ', ' if area.flow_style else line_end + ' ' * first.column
                insertions[first.index] = f'time_zone: {zone}{gap}'
    for index in sorted(insertions, reverse=True):
        text = text[:index] + insertions[index] + text[index:]
    if _without_zone(text):
        raise ConfigurationError(f'areas: {REMEDY}')
    return text


def _without_zone(text: str) -> set[str]:
    """The areas that have a schedule and no zone. Mistakes are left to the file's reader."""
    try:
        areas = parse_yaml(text).value['areas'] if 'cron' in text else {}
        return {name for name, x in areas.items() if x.get('cron') and not x.get('time_zone')}
    except (ConfigurationError, AttributeError, KeyError, TypeError):
        return set()
