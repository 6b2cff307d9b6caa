# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Names of nodes, topics, services and actions, in one place.

Names without a leading slash are relative: a robot's nodes live in the robot's namespace. Names
with one are those of a team, and begin at the team's namespace: see `of_team`.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import TYPE_CHECKING

from muster.core.types import ConfigurationError, GroupId, RobotId

if TYPE_CHECKING:
    from rclpy.node import Node

COORDINATOR_NODE = 'coordinator'
SKILLS_NODE = 'skills'
MODELS_NODE = 'models'
INFERENCE_NODE = 'inference'
BODY_NODE = 'body'

ROBOT_NAME = re.compile(r'[a-z][a-z0-9_]{0,30}')
"""As in team files: whatever else a sender calls itself, there is no topic of that name."""
FILES = 'files'
INBOX = 'inbox'
STATUS = 'status'
WAIT = 'wait'
CURRENT_LEVEL = 'current_level'
EXECUTE_TASK = 'execute_task'
EXPLAIN_TASK = 'explain_task'
READ_ARCHIVE = 'read_archive'
INFER = 'infer'
INFER_TENSORS = 'infer_tensors'
ESTOP = 'estop'
OPERATE_BODY = 'operate_body'

ODOMETRY = 'odom'
BATTERY = 'battery'
NEIGHBOURS = 'neighbours'
PEOPLE = 'people'
PEOPLE_READINGS = 'people_readings'
OBJECTS = 'objects'
SIGHTINGS = 'sightings'
CAMERA_SIGHTINGS = 'camera_sightings'
"""Those of a camera ladder, as seen from the robot. The skills node places them in the map."""
LADDERS = 'ladders'
COMPUTER_TEMPERATURE = 'computer_temperature'
IS_FALLEN = 'is_fallen'
IS_HOLDING = 'is_holding'
GRIP_TARGET = 'grip_target'
IS_SITTING = 'is_sitting'
LIMITS = 'limits'
LEVEL = 'level'
COMMAND = 'cmd_vel'
GRIP = 'grip'
SIT = 'sit'
GET_UP = 'get_up'
SCAN = 'scan'
POINTS = 'points'
INITIAL_POSE = 'initialpose'
POSE_ESTIMATE = 'pose_estimate'
LOAD_MAP = 'map_server/load_map'

NAVIGATE_TO_POSE = 'navigate_to_pose'
NAV2_COMMAND = 'nav2_cmd_vel'
NAV2_INPUT = 'cmd_vel_nav'
DOCK_ROBOT = 'dock_robot'
UNDOCK_ROBOT = 'undock_robot'
PLAN = 'plan'
TRANSFORMS = 'tf'
FIXED_TRANSFORMS = 'tf_static'

TASK_REQUESTS = '/team/task_requests'
TASK_RESPONSES = '/team/task_responses'
TEAM_REFUSALS = '/team/refusals'
SIGNED_REQUESTS = '/team/signed_requests'
TEAM_ESTOP = '/team/estop'
TEAM_ESTOP_RESPONSES = '/team/estop_responses'
TEAM_MOTION_BOUNDS = '/team/motion_bounds'
TEAM_STATUS = '/team/status'
TEAM_SURVEY = '/team/survey'
TEAM_SURVEY_RESULTS = '/team/survey_results'
TEAM_TASKS = '/team/tasks'
TEAM_TASK_CHANGES = '/team/task_changes'
TEAM_CONTROLS = '/team/controls'
FIRE_ALARM = '/fire_alarm_trigger'
EMERGENCY_SIGNAL = '/emergency_signal'
SITE = 'site'
TEAM_FORECASTS = '/team/forecasts'
SIM_LOADS = '/sim/loads'
SIM_SET_LOADS = '/sim/set_loads'
TEAM_LOADS = '/team/loads'
TEAM_SCHEDULES = '/team/schedules'
TEAM_LOAD_STATES = '/team/load_states'
TEAM_STATION_STATES = '/team/station_states'
TEAM_CONTROL_STATE = '/team/control_state'
TEAM_SCHEDULE_STATES = '/team/schedule_states'
TEAM_WAITS = '/team/waits'
TEAM_MODELS = '/team/models'
TEAM_FILES = '/team/files'
TEAM_EVENTS = '/team/events'
TEAM_ALERTS = '/team/alerts'
TEAM_REMEDIES = '/team/remedies'
TEAM_OUTLOOK = '/team/outlook'
TEAM_INCIDENTS = '/team/incidents'
TEAM_MARKERS = '/team/markers'
BUILDING_REQUESTS = '/building/requests'
BUILDING_STATE = '/building/state'
DIAGNOSTICS = '/diagnostics'
HEALTH = 'health'
"""What a robot says there of its health is called `<robot>: health`."""
LINKS = '/sim/links'
COMPUTERS = '/sim/computers'


