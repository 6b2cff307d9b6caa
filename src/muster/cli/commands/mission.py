# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster mission`: ask one robot for several steps."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.task_options import given_fields, task_options
from muster.cli.client.submission import refusals_located, submission_options, submit_task
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.core.types import TaskSpec


@click.command()
@click.argument('file', type=UserPath(dir_okay=False, path_type=Path))
@task_options
@submission_options
def mission(file: Path, **options: Any) -> None:
    """Submit a mission: several steps that one robot does in order.

    FILE is YAML or JSON with `steps`, and optionally `on_cancel` and `on_failure`. Options
    override the file's values, except that labels are added to the file's.

    \b
    Examples:
      muster mission deliver.yaml --label order=4711 --wait
      muster mission patrol.yaml --robot g1_2
    """
    from muster.cli.client.submission import with_options
    from muster.client.models import MissionModel
    from muster.runtime.files.yaml_file import read_yaml

    model = read_yaml(file, MissionModel)

    def spec(now: float) -> TaskSpec:
        return with_options(model.to_spec(now), given_fields(options, now), 'muster mission')

    with refusals_located(file):
        submit_task(spec, options, model.times)
