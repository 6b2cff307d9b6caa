# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts a roll-out, and serves its files until the robots have them."""

from __future__ import annotations

import os
import tempfile
import time
import uuid
from collections.abc import Callable, Sequence
from pathlib import Path

import msgspec
from rich.filesize import decimal

from muster.cli.arguments.options import new_request_id
from muster.cli.client.order import ask
from muster.cli.models.trained import with_trained
from muster.cli.terminal.listing import progress_line
from muster.cli.terminal.output import echo, print_json
from muster.client import Client
from muster.client.errors import LeftAloneError
from muster.client.exits import FailedError
from muster.client.ros.live_runs import team_environment
from muster.client.ros.observer import TeamObserver
from muster.client.ros.ros_session import RosSession
from muster.core.model_versions import Gates, RolloutPlan, Stage
from muster.core.services.rollout.types.plans import plan_flaws
from muster.core.transfer.messages import Fetch, Message, Outgoing, Query
from muster.core.transfer.uploader import Uploader
from muster.core.types import ConfigurationError, StartRollout
from muster.extensions.rollout.ros.file_link import FileLink
from muster.extensions.rollout.rules.status import Models, RolloutSummary
from muster.models.rollout.package import Package, make_package
from muster.models.rollout.supplier import BYTES_PER_MBIT
from muster.models.serving.ladder_file import LadderFile
from muster.runtime.files.share import find_config

LOOK_S = 0.2
START_S = 20.0
"""[s] within which robots show a roll-out that was accepted."""


def roll_out(
    ladder: str,
    gates: Gates,
    canary: str,
    mbit_s: float,
    waits: bool,
    *,
    request_id: str,
    timeout: float,
    as_json: bool,
    trained: str = '',
    rungs: Sequence[str] = (),
    tensors: Sequence[str] = (),
    measure: Callable[[Path], LadderFile] | None = None,
) -> None:
    """What `muster model rollout` does; FailedError if the version is rolled back meanwhile."""
    with tempfile.TemporaryDirectory() as scratch:
        ladder_file = find_config(ladder, 'ladders')
        if trained:
            ladder_file = with_trained(ladder_file, trained, rungs, tensors, Path(scratch))
        package = make_package(
            ladder_file, Path(scratch), measure(ladder_file) if measure else None
        )
        plan = RolloutPlan(
            ladder=package.ladder,
            version=package.version,
            gates=gates,
            bandwidth_mbit_s=mbit_s,
            canary=canary,
        )
        if flaw := next(plan_flaws(plan), ''):
            raise ConfigurationError(flaw)
        team, first_run = _start(plan, request_id or new_request_id(), timeout)
        try:
            last = _serve(team, package, mbit_s, first_run, waits)
        except KeyboardInterrupt:
            raise LeftAloneError(
                'interrupted; the roll-out goes on. If no robot has its files yet, run the same '
                'command again'
            ) from None
    if as_json:
        print_json(msgspec.to_builtins(last))
    if last.stage is Stage.ROLLED_BACK:
        raise FailedError(progress_line(last))


def _start(plan: RolloutPlan, request_id: str, timeout: float) -> tuple[str, int]:
    """The team's name, and the least run that is this roll-out."""
    with Client() as team:
        name, known = team.status().team.team, team.models().rollout(plan.ladder)
        if known is not None and known.version == plan.version.id and not known.stage.is_final:
            return name, known.run
        ask(team, StartRollout(request_id, plan), timeout)
    return name, 0 if known is None else known.run + 1


def _serve(
    team: str, package: Package, mbit_s: float, first_run: int, waits: bool
) -> RolloutSummary:
    uploader = Uploader(package.available, package.read, mbit_s * BYTES_PER_MBIT)

    def heard(sender: str, message: Message) -> list[Outgoing]:
        if isinstance(message, Query | Fetch):
            return uploader.heard(sender, message, time.monotonic())
        return []

    say = _once(lambda line: echo(line, err=True))
    with RosSession('muster_rollout', team_environment(os.environ)) as session:
        FileLink(session.node, team, f'operator_{uuid.uuid4().hex[:8]}', heard)
        observer = TeamObserver(session.node, is_lean=True)
        observer.follow_tasks(False)
        observer.follow_models()
        while True:
            session.spin(LOOK_S)
            models = observer.models
            rollout = models.rollout(package.ladder)
            # A request id that was used before starts nothing, and has the old roll-out's answer.
            is_late = time.monotonic() > observer.opened_at + START_S
            if rollout is None or (rollout.run < first_run and not is_late):
                continue
            if rollout.stage is not Stage.ROLLED_BACK:
                say(progress_line(rollout) + _fetched(models, rollout))
            if rollout.stage.is_final or (rollout.stage is not Stage.TRANSFER and not waits):
                return rollout


def _fetched(models: Models, rollout: RolloutSummary) -> str:
    shares = [
        one.fetched if one.run == rollout.run else 0.0
        for ladders in models.robots.values()
        for one in ladders
        if one.ladder == rollout.ladder
    ]
    if rollout.stage is not Stage.TRANSFER or not shares:
        return ''
    tenths = int(10 * min(shares))
    return f', {10 * tenths} % of {decimal(rollout.size)} on every robot'


def _once(say: Callable[[str], None]) -> Callable[[str], None]:
    last = ''

    def say_if_new(line: str) -> None:
        nonlocal last
        if line != last:
            last = line
            say(line)

    return say_if_new
