# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of `perception.py` that run real processes over DDS."""

from __future__ import annotations

import io
import itertools
import json
import signal
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np
from diagnostic_msgs.msg import DiagnosticStatus, KeyValue
from geometry_msgs.msg import Twist
from muster_msgs.srv import InferTensors
from nav_msgs.msg import Odometry
from numpy.typing import NDArray
from parts.perception.rig import GREY, PATIENCE_S, SHARE, Camera, Program, RunError, wait_for
from PIL import Image
from rclpy.node import Node
from rclpy.serialization import serialize_message

from muster.client import Client, NoTeamError
from muster.models.serving.ladder_file import LadderFile
from muster.ros.base import qos
from muster.runtime.files.team_file import read_team

FEET = 0.25
"""Share of a person's width and height by which found feet may be off."""
JPEG_QUALITY = 80
ROBOT = 'import sys; from muster.ros.robot_process import main; sys.exit(main())'
STEP_S, COMMAND_TIMEOUT_S, WATCH_S = 0.05, 0.3, 3.0


@dataclass(frozen=True)
class Scene:
    """A photograph at the camera's size, and the corners of its people as shares of that."""

    pixels: NDArray[np.uint8]
    people: NDArray[np.float64]


@dataclass
class Showing:
    """What a node did with some scenes."""

    found: int = 0
    results: int = 0
    cpu_s: float = 0.0
    seconds: float = 0.0
    ages: list[float] = field(default_factory=list)
    rungs: Counter[str] = field(default_factory=Counter)


def show(
    camera: Camera, program: Program, scenes: Sequence[Scene], deadline_s: float, into: Showing
) -> None:
    """Show each scene for one deadline. The node is idle before, and is again afterwards."""
    first, first_rung, used_s, began_at = (
        len(camera.results),
        len(camera.rungs),
        program.cpu_s(),
        time.monotonic(),
    )
    for number, scene in enumerate(scenes):
        camera.shown = number, scene.pixels
        time.sleep(max(0.0, began_at + (number + 1) * deadline_s - time.monotonic()))
    camera.shown = None
    ended_at = time.time()
    quiet_s = 1.2 * max([deadline_s, *(x.heard_at - x.taken_at for x in camera.results[first:])])
    wait_for(lambda: time.time() > max(ended_at, camera.results[-1].heard_at) + quiet_s, 'rest')
    results, best = camera.results[first:], Counter[int]()
    for one in results:
        if one.scene >= 0 and one.heard_at - one.taken_at <= deadline_s:
            best[one.scene] = max(best[one.scene], _found(scenes[one.scene].people, one.feet))
    into.found += best.total()
    into.results += len(results)
    into.cpu_s += program.cpu_s() - used_s
    into.seconds += time.monotonic() - began_at
    into.ages += [one.heard_at - one.taken_at for one in results]
    into.rungs.update(camera.rungs[first_rung:])


def show_throttled(
    camera: Camera, program: Program, scenes: Sequence[Scene], deadline_s: float
) -> Showing:
    """The throttle begins with the first scene, so stepping down counts."""
    showing = Showing()
    with program.throttled():
        show(camera, program, scenes, deadline_s, showing)
    if (share := showing.cpu_s / showing.seconds) > 1.05 * SHARE:
        raise RunError(f'the throttle left it {share:.2f} of a processor')
    return showing


def recovery_s(camera: Camera, scenes: Sequence[Scene], ladder: LadderFile) -> float:
    """Return the time after a throttle until the best rung delivers again."""
    began_at, first = time.monotonic(), len(camera.rungs)
    for scene in itertools.cycle(scenes):
        camera.shown = -1, scene.pixels
        time.sleep(ladder.period_s)
        if ladder.rungs[0].name in camera.rungs[first:]:
            break
        if time.monotonic() > began_at + PATIENCE_S:
            raise RunError(f'the best rung did not come back: {Counter(camera.rungs[first:])}')
    camera.shown = None
    return time.monotonic() - began_at


def _found(people: NDArray[np.float64], feet: NDArray[np.float64]) -> int:
    """Pair people with reported feet, one to one."""
    left, found = list(feet), 0
    for x1, y1, x2, y2 in people:
        errors = [np.abs((one - ((x1 + x2) / 2, y2)) / (x2 - x1, y2 - y1)).max() for one in left]
        if errors and min(errors) <= FEET:
            del left[int(np.argmin(errors))]
            found += 1
    return found


