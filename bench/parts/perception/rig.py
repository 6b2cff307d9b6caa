# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The camera, the processes and the throttle of `perception.py`."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import psutil
from diagnostic_msgs.msg import DiagnosticStatus
from muster_msgs.msg import PeopleReading
from numpy.typing import NDArray
from rclpy.node import Node
from rclpy.qos import qos_profile_sensor_data
from sensor_msgs.msg import CameraInfo, Image

WIDTH, HEIGHT, FRAME_S = 640, 480, 0.2
MOUNT = {'height': 1.0}
FOCAL, HORIZON = 1.0, 0.001
INFO = CameraInfo(
    width=WIDTH,
    height=HEIGHT,
    k=[FOCAL * WIDTH, 0.0, WIDTH / 2, 0.0, FOCAL * HEIGHT, HORIZON * HEIGHT, 0.0, 0.0, 1.0],
)
"""With this mount and calibration, a position tells where in the picture a person's feet are."""
GREY = np.full((HEIGHT, WIDTH, 3), 128, np.uint8)
SHARE, CYCLE_S = 1 / 3, 0.06
PATIENCE_S = 120.0


class RunError(Exception):
    """A part of the run did not do what the measurement rests on."""


def wait_for(condition: Callable[[], object], what: str, seconds: float = PATIENCE_S) -> None:
    until = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > until:
            raise RunError(f'{what} did not come within {seconds:g} s')
        time.sleep(0.05)


class Program(contextlib.AbstractContextManager['Program']):
    """A Python process with its descendants."""

    def __init__(self, log: Path, *arguments: str | Path) -> None:
        with log.open('w') as file:
            self._process = subprocess.Popen(
                [sys.executable, *arguments], stdout=file, stderr=file, start_new_session=True
            )

    def __exit__(self, *_: object) -> None:
        self.send(signal.SIGKILL, self.tree())
        self._process.wait()

    def tree(self) -> list[psutil.Process]:
        root = psutil.Process(self._process.pid)
        return [root, *root.children(recursive=True)]

    def cpu_s(self) -> float:
        """Return the processor time so far, with that of children that have ended."""
        total = 0.0
        for one in self.tree():
            with contextlib.suppress(psutil.NoSuchProcess):
                total += sum(one.cpu_times()[:4])
        return total

    @staticmethod
    def send(number: int, processes: list[psutil.Process]) -> None:
        for one in processes:
            with contextlib.suppress(ProcessLookupError):
                os.kill(one.pid, number)

    @contextlib.contextmanager
    def throttled(self) -> Iterator[None]:
        """Confine it to one processor, and stop it for two thirds of each cycle."""
        cores, is_over = os.sched_getaffinity(0), threading.Event()

        def cycle() -> None:
            while not is_over.is_set():
                self.send(signal.SIGSTOP, tree)
                stopped_at = time.monotonic()
                tree[:] = self.tree()
                time.sleep(max(0.0, stopped_at + (1 - SHARE) * CYCLE_S - time.monotonic()))
                self.send(signal.SIGCONT, tree)
                time.sleep((time.monotonic() - stopped_at) * SHARE / (1 - SHARE))

        self._pin({max(cores)})
        tree, thread = self.tree(), threading.Thread(target=cycle)
        thread.start()
        try:
            yield
        finally:
            is_over.set()
            thread.join()
            self._pin(cores)

    def share_priority(self) -> None:
        """Give it the benchmark's nice value. Model processes do not inherit a negative one."""
        for one in self.tree():
            for thread in one.threads():
                os.setpriority(os.PRIO_PROCESS, thread.id, os.nice(0))

    def _pin(self, cores: set[int]) -> None:
        for one in self.tree():
            with contextlib.suppress(psutil.NoSuchProcess, ProcessLookupError):
                for thread in one.threads():
                    os.sched_setaffinity(thread.id, cores)


@dataclass(frozen=True)
class Result:
    """One message on `people_readings`. Times are [s] on the wall clock."""

    taken_at: float
    heard_at: float
    scene: int
    feet: NDArray[np.float64]
    """Of each person, as shares of the picture's width and height."""


class Camera:
    """Publishes raw pictures in a robot's namespace, and records what is found in them."""

    def __init__(self, node: Node, robot: str) -> None:
        self.shown: tuple[int, NDArray[np.uint8]] | None = None
        """The number of a scene and its pixels; None stops the camera."""
        self.results: list[Result] = []
        self.rungs: list[str] = []
        """Those that have delivered, by each status."""
        self._node, self._frames = node, list[tuple[float, int]]()
        sensors = qos_profile_sensor_data
        self._images = node.create_publisher(Image, f'/{robot}/camera/image_raw', 1)
        self._infos = node.create_publisher(CameraInfo, f'/{robot}/camera/camera_info', sensors)
        node.create_subscription(PeopleReading, f'/{robot}/people_readings', self._hear, sensors)
        node.create_subscription(DiagnosticStatus, f'/{robot}/ladders', self._note, sensors)
        node.create_timer(FRAME_S, self._publish)

    @property
    def is_watched(self) -> bool:
        return bool(self._images.get_subscription_count())

    def _publish(self) -> None:
        if (shown := self.shown) is not None:
            self._send(shown)

    def latency_s(self, pixels: NDArray[np.uint8]) -> float:
        """Return the time from one picture to its result, while the camera is stopped."""
        before = len(self.results)
        self._send((-1, pixels))
        wait_for(lambda: len(self.results) > before, 'the result of a single picture')
        return self.results[-1].heard_at - self.results[-1].taken_at

    def _send(self, shown: tuple[int, NDArray[np.uint8]]) -> None:
        image = Image(width=WIDTH, height=HEIGHT, step=3 * WIDTH, encoding='rgb8')
        image.data.frombytes(shown[1].tobytes())
        image.data[0] = len(self._frames) % 256  # A real sensor never repeats a picture.
        image.header.stamp = self._node.get_clock().now().to_msg()
        self._frames.append((time.time(), shown[0]))
        self._infos.publish(INFO)
        self._images.publish(image)

    def _hear(self, message: PeopleReading) -> None:
        stamp_s = message.stamp.sec + 1e-9 * message.stamp.nanosec
        taken_at, scene = min(self._frames, key=lambda frame: abs(frame[0] - stamp_s))
        people = message.people
        spots = [(x.farthest_x, x.farthest_y) if x.is_bound else (x.x, x.y) for x in people]
        feet = [(0.5 - FOCAL * y / x, HORIZON + FOCAL * MOUNT['height'] / x) for x, y in spots]
        self.results.append(Result(taken_at, time.time(), scene, np.reshape(feet, (-1, 2))))

    def _note(self, status: DiagnosticStatus) -> None:
        self.rungs += [one.value for one in status.values if one.key == 'delivered']
