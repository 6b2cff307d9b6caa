# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster version`."""

from __future__ import annotations

import json
import platform
from importlib.metadata import PackageNotFoundError
from importlib.metadata import version as version_of

import click

from muster import __version__
from muster.cli.terminal.output import echo, json_option

PARTS = ('muster_msgs', 'ros-rclpy', 'pybullet', 'onnxruntime')


@click.command()
@json_option
def version(as_json: bool) -> None:
    """Show the versions of muster and its dependencies."""
    parts = {part: _installed(part) for part in PARTS}
    found = {'muster': __version__, **parts, 'python': platform.python_version()}
    if as_json:
        echo(json.dumps(found))
        return
    for part, number in found.items():
        echo(f'{part:12} {number or "not installed as a Python package"}')


def _installed(part: str) -> str | None:
    try:
        return version_of(part)
    except PackageNotFoundError:
        return None
