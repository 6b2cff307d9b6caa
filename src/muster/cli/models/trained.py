# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fetches the weights that a team has trained, and makes a ladder of them for a roll-out."""

from __future__ import annotations

import os
import time
import uuid
from collections.abc import Sequence
from pathlib import Path

from muster.cli.terminal.output import echo
from muster.client import Client
from muster.client.exits import FailedError
from muster.client.ros.live_runs import team_environment
from muster.client.ros.ros_session import RosSession
from muster.core.model_versions import ModelFile
from muster.core.transfer.downloader import POLL_S
from muster.core.transfer.pacing import TokenBucket
from muster.core.types import ConfigurationError
from muster.extensions.rollout.ros.file_link import FileLink
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.supplier import FIRST_RATE
from muster.models.rollout.weight_exchange import WeightExchange


def with_trained(
    ladder_file: Path, name: str, rungs: Sequence[str], tensors: Sequence[str], scratch: Path
) -> Path:
    """A copy of the ladder file in `scratch`, with the team's newest version of a model."""
    try:
        from muster.models.building.trained_weights import rungs_to_train, trained_ladder
    except ModuleNotFoundError as error:
        raise ConfigurationError(f'{error.name} is missing: pip install onnx') from error
    rungs = rungs_to_train(ladder_file, rungs)
    with Client() as team:
        team_name, learning = team.status().team.team, team.models().learning
    trained = learning.trained if learning is not None else {}
    if name not in trained:
        raise ConfigurationError(
            f'--trained: the team has no version of {name!r}, only of: '
            f'{", ".join(trained) or "none"}; see `muster learning status`'
        )
    weights = _fetch(team_name, trained[name], scratch)
    copy, replaced = trained_ladder(weights, ladder_file, scratch, rungs, tensors)
    for rung, new in replaced.items():
        outcome = f'gets {name} as {", ".join(new)}' if new else 'keeps its weights'
        echo(f'rung {rung} {outcome}', err=True)
    return copy


def _fetch(team: str, file: ModelFile, scratch: Path) -> Path:
    budgets = TokenBucket(FIRST_RATE), TokenBucket(FIRST_RATE)
    exchange = WeightExchange(ModelFolder(scratch, 'fetched'), budgets)
    with RosSession('muster_weights', team_environment(os.environ)) as session:
        link = FileLink(
            session.node,
            team,
            f'operator_{uuid.uuid4().hex[:8]}',
            lambda sender, message: exchange.heard(sender, message, time.monotonic()),
        )
        while not exchange.path(file).exists():
            exchange.want([file], time.monotonic())
            if file in exchange.missing:
                raise FailedError(f'{exchange.missing[file][0]}; nothing was rolled out')
            link.send(exchange.tick(time.monotonic()))
            session.spin(POLL_S / 5)
    return exchange.path(file)
