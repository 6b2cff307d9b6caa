# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Both nodes of one robot, the threads that spin them, and their end."""

from __future__ import annotations

import dataclasses
import gc
import os
import sys
import threading
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

import rclpy
from rclpy.executors import Executor
from rclpy.logging import get_logger
from rclpy.node import Node

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.stop_relay import stoppable
from muster.core.transfer.messages import describe_bytes
from muster.core.types import WITNESS, WITNESS_REPORT, ConfigurationError, StorageError
from muster.execution.authority import Authority
from muster.execution.skills import installed_skills
from muster.extensions.rollout.ros.model_service import ModelService
from muster.extensions.rollout.ros.team_files import TeamFiles
from muster.extensions.vehicles.ros.vehicle_link import VehicleFiles
from muster.models.rollout.folder import ModelFolder, refuse_newer_data
from muster.models.rollout.trainer import require_installed
from muster.ros.base import names
from muster.ros.base.fuse import Fuse
from muster.ros.base.spinning import autostart, executor_for
from muster.ros.base.startup import check_settings, start_ros
from muster.ros.base.steady import steady_now
from muster.ros.coordinator.coordinator_node import CoordinatorNode
from muster.ros.coordinator.site_publisher import SitePublisher
from muster.ros.coordinator.witness_estop import answer_estops
from muster.ros.policy.host import PolicyHost, policy_skills
from muster.ros.skills.calls.host import CallHost, call_mappings
from muster.ros.skills.nav2 import nav2_interfaces
from muster.ros.skills.skills_node import SkillsNode
from muster.runtime.access.key_file import KeyFile
from muster.runtime.access.signers import Verifier
from muster.runtime.brake import Brake
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.crash_mark import CrashMark
from muster.runtime.cron import Calendar
from muster.runtime.data_folder import resolve_data
from muster.runtime.files.health_file import misspelt, read_health
from muster.runtime.files.local_time import site_file
from muster.runtime.files.share import find_config, share_folder
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.files.yaml_file import file_error
from muster.runtime.processes.dds_profile import (
    address_watch,
    local_limits,
    obstacle,
    robot_environment,
    stays_local,
)
from muster.runtime.processes.dds_reach import hiding_profile
from muster.runtime.processes.dds_sockets import SocketRenewal
from muster.runtime.processes.exposure import exposure, range_environment
from muster.runtime.processes.stop_signals import set_on_stop_signals
from muster.runtime.squad_checks import squad_weaknesses
from muster.runtime.stop_file import StopFile
from muster.runtime.stray_data import take_strays
from muster.runtime.team_keys import missing_keys, path_of
from muster.sites.place_kinds import require_known_kinds
from muster.sites.unstated_bounds import policy_bounds, unbounded_policies, unstated_body

SWITCH_S = 0.0005
"""[s] after which a busy thread lets another have the interpreter, ten times sooner than usual."""
SLICE_S = 0.1
"""[s] within which a thread notices that the process is to end."""


