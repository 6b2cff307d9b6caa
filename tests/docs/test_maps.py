# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The map of the source shows what is there."""

from __future__ import annotations

import re

from .pages import DOCS, ROOT, table


def mapped() -> list[str]:
    rows = table(ROOT / 'CONTRIBUTING.md', 'Source map')
    return [name for row in rows for name in re.findall(r'`([^`]+)`', row['path'])]


def test_places_that_are_named_exist() -> None:
    assert not [name for name in mapped() if not (ROOT / name).exists()]


def test_every_package_is_on_the_map() -> None:
    packages = {path.parent.name for path in (ROOT / 'src/muster').glob('*/__init__.py')}
    assert packages
    assert not [name for name in packages if f'src/muster/{name}' not in mapped()]


def quoted(heading: str, column: str) -> set[str]:
    rows = table(DOCS / 'design/architecture.md', heading)
    return {name for row in rows for name in re.findall(r'`([^`]+)`', row[column])}


def test_the_architecture_names_every_package_and_only_files_that_exist() -> None:
    source = ROOT / 'src/muster'
    packages = {path.parent.name for path in source.glob('*/__init__.py')}
    assert quoted('The packages', 'packages') == packages
    files = quoted('One order, from start to end', 'where')
    assert files and not [name for name in files if not (source / name).exists()]
