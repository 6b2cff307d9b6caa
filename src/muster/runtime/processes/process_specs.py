# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which processes a team consists of, as data: a pure function from team file to specs.

`ros2 launch` (launch/*.launch.py) maps the specs to launch actions, `muster up` and `muster demo`
to the children of a `Supervisor`. Both therefore start the very same processes, and neither knows
what a team file holds.

    team = read_team(path)[0]
    world = SimulatorOptions(seed=3)
    specs = process_specs(team, path, data_folder, simulator=world, inherited=os.environ)
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING

from muster.core.types import WITNESS, ConfigurationError
from muster.runtime.data_folder import resolve_data
from muster.runtime.equipment_file import equipment_path, read_equipment
from muster.runtime.files.robots.battery_traits import BY_ROBOT
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import Team
from muster.runtime.processes.exposure import TRUSTED_VARIABLE, range_environment
from muster.runtime.processes.isolation import TEAM_VARIABLE, simulation_environment
from muster.runtime.simulators import PYBULLET

if TYPE_CHECKING:
    from muster.runtime.files.scenario_file import Scenario

SIMULATOR = 'simulator'
"""Name of the simulator's process; robots' processes have the names of the robots."""

DASHBOARD = 'dashboard'
"""Name of the process that serves the operators' page."""
DASHBOARD_PORT = 6878
"""Where it does, unless told otherwise: MUST on the keys of a telephone."""

BODIES = ('unitree_g1', 'booster_t1')
"""The robots for which muster has a body node."""


@dataclass(frozen=True)
class RestartPolicy:
    """What is done about a process that ends by itself."""

    delay_s: float = 0.1
    """[s] from the end to the next start. Starting takes another second, so nothing spins."""
    limit: int = 5
    """Restarts within `window_s`; beyond them the process is given up. 0: never restarted."""
    window_s: float = 60.0


@dataclass(frozen=True)
class ProcessSpec:
    """One process to start."""

    name: str
    """Unique among the specs; also the name of its log file."""
    package: str
    """ROS package that installs the executable."""
    executable: str
    arguments: tuple[str, ...]
    environment: Mapping[str, str] = field(default_factory=dict)
    """Set on top of what the process inherits."""
    robot: str = ''
    """The robot it is; empty for the simulator."""
    restart: RestartPolicy = RestartPolicy()
    is_node: bool = True
    """It takes ROS arguments; `ros2 launch` adds some to every node."""
    is_module: bool = False
    """`executable` is a Python module, run with `python -m`."""
    may_fork: bool = False
    """A fork server may start it."""


@dataclass(frozen=True)
class SimulatorOptions:
    """How the simulated world is run."""

    seed: int = 0
    has_window: bool = False
    """Show the simulator's window; needs a display."""
    rate: float = 1.0
    """Simulated seconds per second."""
    hoist_needs_company: bool = False
    """Robots that have fallen are helped up only while another one stands by."""
    film: Path | None = None
    """Where to record what it looks like, for `muster sim render`; None: nowhere."""
    handling: str = '{}'
    """The limits of sight and grasps, as JSON."""
    bodies: str = '{}'
    """The traits of each robot's battery, as JSON."""
    simulator: str = PYBULLET
    glides: bool = False
    """Robots are moved without their gaits."""
    scene: Path | None = None
    """An SDF world for Gazebo, in place of the walls of the world file."""

    def playing(self, scenario: Scenario) -> SimulatorOptions:
        """The same, with what a scenario says of the hoist, batteries and grasps."""
        return replace(
            self,
            hoist_needs_company=scenario.hoist_needs_company,
            bodies=BY_ROBOT.dump_json(dict(scenario.bodies)).decode(),
            handling=scenario.handling.model_dump_json(exclude_defaults=True),
        )


def process_specs(
    team: Team,
    team_file: Path,
    data_folder: Path,
    *,
    robots: Sequence[str] = (),
    simulator: SimulatorOptions | None = None,
    dashboard_port: int | None = None,
    use_sim_time: bool | None = None,
    domain_id: int | None = None,
    have_nav2: bool = False,
    contacts: Sequence[str] = (),
    parameter_file: Path | None = None,
    restart: RestartPolicy = RestartPolicy(),
    inherited: Mapping[str, str] | None = None,
    allows_network: bool = False,
    dashboard_options: Sequence[str] = (),
    runs_models: bool = True,
    without_skills: Sequence[str] = (),
) -> tuple[ProcessSpec, ...]:
    """The processes of a team, the simulator first.

    Parameters
    ----------
    team, team_file : the team, and the file that it was read from, which every process reads
        again.
    data_folder : where robots keep their logs of consensus, one folder per robot.
    robots : the robots and witnesses to start; empty means all of the team.
    simulator : start the simulated world too; None on real robots.
    dashboard_port : serve the operators' page there too; None: do not.
    use_sim_time : follow `/clock`; by default exactly when the simulator is started here.
    domain_id : ROS_DOMAIN_ID of the processes; None leaves the inherited one.
    have_nav2 : Nav2 brings the robots to places.
    contacts : robots of a team at work, which those that are started join if they are no members.
    parameter_file : ROS parameters for the nodes of the robots.
    restart : policy for robots. The simulator is never restarted: the world would begin anew.
    inherited : environment that the processes will inherit. `range_environment` says when a
        discovery range set there counts.
    allows_network : a simulation may discover other computers. Any team that follows `/clock`
        counts as a simulation.
    dashboard_options : further arguments of `muster dashboard`.
    runs_models : start the inference node of each robot that has ladders.
    without_skills : task kinds of the team file that the robots are to refuse.

    Raises
    ------
    ConfigurationError
        if a robot is not in the team, one of its ladder files is not there, or the equipment file
        has a mistake.
    """
    names = team.member_names
    for name in robots:
        team.require_member(name)
    follows_clock = simulator is not None if use_sim_time is None else use_sim_time
    is_simulated = follows_clock or simulator is not None
    environment = _environment(team, domain_id, inherited or {}, is_simulated, allows_network)
    if team.names_network and not is_simulated:
        environment = {**environment, TEAM_VARIABLE: str(team_file)}
    specs = []
    if simulator is not None:
        specs.append(_simulator_spec(team_file, simulator, environment, allows_network))
    ros_arguments = _ros_arguments(follows_clock, parameter_file)
    data = {name: resolve_data(data_folder, team.team, name) for name in robots or names}
    for name in robots or names:
        arguments = ('--team', str(team_file), '--robot', name, '--data', str(data[name]))
        options = [f'--join={contact}' for contact in contacts]
        options += [f'--without-skill={kind}' for kind in without_skills if kind in team.skills]
        has_body = not team.is_witness(name)
        if have_nav2 and has_body:
            options.append('--nav2')
        specs.append(
            ProcessSpec(
                name=name,
                package='muster',
                executable='muster_robot',
                arguments=(*arguments, *options, *ros_arguments),
                environment=environment,
                robot=name,
                restart=restart,
                may_fork=True,
            )
        )
        if is_simulated and has_body and team.robot(name).walks_by:
            specs.append(_policy_spec(name, arguments, environment, restart))
    for name in (robots or names) if runs_models else ():
        if ladders := ladder_files(team, team_file, name):
            sharing = _sharing(team, name) if team.share_models else ()
            more = (*sharing, '--data', str(data[name]), *ros_arguments)
            specs.append(_inference_spec(name, ladders, more, environment, restart))
    # A client looks for teams of this machine unless it is told a domain.
    variables = {'ROS_DOMAIN_ID': (inherited or {}).get('ROS_DOMAIN_ID') or '0', **environment}
    if team.equipment:
        read_equipment(equipment_path(team, team_file), team)
        is_local = is_simulated and not allows_network
        for name in robots or names:
            specs.append(_equipment_spec(team_file, name, variables, is_local, restart))
    if dashboard_port is not None:
        specs.append(dashboard_spec(team_file, dashboard_port, variables, dashboard_options))
    return tuple(specs)


def namespace_of(robot: str, *above: str) -> str:
    """The ROS namespace of a robot, below those that its team was given; empty ones do not
    count."""
    names = (one.strip('/') for one in (*above, robot))
    return f'/{"/".join(name for name in names if name)}'


def ladder_files(team: Team, team_file: Path, robot: str) -> tuple[str, ...]:
    """The paths of a robot's ladder files. Raises ConfigurationError if one is not there."""
    team.require_member(robot)
    found = (find_config(name, 'ladders', team_file.parent) for name in team.ladders_of(robot))
    return tuple(map(str, found))


def inference_spec(
    team: Team,
    robot: str,
    ladder: str,
    shares: bool,
    inherited: Mapping[str, str] | None = None,
    *,
    use_sim_time: bool = False,
    allows_network: bool = False,
    more_ladders: Sequence[str] = (),
    data_folder: Path | None = None,
) -> ProcessSpec:
    """The process that runs a robot's models; with `shares`, robots of its squad answer for it,
    too. It serves `ladder` and `more_ladders`. The other parameters are as for `process_specs`.

    Raises
    ------
    ConfigurationError
        if the robot is not in the team.
    """
    _require_body(team, robot)
    sharing = _sharing(team, robot) if shares or team.share_models else ()
    if data_folder is not None:
        data_folder = resolve_data(data_folder, team.team, robot)
    data = ('--data', str(data_folder)) if data_folder is not None else ()
    environment = _environment(team, None, inherited or {}, use_sim_time, allows_network)
    return _inference_spec(robot, (ladder, *more_ladders), (*sharing, *data), environment)


def _sharing(team: Team, robot: str) -> tuple[str, ...]:
    """The arguments that name the other robots of a robot's squad."""
    squads = {one.name: one.squad for one in team.robots}
    others = (one for one, squad in squads.items() if squad == squads[robot] and one != robot)
    return tuple(word for one in others for word in ('--share-with', one))


def _inference_spec(
    robot: str,
    ladders: Sequence[str],
    options: Sequence[str],
    environment: Mapping[str, str],
    restart: RestartPolicy = RestartPolicy(),
) -> ProcessSpec:
    named = (word for ladder in ladders for word in ('--ladder', ladder))
    return ProcessSpec(
        name=f'{robot}_inference',
        package='muster',
        executable='muster_inference',
        arguments=('--robot', robot, *named, *options),
        environment=environment,
        robot=robot,
        restart=restart,
    )


def body_spec(
    team: Team,
    team_file: Path,
    robot: str,
    model: str,
    *,
    interface: str = '',
    parameter_file: Path | None = None,
    inherited: Mapping[str, str] | None = None,
) -> ProcessSpec:
    """The body node of a real robot. `model` is one of `BODIES`, and `interface` the network
    interface that leads to it. The other parameters are as for `process_specs`.

    Raises
    ------
    ConfigurationError
        if the robot is not in the team, or is not named in a team of several.
    """
    if not robot and len(team.robots) > 1:
        raise ConfigurationError(
            f'body:={model} drives one robot, but team {team.team!r} has {len(team.robots)}; '
            f'name it, as in robot:={team.robots[0].name}'
        )
    robot = robot or team.robots[0].name
    _require_body(team, robot)
    options = ('--interface', interface) if interface else ()
    return ProcessSpec(
        name=f'{robot}_body',
        package='muster',
        executable='muster.ros.bodies',
        arguments=(
            *(model, '--team', str(team_file), '--robot', robot, *options),
            *_ros_arguments(False, parameter_file),
        ),
        environment=_environment(team, None, inherited or {}, False, False),
        robot=robot,
        is_module=True,
    )


def dashboard_spec(
    team_file: Path | None, port: int, environment: Mapping[str, str], options: Sequence[str] = ()
) -> ProcessSpec:
    """The process that serves the operators' page; without a team file it looks for the map
    itself."""
    team = ('--team', str(team_file)) if team_file is not None else ()
    return ProcessSpec(
        name=DASHBOARD,
        package='muster',
        executable='muster',
        arguments=('dashboard', '--port', str(port), *team, *options),
        environment=environment,
        is_node=False,
    )


def _equipment_spec(
    team_file: Path,
    member: str,
    environment: Mapping[str, str],
    is_local: bool,
    restart: RestartPolicy,
) -> ProcessSpec:
    options = ('--local-only',) if is_local else ()
    return ProcessSpec(
        name=f'{member}_equipment',
        package='muster',
        executable='muster',
        arguments=('equipment', 'serve', str(team_file), '--name', member, *options),
        environment=environment,
        restart=restart,
        is_node=False,
    )


def _require_body(team: Team, robot: str) -> None:
    team.require_member(robot)
    if team.is_witness(robot):
        raise ConfigurationError(f'{robot} {WITNESS}: start it without a body or models')


def _policy_spec(
    robot: str, arguments: tuple[str, ...], environment: Mapping[str, str], restart: RestartPolicy
) -> ProcessSpec:
    return ProcessSpec(
        name=f'{robot}_policy',
        package='muster_sim',
        executable='muster_sim.walking.policy_process',
        arguments=arguments,
        environment=environment,
        robot=robot,
        restart=restart,
        is_node=False,
        is_module=True,
    )


def _simulator_spec(
    team_file: Path,
    options: SimulatorOptions,
    environment: Mapping[str, str],
    allows_network: bool,
) -> ProcessSpec:
    window = ('--gui',) if options.has_window else ()
    company = ('--hoist-needs-company',) if options.hoist_needs_company else ()
    bodies = ('--bodies', options.bodies) if options.bodies != '{}' else ()
    handling = ('--handling', options.handling) if options.handling != '{}' else ()
    film = ('--film', str(options.film)) if options.film is not None else ()
    world = ('--seed', str(options.seed), '--rate', str(options.rate), *window, *company, *film)
    network = ('--allow-network',) if allows_network else ()
    engine = (
        *(('--simulator', options.simulator) if options.simulator != PYBULLET else ()),
        *(('--glide',) if options.glides else ()),
        *(('--scene', str(options.scene)) if options.scene is not None else ()),
    )
    return ProcessSpec(
        name=SIMULATOR,
        package='muster_sim',
        executable='muster_sim',
        arguments=('--team', str(team_file), *world, *handling, *bodies, *engine, *network),
        environment=environment,
        restart=RestartPolicy(limit=0),
        may_fork=not options.has_window,
    )


def _environment(
    team: Team,
    domain_id: int | None,
    inherited: Mapping[str, str],
    is_simulated: bool,
    allows_network: bool,
) -> Mapping[str, str]:
    environment = {'PYTHONUNBUFFERED': '1'}
    if domain_id is not None:
        environment['ROS_DOMAIN_ID'] = str(domain_id)
    if is_simulated:
        environment |= simulation_environment(inherited, allows_network=allows_network)
        if allows_network:
            environment[TRUSTED_VARIABLE] = '1'
    else:
        environment |= range_environment(team, inherited)
    return environment


def _ros_arguments(follows_clock: bool, parameter_file: Path | None) -> tuple[str, ...]:
    """What goes after `--ros-args`. Standard error is the log: rcl writes no file of its own."""
    arguments = ['--ros-args', '--disable-external-lib-logs']
    if parameter_file is not None:
        arguments += ['--params-file', str(parameter_file)]
    if follows_clock:
        arguments += ['-p', 'use_sim_time:=true']
    return tuple(arguments)