class Robot:
    """Both nodes of one robot, their threads and their end. A witness has no node `skills`.

    Parameters
    ----------
    has_nav2 : Nav2 brings it to places.
    without_skills : task kinds of the team file that it leaves out.

    Raises
    ------
    ConfigurationError
        a file or an argument is wrong, or a newer release wrote a store.
    StorageError
        the data folder cannot be made, or a log is in use or of a newer release.
    """

    def __init__(
        self,
        team: str,
        robot: str,
        data: Path,
        command_line: Sequence[str],
        contacts: Sequence[str] = (),
        *,
        has_nav2: bool = False,
        without_skills: Sequence[str] = (),
    ) -> None:
        team_file = find_config(team, 'teams')
        team_model, world = read_team(team_file)
        kept = {kind: one for kind, one in team_model.skills.items() if kind not in without_skills}
        team_model = team_model.model_copy(update={'skills': kept})
        world_file = find_config(team_model.world, 'worlds', beside=team_file.parent)
        require_known_kinds(world, world_file.name)
        own_site = site_file(world_file)
        config = coordinator_config(team_model, world, robot, contacts)
        dates = Calendar(self._simulated_now)
        config = dataclasses.replace(
            config,
            world_file=describe_bytes(*own_site)[0],
            next_cron=dates.next_cron,
            date_at=dates.date_at,
        )
        is_witness = config.profile.is_witness
        if is_witness and has_nav2:
            raise ConfigurationError(f'{robot} {WITNESS}: leave out --nav2')
        skills = {} if is_witness else installed_skills()
        interfaces = nav2_interfaces() if has_nav2 else None
        health_file = find_config(team_model.health, 'health', beside=team_file.parent)
        faults = read_health(health_file, config.profile.capabilities)
        capabilities = config.profile.capabilities
        mappings = {} if is_witness else call_mappings(team_file, team_model, robot, capabilities)
        entry = None if is_witness else team_model.robot(robot)
        bounds = policy_bounds(team_model, entry, team_file.parent) if entry else {}
        if mistakes := list(unbounded_policies(bounds)):
            raise file_error(team_file, mistakes)
        policies = {} if is_witness else policy_skills(team_file, team_model, capabilities)
        if problem := missing_keys(team_model, team_file) or exposure(team_model, os.environ):
            raise ConfigurationError(problem)
        key_file = None
        if team_model.keys:
            key_file = KeyFile(path_of(team_model.keys, team_file), team_model.team)
        verifier = None
        if team_model.operators:
            verifier = Verifier(path_of(team_model.operators, team_file), team_model.team)
        section = team_model.vda5050
        vehicles = VehicleFiles(section, world, team_file.parent) if section else None
        data = resolve_data(data, team_model.team, robot)
        refuse_newer_data(data, robot)
        folder = data / robot
        try:
            folder.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            raise StorageError(
                f'{folder} cannot be made ({error.strerror}): choose another data folder'
            ) from error
        strays = take_strays(data, team_model.team, robot)
        brake = Brake(folder / 'stopped')
        self._stops = StopFile(
            folder, robot, stoppable(config), brake.is_pulled, steady_now(), team_model.team
        )
        self._mark = CrashMark(folder)
        config = dataclasses.replace(
            config, stops=self._stops.keeper, follows_crash=self._mark.follows_crash
        )
        groups = upper_groups(team_model, robot if contacts else '')
        os.environ.update(range_environment(team_model, os.environ))
        unreachable = _reach_warning(team_model, team_file, robot)
        squads = {*(one.squad for one in team_model.robots), *(one.name for one in groups)}
        lists = _task_lists(command_line, squads)
        self._address = address_watch(os.environ, team_model, robot)
        self._address_change = ''
        self._renewal = SocketRenewal(is_local=stays_local(os.environ))
        os.environ.update(robot_environment(os.environ, team_model, robot, lists))
        nodes = (names.COORDINATOR_NODE, names.SKILLS_NODE)
        start_ros(_with_shipped_parameters(command_line), nodes, robot)
        log = get_logger(robot)
        self._fuse = Fuse(log, folder / 'crash.txt')
        warning = misspelt(
            faults, {name for one in team_model.robots for name in one.capabilities}
        )
        if warning:
            log.warning(f'{health_file.name}: {warning}')
        if unheard_of := team_model.unheard_of():
            log.warning(f'{team_file.name}: {unheard_of}')
        for weakness in squad_weaknesses(team_model):
            log.warning(f'{team_file.name}: {weakness}')
        if unreachable and 'use_sim_time:=true' not in command_line:
            log.warning(unreachable)
        if self._stops.warning:
            log.warning(self._stops.warning)
        require_installed(config.trains)
        self._stopping = threading.Event()
        authority = Authority()
        self._coordinator = CoordinatorNode(
            config,
            groups,
            folder / 'log',
            authority,
            lambda: BodySensed(WITNESS_REPORT) if is_witness else self._skills.sense(),
            self._fuse,
            contacts,
            key_file,
            verifier=verifier,
            vehicles=vehicles,
            addresses=self._address.addresses,
        )
        _require_findable(self._coordinator, names.COORDINATOR_NODE, robot, team_model)
        unsafe = check_settings(self._coordinator, set(team_model.member_names) - {robot})
        self._stop_cause = strays.stop or self._stops.cause
        self._tell_of_stored_data(strays.warning)
        sites = SitePublisher(self._coordinator, team_model, world, robot, own_site, authority)
        self._coordinator.on_sensed = sites.follow
        warn, needs = self._coordinator.event_log.warn, self._coordinator.files
        files = TeamFiles(data, robot, needs, own_site, sites.read, config.archive_s, warn)
        self._models = ModelService(
            self._coordinator,
            team_model.team,
            robot,
            ModelFolder(data, robot),
            self._coordinator,
            warn,
            files,
        )
        self._threads = {'models': self._run_models}
        if is_witness:
            answer_estops(
                self._coordinator, self._stops.keeper, lambda: self._coordinator.roster, verifier
            )
            return
        self._threads = {'skills': self._run_body, **self._threads}
        self._skills: SkillsNode = SkillsNode(
            robot,
            world,
            skills,
            authority,
            self._coordinator.event_log,
            self._fuse,
            faults,
            config.zones,
            brake,
            team_model.robot(robot).level,
            lambda: self._coordinator.roster,
            verifier,
            lambda records: self._coordinator.archive(records),
            config.body,
            config.max_speed,
            folder / 'located.json',
            self._stops,
            config.people,
        )
        _require_findable(self._skills, names.SKILLS_NODE, robot, team_model)
        if self._skills.get_namespace() != self._coordinator.get_namespace():
            raise ConfigurationError(
                'the nodes coordinator and skills have different namespaces: write `-r __ns:=` '
                "without a node's name"
            )
        self._skills.expect_inputs(team_model, team_file, robot, self._coordinator)
        if entry and not unsafe and self._simulated_now() is None:
            unstated = unstated_body(team_model, entry, world, team_file.parent)
            self._skills.keep_restricted(unstated)
        if unsafe:
            self._skills.keep_unfit(unsafe)
        if interfaces is not None:
            self._skills.use_nav2(interfaces)
        if mappings:  # last: they walk with the go_to that the robot has by now
            grace_s = team_model.coordination.lease_grace_s
            known = self._skills.skills
            host = CallHost(self._skills, self._fuse, mappings, known, authority, grace_s)
            self._skills.teach(host.skills)
        if policies:
            policy_host = PolicyHost(
                self._skills, policies, bounds, self._skills.skills, self._skills.site_time
            )
            self._skills.use_policies(policy_host)
            self._skills.teach(policy_host.skills)

    def _tell_of_stored_data(self, of_strays: str) -> None:
        warn = self._coordinator.event_log.warn
        if of_strays:
            warn(Warn('stray_data', True, of_strays))
        if self._stop_cause:
            remedy = 'If all is safe, release each with `muster estop ROBOT --release`'
            warn(Warn('stop_restored', True, f'{self._stop_cause}. {remedy}'))

    def _simulated_now(self) -> float | None:
        node = self._coordinator
        is_simulated = node.get_parameter('use_sim_time').value
        return node.get_clock().now().nanoseconds * 1e-9 if is_simulated else None

    def run(self) -> int:
        """Spin until a signal or a fault; returns the exit status."""
        set_on_stop_signals(self._stopping)
        # What is there now stays; looking through it for garbage would stall heartbeats.
        gc.collect()
        gc.freeze()
        # The log's thread needs the interpreter for a moment after each sync, and a commit waits.
        sys.setswitchinterval(SWITCH_S)
        if warning := self._renewal.start():
            self._coordinator.get_logger().warning(warning)
        threads = [threading.Thread(target=run, name=name) for name, run in self._threads.items()]
        for thread in threads:
            thread.start()
        with executor_for(self._coordinator) as executor:
            if autostart(self._coordinator):
                self._mark.set()
                self._spin(executor, self._between_callbacks)
            self._stopping.set()
            for thread in threads:
                thread.join()
            if self._fuse.is_blown:
                self._coordinator.event_log.warn(
                    Warn('internal_error', True, f'{self._fuse.cause}; the robot restarts')
                )
            self._renewal.stop()
            self._coordinator.trigger_shutdown()
        self._coordinator.release()
        if 'skills' in self._threads:
            self._skills.release()
        rclpy.shutdown()
        status = self._exit_status()
        if status == os.EX_OK:
            self._mark.clear()
        return status

    def _between_callbacks(self) -> None:
        self._coordinator.keep_time()
        self._stops.write_soon()
        if self._stop_cause and not self._stops.keeper.known.open:
            self._stop_cause = ''
            self._coordinator.event_log.end(['stop_restored'], 'the stop is released')
        change = self._address.change()
        if change and (self._address.is_named or not self._coordinator.has_lease):
            self._address_change = change
            self._stopping.set()

    def _run_body(self) -> None:
        try:
            with executor_for(self._skills) as executor:
                if autostart(self._skills):
                    self._spin(executor)
                self._skills.halt(
                    self._fuse.cause or self._address_change or 'the robot was told to stop'
                )
                self._skills.trigger_shutdown()
        except Exception as error:
            self._fuse.blow(error)

    def _run_models(self) -> None:
        try:
            self._models.run(self._stopping)
        except Exception as error:
            self._fuse.blow(error)

    def _spin(self, executor: Executor, between: Callable[[], None] = lambda: None) -> None:
        """`EventsExecutor.spin` delivers nothing in some builds of rclpy; `spin_once` does."""
        while not (self._stopping.is_set() or self._fuse.is_blown):
            try:
                executor.spin_once(timeout_sec=SLICE_S)
                between()
            except Exception as error:
                self._fuse.blow(error)

    def _exit_status(self) -> int:
        if self._coordinator.refusal:
            print(self._coordinator.refusal, file=sys.stderr)
            return os.EX_IOERR
        if self._address_change:
            print(self._address_change, file=sys.stderr)
            return os.EX_TEMPFAIL
        return os.EX_SOFTWARE if self._fuse.is_blown else os.EX_OK


