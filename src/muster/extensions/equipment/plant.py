# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Opens the devices of an equipment file, and owns their connections."""

from __future__ import annotations

import asyncio
import importlib
import time
from collections.abc import Mapping
from contextlib import AsyncExitStack
from functools import lru_cache, partial
from pathlib import Path
from typing import TYPE_CHECKING

from muster.core.stations import StationCommand
from muster.extensions.equipment.device import Device, Reading, Transmission, UnreachableError
from muster.extensions.equipment.workcells import Workcell, kind_of
from muster.runtime.equipment_file import EquipmentFile, MappingEntry
from muster.runtime.files.yaml_file import with_lines

if TYPE_CHECKING:
    from muster.client.ros.ros_session import RosSession
    from muster.extensions.equipment.opc_ua import OpcUaDevice
    from muster.extensions.equipment.opc_ua_session import Session

SPIN_S = 0.01


class _Absent:
    """Stands for equipment that this member cannot serve, so that operators see the reason."""

    def __init__(self, reason: str) -> None:
        self._reason = reason

    async def read(self) -> Reading:
        raise UnreachableError(self._reason)

    async def prepare(self, command: StationCommand) -> list[Transmission]:
        raise UnreachableError(self._reason)

    async def verdict(self, command: StationCommand) -> None:
        return None


class Plant(AsyncExitStack):
    """The devices of all stations, as an asynchronous context manager.

    Parameters
    ----------
    environment : ROS variables that lead to the workcells.
    is_local : only servers on this computer may be used.
    """

    def __init__(
        self,
        equipment: EquipmentFile,
        path: Path,
        *,
        team: str,
        environment: Mapping[str, str],
        is_local: bool = False,
    ) -> None:
        super().__init__()
        self.equipment = equipment
        self._path, self._team = path, team
        self._environment, self._is_local = environment, is_local
        self._sessions: dict[str, Session] = {}
        self._mapped: dict[str, OpcUaDevice] = {}
        self._ros: RosSession | None = None
        self.devices: dict[str, Device] = {
            name: self._opc_ua(name, entry) if entry.server else self._workcell(entry)
            for name, entry in equipment.stations.items()
        }

    async def maintain(self) -> None:
        """Take in the workcells' messages, and close unused sessions. Call it regularly."""
        if self._ros is not None:
            self._ros.spin(SPIN_S)
        await asyncio.gather(*(one.close_if_idle() for one in self._sessions.values()))

    async def mistakes(self, station: str) -> list[str]:
        """Compare a station's mapping with its server."""
        return await self._mapped[station].mistakes() if station in self._mapped else []

    def _opc_ua(self, name: str, entry: MappingEntry) -> Device:
        server = self.equipment.servers[entry.server]
        if self._is_local and not server.is_local:
            return _Absent(
                f'a simulation does not command {server.url}; use a server on localhost, or '
                'allow the network'
            )
        try:
            from muster.extensions.equipment.opc_ua import OpcUaDevice
            from muster.extensions.equipment.opc_ua_session import Session
        except ImportError as error:
            return _Absent(f'OPC UA needs {error.name}; install muster with its extra [opcua]')
        if entry.server not in self._sessions:
            self._sessions[entry.server] = Session(server, self._path.parent)
            self.push_async_callback(self._sessions[entry.server].close)
        locate = lru_cache(partial(_located, self._path, name))
        self._mapped[name] = OpcUaDevice(self._sessions[entry.server], entry, locate)
        return self._mapped[name]

    def _workcell(self, entry: MappingEntry) -> Device:
        from muster.client.ros.ros_session import RosSession

        package = f'rmf_{kind_of(entry)}_msgs'
        try:
            messages = importlib.import_module(f'{package}.msg')
        except ImportError:
            return _Absent(f'{package} is missing; install it, and source its setup file')
        if self._ros is None:
            self._ros = self.enter_context(RosSession('muster_equipment', self._environment))
        return Workcell(self._ros.node, messages, entry, self._team, time.monotonic)


def _located(path: Path, station: str, message: str) -> str:
    return with_lines(path, [f'stations.{station}.{message}'])[0]
