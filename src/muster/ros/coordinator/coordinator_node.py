# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The robot's coordinator on ROS 2: the lifecycle and the clockwork around a `Driver`.

All decisions are made by `muster.core.coordinator`, which the driver steps.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path

from rclpy.lifecycle import LifecycleState, TransitionCallbackReturn

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.roster import Roster
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.host import Host
from muster.core.ledger.history import Archive
from muster.core.model_versions import Rollouts
from muster.core.services.interface import find
from muster.core.services.learning.types.events import ModelTrained, RecordsRead
from muster.core.services.learning.types.own_models import OwnModel, Training
from muster.core.services.learning.types.records import Memory
from muster.core.services.rollout.types.orders import LadderStatus, ModelOrder, ModelsSensed
from muster.core.services.vehicles.types.messages import VehicleState
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.types import Instant, RobotId, StorageError
from muster.execution.authority import Authority
from muster.extensions.learning.rules.hooks import LearningMember
from muster.extensions.learning.rules.status import Learning
from muster.extensions.rollout.rules.hooks import RolloutMember
from muster.extensions.vehicles.ros.vehicle_estop import VehicleEstop
from muster.extensions.vehicles.ros.vehicle_link import VehicleFiles, VehicleLink
from muster.ros.base import names
from muster.ros.base.estops import record_estop
from muster.ros.base.event_log import EventLog
from muster.ros.base.file_needs import FileNeeds
from muster.ros.base.fuse import Fuse
from muster.ros.base.parameters import declare, number
from muster.ros.base.polling import PollingNode
from muster.ros.base.robot_parameters import BY_NODE, SENSE_RATE, STATUS_RATE, TICK_RATE
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.ros.base.transitions import guarded_transition, wind_down
from muster.ros.coordinator.driver import Driver
from muster.runtime.access.key_file import KeyFile
from muster.runtime.access.signers import Verifier
from muster.runtime.backup.generation import read_generation
from muster.runtime.processes.addresses import LOOPBACK

PARAMETERS = BY_NODE[names.COORDINATOR_NODE]
RESTS_PER_ELECTION = 5.0
"""Least ticks of an idle robot in an election timeout. `KeepAlive` takes fewer for a stall."""
IDLE_SENSE_PERIODS = 1.6
"""Periods of `sense_rate_hz` after which an idle robot reads its body's state in its next tick. If
no tick comes within another 0.6 periods, it schedules one."""
CLOCK_PATIENCE_S = 5.0
"""[s] between complaints that simulated time has not been heard."""


