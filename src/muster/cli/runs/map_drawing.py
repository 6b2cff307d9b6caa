# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the map for a recording. A dashboard publishes its markers, but none may be running."""

from __future__ import annotations

import asyncio
import contextlib
import threading
from collections import deque
from collections.abc import Callable, Iterator

from rclpy.serialization import serialize_message

from muster.dashboard.recording.channel import Channel
from muster.dashboard.server.follower import Follower
from muster.dashboard.web.audience import Audience
from muster.dashboard.web.floor import Floor, shipped_floor
from muster.ros.base.names import TEAM_MARKERS

MARKERS = Channel(
    TEAM_MARKERS, 'visualization_msgs/msg/MarkerArray', is_reliable=True, is_latched=True
)


@contextlib.contextmanager
def drawing(floor: Floor | None) -> Iterator[deque[bytes]]:
    """Follow the team on other threads. Their serialized markers appear in the queue.

    Parameters
    ----------
    floor : is drawn until the team has sent the world that it works with.
    """
    drawn: deque[bytes] = deque()
    floor_of: Callable[[str], Floor | None] = (lambda _: floor) if floor else shipped_floor
    follower = Follower(Audience(), floor_of, lambda one: drawn.append(serialize_message(one)))
    loop = asyncio.new_event_loop()
    following = loop.create_task(follower.follow())

    def run() -> None:
        with contextlib.closing(loop), contextlib.suppress(asyncio.CancelledError):
            loop.run_until_complete(following)

    thread = threading.Thread(target=run, name='drawing')
    thread.start()
    try:
        yield drawn
    finally:
        with contextlib.suppress(RuntimeError):  # It has failed, and its loop is closed.
            loop.call_soon_threadsafe(following.cancel)
        thread.join()