def team_namespace(node: Node) -> str:
    """Where the names of a team begin: right above its nodes; empty for the root.

    A robot's nodes are in `/r1`, or in `/site_a/r1` where several teams share a DDS domain.
    """
    return node.get_namespace().rpartition('/')[0]


def require_own_namespace(node: Node, robot: RobotId) -> None:
    """ConfigurationError if a robot's node was put where its peers do not look for it."""
    namespace = node.get_namespace()
    if namespace.rpartition('/')[2] != robot:
        raise ConfigurationError(
            f'{robot} has the ROS namespace {namespace}, but it must end in its name: '
            f'-r __ns:={namespace.rstrip("/")}/{robot}'
        )


def require_team_namespace(
    namespace: str, members: Collection[RobotId], of_shell: str = ''
) -> None:
    """ConfigurationError if a team's namespace is named after a member. Other packages want that,
    but here it gives each robot a team of its own. It is meant if `MUSTER_NAMESPACE`, which is
    `of_shell`, tells `muster estop` to look there."""
    if namespace.strip('/') == of_shell.strip('/'):
        return
    for robot in set(namespace.split('/')).intersection(members):
        raise ConfigurationError(
            f"{namespace} would be the whole team's namespace, where neither the other robots nor "
            f'`muster estop` look. muster adds /{robot} itself: leave it out of `namespace`, '
            f'PushRosNamespace and `__ns`. If you mean it, set MUSTER_NAMESPACE={namespace[1:]} '
            'here and for every operator'
        )


def require_usual_names(node: Node, name: str) -> None:
    """ConfigurationError if a remapping hides a robot's node from its team or from a stop."""
    if node.get_name() != name:
        raise ConfigurationError(
            f'the node {name} was renamed to {node.get_name()}, but a robot has several nodes, '
            "which are found by their names: leave out `-r __node:=` or the Node's `name`"
        )
    of_all = (TEAM_ESTOP, TEAM_ESTOP_RESPONSES, TEAM_STATUS, TASK_REQUESTS, TASK_RESPONSES)
    topics = (*(of_team(node, one) for one in of_all), INBOX, STATUS)
    resolvers = [(node.resolve_service_name, ESTOP)]
    for resolve, one in [(node.resolve_topic_name, topic) for topic in topics] + resolvers:
        if (usual := resolve(one, only_expand=True)) != resolve(one):
            raise ConfigurationError(
                f'{usual} is remapped to {resolve(one)}, where the team and its operators do not '
                'look: remove that remapping. To move a whole team, give it a namespace'
            )


def hears_stops(node: Node) -> bool:
    """Whether `muster estop` reaches a member. It needs only the team's two topics for that."""
    topics = (of_team(node, one) for one in (TEAM_ESTOP, TEAM_ESTOP_RESPONSES))
    resolve = node.resolve_topic_name
    return all(resolve(one, only_expand=True) == resolve(one) for one in topics)


def in_team(node: Node, name: str) -> str:
    """The inverse of `of_team`; empty for what is not in the team's namespace."""
    namespace = team_namespace(node)
    return name.removeprefix(namespace) if name.startswith(f'{namespace}/') else ''


def owner_of(node: Node, name: str) -> tuple[RobotId, str]:
    """Whose a topic or service is, and what it is called there. Nobody's, if it belongs to another
    team in this domain."""
    robot, _, own = in_team(node, name).removeprefix('/').rpartition('/')
    return ('', '') if '/' in robot else (robot, own)


def of_team(node: Node, name: str) -> str:
    """The whole name of a topic or service, for a node of the team or one that talks to it."""
    return f'{team_namespace(node)}{name}'


def inbox_of(robot: RobotId) -> str:
    """The topic on which a robot is sent envelopes."""
    return f'/{robot}/{INBOX}'


def squad_topic(squad: str) -> str:
    """The topic that every robot of a squad hears."""
    return f'/squads/{squad}/all'


def probe_topic(squad: str) -> str:
    """The topic on which the members of a squad measure their links."""
    return f'/squads/{squad}/probes'


def board_topics(group: GroupId) -> tuple[str, str, str]:
    """Where the leader of a group shows how it fares, all its tasks, and which of them have
    changed since; empty: the whole team."""
    if not group:
        return TEAM_STATUS, TEAM_TASKS, TEAM_TASK_CHANGES
    top = f'/squads/{group}'
    return f'{top}/status', f'{top}/tasks', f'{top}/task_changes'