class CoordinatorNode(PollingNode):
    """Lifecycle node `coordinator` of one robot.

    Parameters
    ----------
    groups : above the squads of the team.
    log_folder : of the robot's write-ahead log.
    authority : renewed at every tick, for the robot's skill server.
    sense : tells the present state of the body.
    contacts : robots of a team that this one is to join, if it belongs to none.
    key_file : of the team, if it has keys.
    verifier : of operators' signatures, if the team requires them.
    vehicles : what the files say about vehicles, if the team has any.
    addresses : of this computer, at which teammates reach it.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        groups: tuple[UpperGroup, ...],
        log_folder: Path,
        authority: Authority,
        sense: Callable[[], BodySensed],
        fuse: Fuse,
        contacts: Sequence[RobotId] = (),
        key_file: KeyFile | None = None,
        verifier: Verifier | None = None,
        vehicles: VehicleFiles | None = None,
        addresses: tuple[str, ...] = (LOOPBACK,),
    ) -> None:
        read_generation(log_folder.parent)  # refuses superseded data
        self.fuse = fuse
        self._contacts = contacts
        self._key_file = key_file
        self._verifier = verifier
        self._vehicles = vehicles
        self._addresses = addresses
        self.has_lease = False
        self.archive: Callable[[Archive], None] = lambda records: None
        """Queues records for the archive, once the node is configured. Any thread."""
        self.roster: frozenset[RobotId] = frozenset()
        """The known members that have a body, and the commanded vehicles; empty while it cannot
        tell. Any thread."""
        self.model_state: tuple[Rollouts, tuple[ModelOrder, ...], float] = (Rollouts(), (), 0.0)
        """The roll-outs, the robot's orders, and the steady end of its lease. Any thread."""
        self.learning: Learning | None = None
        """Stated against learned values. Any thread."""
        self.memory: Memory | None = None
        """The robot's records: at first those of its disk, then the coordinator's. Any thread."""
        self._reminded: object = None
        self.training: tuple[list[Training], dict[str, OwnModel]] = ([], {})
        """The steps of training that are due, and users' models in the ledger. Any thread."""
        self.trained: deque[ModelTrained] = deque()
        """Steps that have ended, for the next tick. Any thread."""
        self.files = FileNeeds(produced=authority.results.files, room=config.result_room)
        """What is to be fetched and read, and what has been. Any thread."""
        self.on_sensed: Callable[[], None] = lambda: None
        """Called on the node's thread, as often as the body is looked at."""
        self._ladders: tuple[LadderStatus, ...] = ()
        super().__init__(names.COORDINATOR_NODE, namespace=f'/{config.me}')
        declare(self, *PARAMETERS)
        self.event_log = EventLog(self, config.me)
        self.refusal = ''
        """Why the log could not be used."""
        self._config = config
        self._groups = groups
        self._log_folder = log_folder
        self._authority = authority
        self._sense = sense
        self._sense_due = self._idle_sense_due = 0.0
        self._clock_missed_at = 0.0
        self._tick_late_at = math.inf
        self._rests_until = -math.inf
        """The time of the next tick, while ticks are rarer because the robot is idle."""

    @guarded_transition
    def on_configure(self, state: LifecycleState) -> TransitionCallbackReturn:
        try:
            self._open()
        except StorageError as error:
            self.refusal = str(error)
            return TransitionCallbackReturn.FAILURE
        return TransitionCallbackReturn.SUCCESS

    @guarded_transition
    def on_activate(self, state: LifecycleState) -> TransitionCallbackReturn:
        self._period_s = 1.0 / number(self, TICK_RATE)
        self._timer = steady_timer(self, self._period_s, self.fuse.guard(self._tick))
        self._clock_missed_at = steady_now()
        self._tick_late_at = self._clock_missed_at + 2.0 * self._period_s
        self._driver.is_listening = True
        return super().on_activate(state)

    @guarded_transition
    def on_deactivate(self, state: LifecycleState) -> TransitionCallbackReturn:
        self._driver.is_listening = False
        self._tick_late_at, self._rests_until = math.inf, -math.inf
        self.destroy_timer(self._timer)
        return super().on_deactivate(state)

    @guarded_transition
    def on_cleanup(self, state: LifecycleState) -> TransitionCallbackReturn:
        self._driver.destroy()
        return TransitionCallbackReturn.SUCCESS

    @guarded_transition
    def on_shutdown(self, state: LifecycleState) -> TransitionCallbackReturn:
        return wind_down(self, state)

    def _open(self) -> None:
        self._is_started = False
        self._driver = Driver(
            self,
            self._config,
            self._groups,
            self._log_folder,
            self.event_log,
            self.fuse,
            1.0 / number(self, STATUS_RATE),
            self._authority,
            self._contacts,
            self._key_file,
            verifier=self._verifier,
            addresses=self._addresses,
        )
        self.archive = self._driver.archive
        if self._vehicles is not None:
            self._driver.attach(self._link_vehicles(self._vehicles, self._driver))

    def _link_vehicles(self, files: VehicleFiles, driver: Driver) -> VehicleLink:
        def record_of(vehicle: RobotId) -> VehicleRecord | None:
            top = driver.machine.top_replica() if driver.machine else None
            return top.ledger.vehicles.get(vehicle) if top is not None else None

        def is_recorded(vehicle: RobotId) -> bool:
            return (record := record_of(vehicle)) is not None and record.is_stopped

        def has_strayed(vehicle: RobotId) -> bool:
            return (record := record_of(vehicle)) is not None and bool(record.stop_reason)

        def make_estop(states: Mapping[RobotId, VehicleState]) -> VehicleEstop:
            return VehicleEstop(
                self,
                self.fuse,
                self._config.vehicles,
                states,
                driver.step,
                driver.is_leader,
                is_recorded,
                lambda: self.roster,
                self._verifier,
                partial(record_estop, self.event_log, driver.archive),
                self._config.stops,
                has_strayed,
            )

        return VehicleLink(files, self._config.me, driver.step, self.event_log.warn, make_estop)

    def models_sensed(self, statuses: tuple[LadderStatus, ...]) -> None:
        """How the robot's ladders fare. Any thread."""
        self._ladders = statuses

    def keep_time(self) -> None:
        """Call it between callbacks. The timer waits for its turn behind everything that has been
        heard: whoever sends more than the robot can read would stop its time."""
        if steady_now() > self._tick_late_at:
            self._tick()
        elif self._rests_until > -math.inf and self._driver.needed_at() < self._rests_until:
            self._pace()

    def _pace(self) -> None:
        """Tick at the usual rate, unless the robot is idle and needs no tick for longer."""
        now = steady_now()
        longest_s = self._config.raft.election_min_s / RESTS_PER_ELECTION
        sense_by = 2 * self._idle_sense_due - self._sense_due
        due = min(self._driver.needed_at(), sense_by, now + longest_s)
        rests = due > now + self._period_s
        period_s = due - now if rests else self._period_s
        if rests or self._rests_until > -math.inf:
            self._timer.timer_period_ns = round(1e9 * period_s)
            self._timer.reset()
        self._rests_until = due if rests else -math.inf
        # Counted from the end too: after long ticks, only one message would be read between two.
        self._tick_late_at = now + period_s + self._period_s

    def _tick(self) -> None:
        if self._driver.refusal:
            self.refusal = self._driver.refusal
            raise StorageError(self.refusal)
        now = self._driver.now()
        self._tick_late_at = now.steady + 2.0 * self._period_s
        machine = self._driver.machine or self._start(now)
        if machine is None:
            return
        is_resting = self._rests_until > -math.inf
        is_sensing = now.steady >= (self._idle_sense_due if is_resting else self._sense_due)
        if is_sensing:
            self._sense_due = now.steady + 1.0 / number(self, SENSE_RATE)
            self._idle_sense_due = now.steady + IDLE_SENSE_PERIODS / number(self, SENSE_RATE)
            if machine.coordinator.ledger.rollouts.number:
                self._driver.step(ModelsSensed(self._ladders))
            if machine.coordinator is not self._reminded:  # a change of squad makes a new one
                self._reminded = machine.coordinator
                if self.memory is not None:
                    self._driver.step(RecordsRead(self.memory))
            while self.trained:
                self._driver.step(self.trained.popleft())
            self._exchange_files(machine, now)
            self._driver.step(self._sense())
            now = self._driver.now()  # the machine has seen a later time than the one above
            self._update_roster(machine, now)
        self._driver.tick(machine, now)
        self._pace()
        lease_s = machine.coordinator.lease_remaining_s(now.steady)
        self.has_lease = lease_s > 0.0
        self._authority.renew(now.steady, machine.coordinator.body_lease_s(now.steady))
        if is_sensing:
            self.on_sensed()
            own = machine.coordinator
            if (rollout := find(own.services, RolloutMember)) is not None:
                self.model_state = own.ledger.rollouts, rollout.orders, now.steady + lease_s
            if (learning := find(own.services, LearningMember)) is not None:
                self.learning, self.memory = (
                    learning.own.status,
                    learning.own.memory or self.memory,
                )
            if trains := self._config.trains:
                models = {k: one for k, one in own.ledger.learned.own.items() if k in trains}
                self.training = machine.work_due(), models
        is_idle = not (self.has_lease or machine.coordinator.is_at_work)
        may_return = is_idle and self._driver.has_room_again(now.steady)
        if may_return or (self._contacts and machine.coordinator.is_outdated):
            self._driver.destroy()
            self._driver.end_alerts()
            self._open()
            self._driver.is_listening = True

    def _update_roster(self, machine: Host, now: Instant) -> None:
        """Call this before a status is published: whoever has seen the robot may stop the team."""
        own = machine.coordinator
        # Only a chain of leaders, which a lease proves, links a squad to the other squads.
        is_linked = not self._groups or own.lease_remaining_s(now.steady) > 0
        members = machine.peers | {self._config.me} if is_linked else frozenset()
        known = Roster(own.config, own.ledger)
        bodies = members - {one for one in known if known[one].is_witness}
        if self._groups:  # the other squads' witnesses, and robots that have left them
            witnesses = self._groups[-1].robots - self._config.starts.keys()
            bodies -= {*witnesses, *own.ledger.duty.left} - known.keys()
        vehicles = {name for name, one in own.config.vehicles.items() if one.is_commanded}
        self.roster = bodies | vehicles if members else frozenset()

    def _exchange_files(self, machine: Host, now: Instant) -> None:
        files, history = self.files, machine.coordinator.ledger.duty.sites
        while files.prepared:
            self._driver.step(files.prepared.popleft())
        files.sites = machine.needed_sites(now.steady)
        files.results = machine.needed_results()
        files.keepers = machine.result_keepers()
        files.versions = tuple(one.file for one in history.versions) if history else ()

    def _start(self, now: Instant) -> Host | None:
        """The machines, once there is a time to start at (simulated time must be heard first) and
        a team that the robot belongs to."""
        if now.node == 0.0:
            if now.steady - self._clock_missed_at > CLOCK_PATIENCE_S:
                self._clock_missed_at = now.steady
                hint = (
                    'its publisher is discovered; unless the simulator is paused, restart this '
                    'robot, since DDS may be writing to the shared memory of a killed process'
                    if self.count_publishers('/clock')
                    else 'is the simulator running?'
                )
                self.get_logger().warning(f'waiting for /clock: {hint}')
            return None
        if self._is_started:
            self._driver.apply(now)
            return None
        self._is_started = True
        try:
            return self._driver.start(now)
        except StorageError as error:
            self.refusal = f'{self._log_folder}: {error}'
            raise
