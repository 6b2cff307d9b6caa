# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The thread of a robot's process that sees to its models, apart from the coordinator's.

It has no ROS node until the robot runs a ladder, or its team learns, has rolled one out, or has
files of sites or results.
"""

from __future__ import annotations

import contextlib
import math
import threading
from collections import deque
from collections.abc import Callable
from typing import Protocol

import msgspec
from rclpy.executors import Executor
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.coordinator.base.effects import Warn
from muster.core.model_versions import Phase, Rollouts
from muster.core.services.learning.types.events import ModelTrained
from muster.core.services.learning.types.own_models import OwnModel, Training
from muster.core.services.learning.types.records import Memory
from muster.core.services.rollout.types.orders import LadderStatus, ModelOrder
from muster.core.transfer.messages import Message, Outgoing, Query
from muster.core.types import StorageError
from muster.extensions.learning.rules.status import Learning
from muster.extensions.rollout.ros.file_link import FileLink
from muster.extensions.rollout.ros.team_files import TeamFiles
from muster.extensions.rollout.rules.status import RobotModels, summaries_of
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.supplier import ModelSupplier
from muster.models.rollout.trainer import Trainer
from muster.models.rollout.weight_exchange import WeightExchange
from muster.ros.base import names, qos
from muster.ros.base.nodes import BaseNode
from muster.ros.base.spinning import executor_for
from muster.ros.base.steady import steady_now
from muster.ros.faults.simulated_radio import SimulatedRadio

PERIOD_S = 0.2
PUBLISH_S, LEARNING_PUBLISH_S = 1.0, 4.0
"""[s] between statuses without news: with ladders, and without."""


class Coordination(Protocol):
    """What the service needs of the robot's coordinator, from another thread."""

    model_state: tuple[Rollouts, tuple[ModelOrder, ...], float]
    """Its ledger's roll-outs, its orders, and the steady time until which it has a lease."""
    learning: Learning | None
    memory: Memory | None
    training: tuple[list[Training], dict[str, OwnModel]]
    trained: deque[ModelTrained]

    def models_sensed(self, statuses: tuple[LadderStatus, ...]) -> None: ...


