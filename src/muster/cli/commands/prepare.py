# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster prepare`: complete an installation."""

from __future__ import annotations

import click

from muster.cli.terminal.output import echo, json_option, print_json


@click.command()
@json_option
def prepare(as_json: bool) -> None:
    """Complete an installation made with pip or colcon.

    Builds muster's messages if ROS 2 came from pip, fetches the simulated robots' models if
    PyBullet is installed, and compiles the allocation kernels. Finished steps are skipped.
    """
    from muster.runtime import preparation

    preparation.prepare()
    if as_json:
        print_json({'is_prepared': True})
    else:
        echo('muster is prepared', err=True)