def borrowed_bytes(
    node: Node, camera: Camera, program: Program, ladder: LadderFile, scenes: Sequence[Scene]
) -> tuple[int, int]:
    """Return the bytes of borrowed calls, and of their pictures as JPEG files.

    The benchmark plays a teammate with the full rung, and records what the throttled robot asks
    of it. The replies are those of the robot's own node to the same requests.
    """
    heard, requests = list[InferTensors.Request](), list[InferTensors.Request]()

    def record(
        request: InferTensors.Request, reply: InferTensors.Response
    ) -> InferTensors.Response:
        heard.extend([request] if request.inputs else [])
        reply.reason = 'the benchmark has no models'
        return reply

    node.create_service(InferTensors, '/r2/infer_tensors', record, qos_profile=qos.REQUESTS)
    statuses = node.create_publisher(DiagnosticStatus, '/r2/ladders', qos.DIAGNOSTICS)
    values = [
        KeyValue(key='rung', value=ladder.rungs[0].name),
        KeyValue(key='rung_number', value='0'),
    ]
    status = DiagnosticStatus(name=ladder.ladder, hardware_id='r2', values=values)
    timer = node.create_timer(0.5, lambda: statuses.publish(status))
    with program.throttled():
        for scene in scenes:
            camera.shown = -1, scene.pixels
            time.sleep(2 * ladder.period_s)
            heard.clear()
            wait_for(lambda: heard, 'a borrowed call', 60.0)
            requests.append(heard[0])
    timer.cancel()
    camera.shown, total, jpegs = None, 0, io.BytesIO()
    # The node still takes its last picture, and then keeps its time for its own camera.
    time.sleep(ladder.max_age_s + 3 * ladder.period_s)
    client = node.create_client(InferTensors, '/r1/infer_tensors', qos_profile=qos.REQUESTS)
    wait_for(client.service_is_ready, "the node's service")
    for scene, request in zip(scenes, requests, strict=True):
        total += len(serialize_message(request))
        request.asked_by, request.within_s = 'r2', 10 * ladder.deadline_s
        call = client.call_async(request)
        wait_for(call.done, 'a reply')
        if not (reply := call.result()).outputs:
            raise RunError(f'a borrowed call was refused: {reply.reason}')
        total += len(serialize_message(reply))
        Image.fromarray(scene.pixels).save(jpegs, 'JPEG', quality=JPEG_QUALITY)
    return total, jpegs.tell()


class Body:
    """Walks along x as it is told, within its deceleration, and stands without commands."""

    def __init__(self, node: Node, deceleration: float) -> None:
        self.x = self.speed = 0.0
        self._node, self._most = node, deceleration
        self._wanted, self._told_at, self._moved_at = 0.0, 0.0, time.monotonic()
        self._odometry = node.create_publisher(Odometry, '/r1/odom', 5)
        node.create_subscription(Twist, '/r1/cmd_vel', self._obey, 1)
        node.create_timer(STEP_S, self._move)

    def _obey(self, command: Twist) -> None:
        self._wanted, self._told_at = command.linear.x, time.monotonic()

    def _move(self) -> None:
        now = time.monotonic()
        step_s, self._moved_at = now - self._moved_at, now
        wanted = self._wanted if now - self._told_at < COMMAND_TIMEOUT_S else 0.0
        self.speed += max(-self._most * step_s, min(self._most * step_s, wanted - self.speed))
        self.x += self.speed * step_s
        message = Odometry()
        message.header.stamp, message.header.frame_id = (
            self._node.get_clock().now().to_msg(),
            'map',
        )
        message.pose.pose.position.x, message.twist.twist.linear.x = self.x, self.speed
        self._odometry.publish(message)


def walk_blind(
    node: Node, camera: Camera, inference: Program, ladder: LadderFile, file: Path
) -> dict[str, tuple[float, float]]:
    """Return for each fault the metres walked after `max_age_s`, and the braking distance."""
    folder = file.parent
    places = {'a': {'x': 0, 'y': 0}, 'b': {'x': 90, 'y': 0}}
    world = {'name': 'hall', 'bounds': [-3, -3, 93, 3], 'places': places, 'lanes': [['a', 'b']]}
    robot = {'name': 'r1', 'start': [0, 0, 0], 'ladders': [file.name]}
    team = {
        'team': 'perception',
        'world': 'world.yaml',
        'robots': [robot],
        'body': {'radius_m': 0.25, 'deceleration': 0.8},
        'skills': {'go_to': {}},
    }
    for name, content in (('world', world), ('team', team | {'coordination': {'timing': 'wifi'}})):
        (folder / f'{name}.yaml').write_text(json.dumps(content), encoding='utf-8')
    bounds = read_team(folder / 'team.yaml')[0].body_of()
    body, walked = Body(node, bounds.deceleration), {}
    words = '--team', folder / 'team.yaml', '--robot', 'r1', '--data', folder / 'data'
    camera.shown = -1, GREY
    with (
        Program(folder / 'robot.log', '-c', ROBOT, *words),
        Client(timeout=60) as client,
    ):

        def is_fit() -> bool:
            with suppress(NoTeamError):
                return bool((view := client.status().robots.get('r1')) and view.is_fit)
            return False

        wait_for(is_fit, 'a fit robot')
        for fault in ('camera', 'detector'):
            client.submit('go_to', ['b'])
            camera.shown = -1, GREY
            wait_for(lambda: body.speed > 0.4, 'a walking robot', 90.0)
            if fault == 'camera':
                camera.shown = None
            else:
                inference.send(signal.SIGSTOP, inference.tree())
            wait_for(
                lambda: time.time() > camera.results[-1].taken_at + ladder.max_age_s, 'max_age_s'
            )
            from_x, speed = body.x, body.speed
            time.sleep(WATCH_S)
            braking_m = speed * bounds.reaction_s + speed**2 / (2 * bounds.deceleration)
            walked[fault] = abs(body.x - from_x), braking_m
    return walked