class ModelService:
    """Parameters
    ----------
    beside : a node of the robot, whose namespace and simulated radio it shares.
    warn : raises and clears the alert that the robot cannot run its team's version.
    files : the robot's sites and results, which share the thread, the topics and the budgets.
    """

    def __init__(
        self,
        beside: Node,
        team: str,
        robot: str,
        folder: ModelFolder,
        coordination: Coordination,
        warn: Callable[[Warn], None],
        files: TeamFiles | None = None,
    ) -> None:
        self._beside = beside
        self._team = team
        self._robot = robot
        self._coordination = coordination
        self._warn = warn
        self._supplier = ModelSupplier(folder)
        learning = ModelFolder(folder.path.parents[1], robot, 'learning')
        self._weights = WeightExchange(learning, self._supplier.budgets)
        self._files = files
        if files is not None:
            files.open(self._supplier.budgets)
        self._exchanges = (self._weights, *(files.shelves if files is not None else ()))
        self._trainer = Trainer(robot, self._weights)
        self._stored: Memory | None = None
        self._is_unwritable = False
        try:
            self._stored = coordination.memory = learning.read_records()
        except StorageError as error:
            beside.get_logger().warning(str(error))
        self._executor: Executor | None = None
        self._link: FileLink | None = None
        self._told: object = None
        self._publish_at = -math.inf
        self._alert = ''

    def run(self, stopping: threading.Event) -> None:
        """Until the event is set."""
        with contextlib.ExitStack() as self._cleanup:
            self._cleanup.callback(self._trainer.close)
            if self._files is not None:
                self._cleanup.callback(self._files.close)
            due = -math.inf
            while not stopping.is_set():
                now = steady_now()
                if now >= due:
                    due = now + PERIOD_S
                    self._follow(now)
                    self._train(now)
                    self._store_records()
                    self._keep_files(now)
                if self._link is not None:
                    self._link.send(self._supplier.tick(now))
                    for part in self._exchanges:
                        self._link.send(part.tick(now))
                ticks = (one.next_tick(now) for one in self._exchanges)
                next_at = min(due, self._supplier.next_tick(now), *ticks)
                wait_s = max(next_at - steady_now(), 0.0)
                if self._executor is None:
                    stopping.wait(wait_s)
                else:
                    self._executor.spin_once(timeout_sec=wait_s)

    def _keep_files(self, now: float) -> None:
        if self._files is None:
            return
        self._files.follow(now)
        if self._link is None and self._files.is_in_use:
            if self._executor is None:
                self._open()
            self._open_link()

    def _train(self, now: float) -> None:
        due, models = self._coordination.training
        if self._link is None and (due or models) and self._executor is not None:
            self._open_link()
        if self._link is not None:
            is_current = now < self._coordination.model_state[2]
            for ended in self._trainer.follow(due, models, is_current, now):
                self._coordination.trained.append(ModelTrained(*ended))

    def _store_records(self) -> None:
        if (memory := self._coordination.memory) is not self._stored and memory is not None:
            self._stored = memory
            try:
                self._weights.folder.write_records(memory)
            except OSError as error:  # the next task writes them again
                if not self._is_unwritable:
                    self._beside.get_logger().warning(
                        f'{self._weights.folder.path} cannot be written ({error.strerror}), so a '
                        "restart would lose the robot's own correction: check the disk"
                    )
                self._is_unwritable = True
            else:
                self._is_unwritable = False

    def _follow(self, now: float) -> None:
        rollouts, orders, lease_until = self._coordination.model_state
        statuses = self._supplier.follow(orders, now < lease_until, now)
        learning = self._coordination.learning
        if not (statuses or rollouts.number or learning or self._executor):
            return
        if self._executor is None:
            self._open()
        if self._link is None and statuses and self._supplier.orders.by_ladder:
            self._open_link()
        self._coordination.models_sensed(statuses)
        ladders = [(one.version, one.rung, one.phase) for one in statuses]
        news = rollouts.number, ladders, learning and learning.number
        if news != self._told or now >= self._publish_at:
            period_s = PUBLISH_S if statuses or rollouts.number else LEARNING_PUBLISH_S
            self._told, self._publish_at = news, now + period_s
            told = RobotModels(
                self._robot, statuses, rollouts.number, summaries_of(rollouts), learning
            )
            qos.try_publish(self._status, String(data=msgspec.json.encode(told).decode()))
            self._raise_alert(rollouts, statuses)

    @property
    def _is_simulated(self) -> bool:
        return bool(self._beside.get_parameter('use_sim_time').value)

    def _open(self) -> None:
        self._node = BaseNode(
            names.MODELS_NODE,
            namespace=self._beside.get_namespace(),
            use_global_arguments=False,
            enable_rosout=False,
            start_parameter_services=False,
        )
        topic = names.of_team(self._node, names.TEAM_MODELS)
        self._status = self._node.create_publisher(String, topic, qos.STATE)
        self._executor = self._cleanup.enter_context(executor_for(self._node))

    def _open_link(self) -> None:
        carry = SimulatedRadio(self._node, self._robot, is_simulated=self._is_simulated).carry
        self._link = FileLink(self._node, self._team, self._robot, self._heard, carry)

    def _heard(self, sender: str, message: Message) -> list[Outgoing]:
        concerned = next((one for one in self._exchanges if one.concerns(message)), None)
        for one in self._exchanges if isinstance(message, Query) else ():
            if one is not concerned:
                one.count_query(steady_now())
        return (concerned or self._supplier).heard(sender, message, steady_now())

    def _raise_alert(self, rollouts: Rollouts, statuses: tuple[LadderStatus, ...]) -> None:
        """A failure during a roll-out ends it. One after it concerns this robot alone."""
        alert = '; '.join(
            f"it does not run the team's version of {one.ladder}: {one.reason}"
            for one in statuses
            if one.phase is Phase.FAILED
            and (rollout := rollouts.by_ladder.get(one.ladder)) is not None
            and rollout.stage.is_final
            and (one.run, one.step) == (rollout.run, rollout.step)
        )
        if alert != self._alert:
            self._alert = alert
            self._warn(Warn('model_outdated', bool(alert), alert or 'its models are up to date'))
