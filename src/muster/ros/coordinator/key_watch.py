# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Has a robot go by its key file as it is now, so that keys change while the team is at work."""

from __future__ import annotations

from rclpy.node import Node

from muster.core.coordinator.base.effects import Report, Warn
from muster.core.coordinator.peers.doorkeeper import Doorkeeper
from muster.core.trust.keyring import Keyring
from muster.core.types import ConfigurationError
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady_timer import steady_timer
from muster.runtime.access.key_file import KeyFile

PERIOD_S = 1.0
"""[s] between looks at the file."""


class KeyWatch:
    """Keeps the doorkeeper's keys up to date; without good new ones, the old ones stay."""

    def __init__(self, node: Node, file: KeyFile, fuse: Fuse, event_log: EventLog) -> None:
        self.doorkeeper = Doorkeeper(Keyring(file.keys))
        self._node = node
        self._file = file
        self._event_log = event_log
        self._is_in_trouble = False
        self._timer = steady_timer(node, PERIOD_S, fuse.guard(self._look))

    def destroy(self) -> None:
        self._node.destroy_timer(self._timer)

    def _look(self) -> None:
        try:
            if not self._file.has_changed():
                return
        except ConfigurationError as error:
            self._is_in_trouble = True
            text = f'{error}; the robot goes on with the keys that it had'
            self._event_log.warn(Warn('keys_unreadable', True, text))
            return
        if self._is_in_trouble:
            self._is_in_trouble = False
            self._event_log.warn(Warn('keys_unreadable', False, 'the keys can be read again'))
        self.doorkeeper.keyring = Keyring(self._file.keys)
        names = [key.name for key in self._file.keys.keys]
        self._event_log.tell(
            Report('keys_changed', detail=f'goes by {", ".join(names)}', data={'keys': names})
        )