def _require_findable(node: Node, name: str, robot: str, team: Team) -> None:
    """ConfigurationError if a node is not where its team and `muster estop` look for it."""
    names.require_own_namespace(node, robot)
    namespace = names.team_namespace(node)
    of_shell = os.environ.get('MUSTER_NAMESPACE', '').strip('/')
    names.require_team_namespace(namespace, team.member_names, of_shell)
    try:
        names.require_usual_names(node, name)
    except ConfigurationError as error:
        if not names.hears_stops(node):
            raise
        node.get_logger().warning(f'{error}. `muster estop` still reaches {robot}')
    if name == names.COORDINATOR_NODE and of_shell and of_shell != namespace.strip('/'):
        node.get_logger().warning(
            f'MUSTER_NAMESPACE is {of_shell}, so `muster estop` in this shell does not find '
            f'{robot} in {node.get_namespace()}: give it -r __ns:=/{of_shell}/{robot}'
        )
    elif name == names.COORDINATOR_NODE and namespace:
        node.get_logger().info(f'`muster estop` finds it with MUSTER_NAMESPACE={namespace[1:]}')


def _reach_warning(team: Team, file: Path, member: str) -> str:
    """Name a setting of the shell that may keep other computers from reaching this member."""
    address = next((one.address for one in team.members if one.name == member), '')
    if problem := hiding_profile(os.environ, address):
        return problem
    if team.names_network and (setting := obstacle(os.environ)):
        return (
            f'the addresses and interfaces of {file.name} are not used, because of {setting}; '
            'remove that setting to use them'
        )
    if team.network == 'subnet' and (limits := ' and '.join(local_limits(os.environ))):
        return f'no other computer reaches {member}, not even with `muster estop`: unset {limits}'
    if 'network' not in team.model_fields_set and stays_local(os.environ):
        return (
            f'no other computer reaches {member}, not even with `muster estop`: for that, write '
            f'`network: subnet` in {file.name}'
        )
    return ''


def _task_lists(command_line: Sequence[str], groups: Iterable[str]) -> list[str]:
    """The full names of the topics of task lists. DDS needs them before there is a node to ask for
    its namespace."""
    given = (word.partition('__ns:=')[2] for word in command_line if '__ns:=' in word)
    namespaces = {'', *(one.rpartition('/')[0] for one in given)}
    topics = [topic for group in ('', *groups) for topic in names.board_topics(group)[1:]]
    return sorted({namespace + topic for namespace in namespaces for topic in topics})


def _with_shipped_parameters(command_line: Sequence[str]) -> list[str]:
    """The ROS parameters that ship with muster, then those that were given: the last one wins."""
    shipped = share_folder() / 'config' / 'parameters' / 'robot.yaml'
    return [command_line[0], '--ros-args', '--params-file', str(shipped), '--', *command_line[1:]]
