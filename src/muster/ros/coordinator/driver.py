# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What turns the machines of one robot into a robot that talks: its logs, its mail, its hands.

A driver lives from the configuration of the node to its cleanup. It converts what arrives into
events, steps the machine, and performs the effects in the order given. The log is synced on a
thread of its own, whose outcome comes back through the executor.

Events are received messages, completed writes, operator requests and reports from the body. A
*driver* performs the resulting effects in order: writes, body commands, events for operators, and
last the messages to peers. No peer can thus act on a committed entry before its event is
published.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, Protocol

import msgspec
from rclpy.lifecycle import LifecycleNode

from muster.core.alerts import Cause, Subject, cause_of
from muster.core.coordinator.base import effects
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import (
    EnvelopeReceived,
    Event,
    RequestReceived,
    StorageFailed,
)
from muster.core.coordinator.base.views import DiskView
from muster.core.coordinator.floor_service import OF_THE_FLOOR
from muster.core.coordinator.peers.applicant import Applicant
from muster.core.hierarchy.base.plan import UpperGroup, logs_of
from muster.core.hierarchy.host import Host
from muster.core.ledger.history import Archive
from muster.core.ledger.task_index import RESTORED, TaskIndex
from muster.core.remedies import Remedy
from muster.core.types import GroupId, Instant, RobotId, Severity
from muster.execution.authority import Authority
from muster.ros.base.diagnostics import disk_view
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.base.work_time import WorkTime
from muster.ros.coordinator.archive_service import ArchiveService
from muster.ros.coordinator.bulletin import Bulletin
from muster.ros.coordinator.explainer import Explainer
from muster.ros.coordinator.fire_alarm import FireAlarm
from muster.ros.coordinator.keep_alive import KeepAlive
from muster.ros.coordinator.key_watch import KeyWatch
from muster.ros.coordinator.mail import Mail
from muster.ros.coordinator.request_desk import RequestDesk
from muster.ros.coordinator.skill_client import SkillClient
from muster.ros.coordinator.surveyor import Surveyor
from muster.ros.faults.simulated_computer import SimulatedComputer
from muster.runtime.access.key_file import KeyFile
from muster.runtime.access.signers import Verifier
from muster.runtime.backup.generation import (
    read_generation,
    supersede,
    superseded_text,
    write_generation,
)
from muster.runtime.backup.ledger_copies import LedgerCopies
from muster.runtime.processes.addresses import LOOPBACK
from muster.runtime.searcher import Searcher
from muster.runtime.spare_memory import SpareMemory
from muster.runtime.storage import reserve
from muster.runtime.storage.afresh import open_afresh, place_of_log
from muster.runtime.storage.archive import FILE_NAME
from muster.runtime.storage.log_writer import LogWriter, Outcome
from muster.runtime.storage.wal import WriteAheadLog

PEERS_PERIOD_S = 1.0
"""Between looks at who belongs to the team."""
ROOM_PERIOD_S = 2.0
"""[s] between looks at a disk that was full."""
WARM_AFTER_S = (5.0, 12.0)
"""[s] range of the delay before a follower loads the search: robots on one computer take turns.
A leader needs it for its auctions, and loads it as soon as its team has gathered."""
OF_THE_DRIVER = frozenset({'archive_failed', 'keys_unreadable', 'too_many_requests'})
"""Alerts that the driver's own parts raise."""


class ServiceLink(Protocol):
    """A connection to the outside that an optional service needs."""

    hands: Mapping[type[effects.Effect], Callable[[Any], object]]
    """What performs the service's effects."""
    alerts: frozenset[str]
    """The codes that the connection raises itself."""

    def tick(self, now: float) -> None:
        """Hand over what has arrived, at a steady time."""

    def switch_site(self, effect: effects.SwitchSite) -> None: ...

    def destroy(self) -> None: ...


