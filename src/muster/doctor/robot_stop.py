# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tries each direction of a body. Then walks it a short way, stops commanding it, and measures by
odometry when it stands.

A killed robot process sends no zero velocity, so neither does this check until it has measured.

Invariant I1 needs the last command to expire within the grace time. A body that stands by then
proves it. A biped needs another step or two to stand, and odometry does not show when it began to
brake. So it walks again, and is told to stop when the grace time is over: if it went less far the
first time, the command had expired earlier.

The test commands 0.25 m/s until the body has walked 0.25 m (4 s at most), sends nothing for
`lease_grace_s` plus 1 s, and then sends zero, also after Ctrl-C. `lease_grace_s` is 0.6 s, or that
of `--team my_team.yaml`. The test refuses to start while anything else publishes `cmd_vel`, so
stop the robot's `muster_robot` first: its zeros would hide a missing timeout. The measured time
includes the delay of the odometry, and a faster body needs longer to brake, so leave a margin.
"""

from __future__ import annotations

import cmath
import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import accumulate, pairwise

from nav_msgs.msg import Odometry

from muster.core.types import MusterError, Pose2D
from muster.doctor.findings import Finding
from muster.doctor.robot_topics import LONGEST_GAP_S, RobotTopics
from muster.execution.skills import Twist2D
from muster.ros.base import names
from muster.ros.base.nodes import is_named
from muster.ros.skills.localisation import pose_from_msg
from muster.ros.skills.velocity_output import VelocityOutput

NAME = 'stop'
SPEED = 0.25
"""[m/s] above the speeds at which legged robots step on the spot."""
WALK_M = 0.25
WALK_S = 4.0
"""[s] after which a body that has not walked `WALK_M` is no longer commanded."""
OVERTIME_S = 1.0
"""[s] for which the body is watched after the grace time."""
STANDING_M = 0.03
"""[m] of sway and noise along the heading that count as standing."""
RECOIL_M = 0.1
"""[m] by which a body may lean back after its last step."""
PERIOD_S = 0.05
ZEROS = 10
"""Sent at the end; a best-effort driver may lose some."""
REQUIRED = ('odometry', 'rate', 'commands', 'directions')
FREE_FLOOR = '2 m of free floor ahead, and 1 m behind and to each side'
TURN_RATE = 0.5
DIRECTIONS = {
    'forward': Twist2D(SPEED, 0.0, 0.0),
    'backward': Twist2D(-SPEED, 0.0, 0.0),
    'left': Twist2D(0.0, SPEED, 0.0),
    'right': Twist2D(0.0, -SPEED, 0.0),
    'a left turn': Twist2D(0.0, 0.0, TURN_RATE),
    'a right turn': Twist2D(0.0, 0.0, -TURN_RATE),
}
"""Each is undone by the next."""
TRY_S, LONGEST_TRY_S = 0.8, 3.0
"""[s] of commands whose motion ends a try, and after which it ends anyway."""

Track = list[tuple[float, float]]
"""Times [s], and the distance along the initial heading [m]."""


@dataclass(frozen=True)
class _Walk:
    commanded_s: float
    """[s] from the first command to the last."""
    stop_s: float
    """[s] from the last command until the body stood; inf if it did not."""
    distance_m: float


class _UnmeasuredError(MusterError):
    """The cause and the remedy, of a check that must not start or cannot go on."""


def check_motion(robot: RobotTopics, findings: Sequence[Finding], grace_s: float) -> list[Finding]:
    """Moves the body in each direction, and tests its stop unless it goes the wrong way."""
    try:
        _require_findings(findings)
        _require_control(robot)
        directions = _try_directions(robot)
    except _UnmeasuredError as error:
        return [_unmeasured(error)]
    return [directions, check_stop(robot, [*findings, directions], grace_s)]


def check_stop(robot: RobotTopics, findings: Sequence[Finding], grace_s: float) -> Finding:
    """Moves the body, unless `findings` or other senders of velocities make that unsafe."""
    try:
        _require_findings(findings)
        _require_control(robot)
        return _judge(robot, grace_s)
    except _UnmeasuredError as error:
        return _unmeasured(error)


def _unmeasured(error: _UnmeasuredError) -> Finding:
    cause, remedy = error.args
    return Finding(NAME, False, f'not measured: {cause}', remedy)


def _require_findings(findings: Sequence[Finding]) -> None:
    if failed := [one.name for one in findings if one.name in REQUIRED and not one.is_well]:
        raise _UnmeasuredError(f'it needs {" and ".join(failed)}', 'fix those findings first')


def _try_directions(robot: RobotTopics) -> Finding:
    """Ends at the first direction that the body does not follow."""
    for name, command in DIRECTIONS.items():
        shares = _try(robot, command)
        found = max(shares, key=shares.__getitem__)
        if shares[found] < 0.5:
            remedy = (
                'put it in walking mode, release its emergency stop, clear its way, and check '
                'that its driver passes on vx, vy and the turn rate'
            )
            return Finding('directions', False, f'told {name}, the body did not move', remedy)
        if found != name:
            remedy = (
                'if the body truly did that, correct the signs and axes in its driver; if not, '
                "state how the odometry's frames are mounted, in tf or in odometry_mount"
            )
            return Finding('directions', False, f'told {name}, its odometry shows {found}', remedy)
    return Finding('directions', True, f'the body follows {", ".join(DIRECTIONS)}')


def _try(robot: RobotTopics, command: Twist2D) -> dict[str, float]:
    """Return the motion in each direction, as a share of `TRY_S` of its command."""
    start, frame = (
        _pose(robot.odometry[-1][1]),
        robot.odometry[-1][1].child_frame_id or 'base_link',
    )

    def shares() -> dict[str, float]:
        end = _pose(robot.odometry[-1][1])
        walk = complex(end.x - start.x, end.y - start.y) * cmath.rect(1.0, -start.yaw) / SPEED**2
        turn = math.remainder(end.yaw - start.yaw, math.tau) / TURN_RATE**2
        return {
            name: (walk.real * one.vx + walk.imag * one.vy + turn * one.wz) / TRY_S
            for name, one in DIRECTIONS.items()
        }

    output = VelocityOutput(robot.session.node, robot.command_topic)
    try:
        until = time.monotonic() + LONGEST_TRY_S
        while max(shares().values()) < 1.0 and time.monotonic() < until:
            output.send(command, frame)
            robot.session.spin(PERIOD_S)
            _require_control(robot)
        return shares()
    finally:
        for _ in range(2 * ZEROS):  # The next try starts from rest.
            output.send(Twist2D(), frame)
            robot.session.spin(PERIOD_S)
        output.destroy()


def _pose(message: Odometry) -> Pose2D:
    if (pose := pose_from_msg(message.pose.pose)) is None:
        raise _UnmeasuredError('the pose was not finite', "fix the driver's odometry")
    return pose


def _judge(robot: RobotTopics, grace_s: float) -> Finding:
    silent = _walk(robot, grace_s)
    limit = f'lease_grace_s is {grace_s:g} s'
    if math.isinf(silent.stop_s):
        detail = f'the body still moved {grace_s + OVERTIME_S:g} s after the last command; {limit}'
        remedy = 'give the driver a command timeout well below lease_grace_s'
        return Finding(NAME, False, detail, remedy)
    stood = f'stood {silent.stop_s:.2f} s after the last command'
    if silent.stop_s <= grace_s:
        return Finding(NAME, True, f'the body {stood}; {limit}')
    robot.session.spin(OVERTIME_S)  # to start from rest, with fresh odometry
    _require_control(robot)
    told = _walk(robot, grace_s, zero_after_s=silent.commanded_s + grace_s)
    shorter_s = (told.distance_m - silent.distance_m) / SPEED
    timeout_s = max(told.commanded_s - silent.commanded_s - shorter_s, 0.0)
    detail = f'the body began to brake about {timeout_s:.1f} s, and {stood}; {limit}'
    if timeout_s + PERIOD_S <= grace_s and math.isfinite(told.stop_s):
        return Finding(NAME, True, detail)
    remedy = "shorten the driver's command timeout, or raise lease_grace_s in the team file"
    return Finding(NAME, False, detail, remedy)


def _require_control(robot: RobotTopics) -> None:
    """Another sender's velocities, such as an idle robot's zeros, would falsify the result."""
    node, topic = robot.session.node, robot.command_topic
    statuses = node.get_publishers_info_by_topic(f'{robot.namespace}/{names.STATUS}')
    is_listed = (names.SKILLS_NODE, robot.namespace) in node.get_node_names_and_namespaces()
    if is_listed or not all(map(is_named, statuses)):
        raise _UnmeasuredError(
            f'muster_robot is running, and sends its own velocities on {topic}',
            "stop this robot's muster_robot, keep its driver running, and check again",
        )
    senders = {one.node_name for one in node.get_publishers_info_by_topic(topic)}
    if others := ', '.join(sorted(senders - {node.get_name()})):
        raise _UnmeasuredError(f'{topic} is also published by {others}', f'stop {others} first')
    if robot.is_fallen:
        raise _UnmeasuredError('the robot has fallen', 'stand it up')
    if time.monotonic() - robot.odometry[-1][0] > LONGEST_GAP_S:
        raise _UnmeasuredError('the odometry fell silent', 'publish it at all times, also at rest')


def _walk(robot: RobotTopics, grace_s: float, zero_after_s: float | None = None) -> _Walk:
    """Walk `WALK_M` and fall silent; or walk for `zero_after_s` and command a stop."""
    first, frame = len(robot.odometry) - 1, robot.odometry[-1][1].child_frame_id or 'base_link'
    output = VelocityOutput(robot.session.node, robot.command_topic)
    far_m, long_s = (WALK_M, WALK_S) if zero_after_s is None else (math.inf, zero_after_s)
    try:
        ended = started = time.monotonic()
        while _track(robot, first)[-1][1] < far_m and time.monotonic() - started < long_s:
            output.send(Twist2D(SPEED, 0.0, 0.0), frame)
            ended = time.monotonic()
            robot.session.spin(PERIOD_S)
            _require_control(robot)
        if (walked := _track(robot, first)[-1][1]) < WALK_M:
            raise _UnmeasuredError(
                f'the body advanced only {walked:.2f} m in {long_s:.1f} s at {SPEED:g} m/s',
                'put it in walking mode, release its emergency stop, clear its way, and check '
                'that its odometry follows it',
            )
        if zero_after_s is not None:
            ended = time.monotonic()
        while time.monotonic() < ended + grace_s + OVERTIME_S:
            if zero_after_s is not None:
                output.send(Twist2D(), frame)
            robot.session.spin(PERIOD_S)
            _require_control(robot)
        track = _without_recoil([(at - ended, along) for at, along in _track(robot, first)])
        return _Walk(ended - started, stop_time(track), track[-1][1])
    finally:
        for _ in range(ZEROS):
            output.send(Twist2D(), frame)
            time.sleep(PERIOD_S)
        output.destroy()


def _track(robot: RobotTopics, first: int) -> Track:
    poses = [(at, _pose(message)) for at, message in robot.odometry[first:]]
    origin = poses[0][1]
    cos, sin = math.cos(origin.yaw), math.sin(origin.yaw)
    return [(at, (one.x - origin.x) * cos + (one.y - origin.y) * sin) for at, one in poses]


def _without_recoil(track: Track) -> Track:
    times, distances = zip(*track, strict=True)
    if max(distances) - distances[-1] > RECOIL_M:
        return track
    return list(zip(times, accumulate(distances, max), strict=True))


def stop_time(track: Track) -> float:
    """The time, not before 0, from which the track stays at its end; inf if it still moves."""
    end_s, end_m = track[-1]
    for (after_s, after_m), (before_s, before_m) in pairwise(reversed(track)):
        if (left := abs(end_m - before_m)) > STANDING_M:
            # The last centimetres are taken at the speed of this step, and at least half `SPEED`.
            speed = max(abs(after_m - before_m) / max(after_s - before_s, 1e-6), SPEED / 2)
            stood_s = max(before_s + left / speed, after_s, 0.0)
            return stood_s if end_s - stood_s > OVERTIME_S / 4 else math.inf
    return 0.0
