# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the JSON files that other tools write, of which muster needs only some keys."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TypeVar

from pydantic import BaseModel, ConfigDict, ValidationError

from muster.core.types import ConfigurationError


class Foreign(BaseModel):
    """Ignores unknown keys."""

    model_config = ConfigDict(allow_inf_nan=False, protected_namespaces=())


Content = TypeVar('Content', bound=Foreign)


def read_json(path: Path, kind: type[Content], remedy: str) -> Content:
    """Return the content of a file. Raises ConfigurationError, which ends with the remedy."""
    try:
        return kind.model_validate(json.loads(path.read_bytes()))
    except OSError as error:
        problem = f'cannot be read: {error.strerror}'
    except ValidationError as error:
        problem = f'has a mistake: {first_mistake(error)}'
    except (ValueError, RecursionError) as error:
        problem = f'is not JSON ({error})'
    raise ConfigurationError(f'{path} {problem}; {remedy}')


def first_mistake(error: ValidationError) -> str:
    """Name the first wrong key, and what is wrong with it."""
    first = error.errors()[0]
    what = 'it must be an object' if first['type'] == 'model_type' else first['msg'].lower()
    return f'{".".join(map(str, first["loc"])) or "at the top"}: {what}'