class Driver:
    """Drives one robot's machines on one thread, that of the node's executor.

    Parameters
    ----------
    node : lends its clock and its executor, and owns all publishers and subscriptions.
    config : of the whole team.
    groups : above its squads.
    log_folder : of the squad's log; a group above has its own beside it, in `groups`.
    status_period_s : of the robot's own status.
    clear_zone : tells the body in which zone it may walk.
    contacts : robots of a team that this one is to join, if it belongs to none.
    key_file : of the team, if it has keys.
    verifier : of operators' signatures, if the team requires them.
    addresses : of this computer, at which teammates reach it.

    Raises
    ------
    StorageError
        the log cannot be used.
    """

    def __init__(
        self,
        node: LifecycleNode,
        config: CoordinatorConfig,
        groups: tuple[UpperGroup, ...],
        log_folder: Path,
        event_log: EventLog,
        fuse: Fuse,
        status_period_s: float,
        authority: Authority,
        contacts: Sequence[RobotId] = (),
        key_file: KeyFile | None = None,
        verifier: Verifier | None = None,
        addresses: tuple[str, ...] = (LOOPBACK,),
    ) -> None:
        self.machine: Host | None = None
        """None until it belongs to a team."""
        self._applicant: Applicant | None = None
        self._life = 0
        self._peers: frozenset[RobotId] = frozenset()
        self._peers_due = self._room_due = -math.inf
        self.is_listening = False
        """Whether peers and operators are heard."""
        self.refusal = ''
        """Why the process must end: a restore has superseded its data."""
        self._folder = log_folder.parent
        self._spare_memory = SpareMemory()
        self._undecided = 0
        """How many restored tasks its alert has counted."""
        self._node = node
        self._work_time = WorkTime(node)
        self._wall_ahead_s: float | None = None
        """By which the wall clock was ahead of the steady one; None where time is simulated."""
        if not node.get_parameter('use_sim_time').value:
            self._wall_ahead_s = self._node_now() - steady_now()
        self._config = config
        authority.recovery, authority.suspends = config.recovery, True
        authority.asks_for_help = bool(config.help.when)
        self._event_log = event_log
        event_log.team_now = self._team_now
        self._raised: set[str] = set()
        """Codes of the alerts that the machines have raised."""
        self._coordinator: object = None
        self._fuse = fuse
        self._contacts = contacts
        self._groups = groups
        open_log = open_afresh if contacts else WriteAheadLog
        self._logs = {
            group: open_log(*place_of_log(log_folder, config.team, config.me, group))
            for group in logs_of(config.me, groups)
        }
        self._computer = SimulatedComputer(node, config.me, event_log, fuse)
        self._writers = {
            group: LogWriter(log, partial(self._on_log_outcome, group), self._computer.hold)
            for group, log in self._logs.items()
        }
        self._searcher = Searcher(self._step_later, random.uniform(*WARM_AFTER_S))
        self._keys = None
        if key_file is not None:
            self._keys = KeyWatch(node, key_file, fuse, event_log)
        doorkeeper = self._keys.doorkeeper if self._keys is not None else None
        self._mail = Mail(node, config, fuse, event_log, self._hear, doorkeeper, addresses)
        self._mail.on_other_release = self._on_other_release
        self._mail.generation = read_generation(self._folder)
        self._mail.on_later_generation = self._on_later_generation
        self._keep_alive = KeepAlive(config.raft, self._mail.send, fuse)
        self._skills = SkillClient(node, fuse, self.step, authority.results)
        self._bulletin = Bulletin(node, status_period_s, self._disk_views)
        self._surveyor = Surveyor(node)
        self._desk = RequestDesk(
            node,
            config.me,
            fuse,
            on_request=lambda request: self._hear(RequestReceived(request)),
            is_leader=self.is_leader,
            verifier=verifier,
            team_now=self._team_now,
            warn=event_log.warn,
            has_keys=key_file is not None,
        )
        self._fire_alarm = FireAlarm(
            node,
            fuse,
            on_request=lambda request: self._hear(RequestReceived(request)),
            is_evacuating=lambda: (
                self.machine is not None and self.machine.coordinator.ledger.duty.is_evacuating
            ),
            fleet=config.team,
        )
        archive_file = log_folder.parent / FILE_NAME
        copies = LedgerCopies(
            lambda: self.machine.top_replica() if self.machine else None,
            lambda: doorkeeper.keyring.keys if doorkeeper is not None else (),
        )
        self._archive = ArchiveService(node, archive_file, config.archive_s, event_log, copies)
        self._explainer = Explainer(node, config.me, fuse, lambda: self.machine, self._archive)
        self._hands: dict[type[effects.Effect], Callable[[Any], object]] = {
            effects.Persist: self._persist,
            effects.Send: self._mail.send,
            effects.StartTask: self._skills.start,
            effects.StopTask: self._skills.stop,
            effects.ClearZone: authority.clear,
            effects.GrantFloor: authority.grant_floor,
            effects.Reroute: authority.reroute,
            effects.RuleHands: authority.rule_hands,
            effects.SwitchSite: authority.switch_site,
            effects.Search: self._searcher.submit,
            effects.Allocate: self._searcher.submit,
            Archive: self._archive.submit,
            effects.Reply: self._desk.reply,
            effects.Report: event_log.tell,
            effects.Warn: self._warn,
            effects.Note: lambda note: node.get_logger().info(note.text),
        }
        self._links: list[ServiceLink] = []

    def attach(self, link: ServiceLink) -> None:
        """Serve a connection from now on, and close it with the driver."""
        self._links.append(link)
        self._hands.update(link.hands)

    def destroy(self) -> None:
        """Write what is queued and close everything."""
        self.machine = None
        self._keep_alive.stop()
        self._searcher.stop()
        for group, writer in self._writers.items():
            if not writer.stop():
                folder = self._logs[group].folder
                self._node.get_logger().error(f'the disk hangs: {folder} was not closed')
        self._computer.destroy()
        self._archive.destroy()
        self._surveyor.destroy()
        self._fire_alarm.destroy()
        for part in (self._desk, self._explainer, self._mail, self._skills, self._bulletin):
            part.destroy()
        if self._keys is not None:
            self._keys.destroy()
        for link in self._links:
            link.destroy()

    def _persist(self, effect: effects.Persist) -> None:
        self._writers[effect.group].submit(effect)
        if effect.is_checkpoint:
            self._archive.log_compacted()

    def archive(self, records: Archive) -> None:
        """Queue records for the archive. Any thread."""
        self._archive.submit(records)

    def now(self) -> Instant:
        """On the robot's own clocks. The wall clock is read once: somebody may set it later."""
        if self._wall_ahead_s is None:
            return self._work_time.simulated_instant()
        steady = steady_now()
        return Instant(steady, steady + self._wall_ahead_s)

    def _node_now(self) -> float:
        return self._node.get_clock().now().nanoseconds * 1e-9

    def _team_now(self) -> float:
        """Called on any thread."""
        now, machine = self.now(), self.machine
        return (machine.time.of(now) if machine is not None else now).node

    def start(self, now: Instant) -> Host | None:
        """Make the machines from what the logs hold; None while the robot waits to join a team.

        Raises
        ------
        StorageError
            a log is not one of this version of muster.
        """
        records = {group: log.read() for group, log in self._logs.items()}
        if self._contacts and not records['']:
            self._applicant = Applicant(self._config, self._contacts, random.Random(), now)
        else:
            self._begin(records, now)
        if self._mail.generation and not self._has_history():
            self._take_generation(0)  # empty logs must not pass for the restored ones
        return self.machine

    def apply(self, now: Instant) -> None:
        """Let time pass for a robot that waits to join."""
        if self._applicant is not None and now.steady >= self._applicant.next_tick():
            self._perform(self._applicant.tick(now))

    def _answered(self, applicant: Applicant, envelope: EnvelopeReceived) -> None:
        """Its log begins when it is admitted: whatever it says from then on, it must remember."""
        self._perform(applicant.step(envelope, self.now()))
        if applicant.beginning and self._applicant is applicant:
            self._applicant = None
            self._writers[''].submit(effects.Persist(0, applicant.beginning))
            self._begin({'': applicant.beginning}, self.now())

    def _begin(self, records: Mapping[GroupId, tuple[bytes, ...]], now: Instant) -> Host:
        self.machine = Host(self._config, self._groups, records, random.Random(), now)
        self._note_life(self.machine)
        for log in self._logs.values():
            if log.torn is not None:
                detail = str(log.torn)
                self._node.get_logger().warning(detail)
                self._event_log.tell(
                    effects.Report('log_tail_removed', Severity.WARNING, detail=detail)
                )
        self._perform(self.machine.start())
        self.step(self._searcher.loading)
        return self.machine

    def _note_life(self, machine: Host) -> None:
        """A robot that another squad takes in begins a new life without a new process."""
        if machine.coordinator is not self._coordinator:
            self._coordinator = machine.coordinator
            self._event_log.end(self._raised - OF_THE_FLOOR, 'the robot has joined a squad')
        life = machine.coordinator.incarnation
        if life != self._life:
            self._life = life
            self._mail.begin_life(life, machine.squad)
            self._event_log.begin(life)

    def _warn(self, warning: effects.Warn) -> None:
        self._raised.add(warning.code)
        self._event_log.warn(warning)

    def end_alerts(self) -> None:
        """Clear the alerts of this driver's parts, which its successor would not know of."""
        codes = OF_THE_DRIVER.union(self._raised, *(link.alerts for link in self._links))
        self._event_log.end(codes, 'the robot begins anew')

    def _end_alerts_of_former_roles(self, machine: Host, now: Instant) -> None:
        """A leader and an applicant are dropped without notice, and cannot clear their alerts."""
        if machine.coordinator.watch is None:
            self._event_log.end(['team_recovered'], 'the robot no longer leads')
        if machine.coordinator.has_lease(now.steady):
            self._event_log.end(['not_admitted'], 'the robot stays in its squad')

    def tick(self, machine: Host, now: Instant) -> None:
        """Let time pass, and publish what is due."""
        above = {group: station.replica for group, station in machine.stations.items()}
        self._keep_alive.ticked({'': machine.coordinator.replica, **above}, now.steady)
        if now.steady >= machine.next_tick():
            wanted = machine.tick(now)
            self._note_life(machine)
            self._perform(wanted)
        if now.steady >= self._peers_due:
            self._peers_due = now.steady + PEERS_PERIOD_S
            machine.time.wall_set_by_s = self._node_now() - self.now().node
            self._end_alerts_of_former_roles(machine, now)
            leads = (
                machine.coordinator.watch,
                *(x.directorate for x in machine.stations.values()),
            )
            self._spare_memory.look(sum(one is not None for one in leads), now.steady)
            if self._mail.generation:
                self._watch_restored_tasks(machine)
            if machine.peers != self._peers:
                self._peers = machine.peers
                self._mail.serve(self._peers)
        if machine.is_about_to_plan:
            self._searcher.prepare()
        for ended in self._mail.ended_processes(now.steady):
            self._perform(machine.step(ended, now))
        self._skills.tick()
        self._computer.tick()
        self._surveyor.tick(machine.coordinator, now.steady)
        self._bulletin.publish(machine, self._mail, now)
        for link in self._links:  # last, since its steps see a later time than `now`
            link.tick(now.steady)

    def has_room_again(self, now: float) -> bool:
        """Whether a log has failed on a full disk, and a new driver could now write it."""
        if now < self._room_due or not any(log.lacked_room for log in self._logs.values()):
            return False
        is_first_look, self._room_due = math.isinf(self._room_due), now + ROOM_PERIOD_S
        return not is_first_look and reserve.spare_bytes(self._folder, reserve.CLEAN_UP) > 0

    def needed_at(self) -> float:
        """The steady time up to which an idle robot needs no tick; -inf for any other."""
        machine = self.machine
        if machine is None or self._links or self._surveyor.is_active:
            return -math.inf
        return -math.inf if self._bulletin.is_behind(machine) else machine.rests_until()

    def step(self, event: Event) -> None:
        """Something has happened in the robot itself."""
        if self.machine is not None:
            wanted = self.machine.step(event, self.now())
            self._note_life(self.machine)
            self._perform(wanted)

    def _hear(self, event: Event) -> None:
        """Something has come from outside the robot."""
        if not self.is_listening:
            return
        if self._applicant is None:
            self.step(event)
        elif isinstance(event, EnvelopeReceived):
            self._answered(self._applicant, event)

    def _perform(self, wanted: Iterable[effects.Effect]) -> None:
        for effect in wanted:
            self._hands[type(effect)](effect)
            if isinstance(effect, effects.SwitchSite):
                for link in self._links:
                    link.switch_site(effect)

    def _on_other_release(self, robot: RobotId, reason: str) -> None:
        if self.machine is not None:
            self.machine.coordinator.release_alert.refused(robot, reason, steady_now())

    def _on_later_generation(self, generation: int, sender: RobotId) -> None:
        if self.refusal or (self.machine is None and self._applicant is None):
            return
        if self._has_history():
            self.refusal, self.is_listening = superseded_text(self._folder), False
            supersede(self._folder, generation, sender)
        else:
            self._take_generation(generation)
            for replica in self.machine.replicas.values() if self.machine is not None else ():
                replica.missed_restore(sender, generation, self.now().steady)

    def _has_history(self) -> bool:
        replicas = self.machine.replicas.values() if self.machine is not None else ()
        return any(one.raft.log.last_index for one in replicas)

    def _take_generation(self, generation: int) -> None:
        write_generation(self._folder, generation)
        self._mail.generation = generation

    def _watch_restored_tasks(self, machine: Host) -> None:
        top = machine.top_replica() if machine.leads_team else None
        index = top.ledger.index if top is not None and top.is_settled else TaskIndex()
        if index.count(RESTORED) != self._undecided:
            waiting = [task.id for task in index.marked(RESTORED)]
            self._undecided = len(waiting)
            over = 'none waits, or another robot leads'
            warning = effects.Warn.about('restored_tasks', map(_restored, waiting), over)
            machine.alerts.hear([warning])
            self._warn(warning)

    def is_leader(self) -> bool:
        """Return whether this robot answers operators for the team."""
        return self.is_listening and self.machine is not None and self.machine.leads_team

    def _disk_views(self) -> dict[GroupId, DiskView]:
        return {group: disk_view(writer) for group, writer in self._writers.items()}

    def _on_log_outcome(self, group: GroupId, outcome: Outcome) -> None:
        """Called on the log's thread."""
        if isinstance(outcome, StorageFailed):
            self._node.get_logger().error(outcome.reason)
        self._step_later(msgspec.structs.replace(outcome, group=group))

    def _step_later(self, event: Event) -> None:
        """Called on the threads of log and search."""
        executor = self._node.executor
        if executor is not None:
            executor.create_task(self._fuse.guard(self.step), event)


def _restored(task_id: str) -> Cause:
    what = f'{task_id} may have been done after the backup was made'
    advice = f'check it, then `muster interrupt {task_id} --resume` or `muster cancel {task_id}`'
    again = Remedy(f'Do {task_id} again', 'resume_task', {'task_id': task_id})
    cancel = Remedy(f'Cancel {task_id}', 'cancel', {'task_id': task_id})
    return cause_of(Subject('task', task_id), what, advice, again, cancel)
