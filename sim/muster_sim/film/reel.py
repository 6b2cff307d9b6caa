# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The file `film.bin` of a run: how everything lay and stood, 12.5 times a simulated second.

The first line is the scene in JSON; frames of equal length follow, so a run that is cut short
loses no more than its last one. A team of four takes 10 kB a second.
"""

from __future__ import annotations

from pathlib import Path
from types import TracebackType

import msgspec
import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import World
from muster_sim import rotations
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import OBSTACLE_POINTS, Snapshot

EVERY_TICKS = 4
"""Between two frames."""
PERIOD_S = 0.08
"""[s] likewise."""


class Scene(msgspec.Struct, frozen=True):
    """What stays the same from frame to frame."""

    world: dict[str, object]
    """As in a world file."""
    robots: tuple[tuple[str, str], ...]
    """Name and model of each."""
    joints: int
    """Of each robot; 0 when legs were not recorded, as for hundreds of robots."""
    vehicles: tuple[tuple[str, float], ...] = ()
    """Name and radius [m] of each."""
    has_commands: bool = False
    """False in the films of release 0.4 and older."""

    @property
    def layout(self) -> np.dtype[np.void]:
        """That of one frame: the fields of a `Snapshot` of the same names."""
        world, robots = World.model_validate(self.world), len(self.robots)
        parcels = len(world.parcels)
        return np.dtype(
            [
                ('time_s', '<f8'),
                ('position', '<f4', (robots, 3)),
                ('orientation', '<f4', (robots, 4)),
                ('angles', '<f4', (robots, self.joints)),
                ('parcel_position', '<f4', (parcels, 3)),
                ('parcel_orientation', '<f4', (parcels, 4)),
                ('doors', '<f4', (len(world.doors),)),
                ('people', '<f4', (len(world.people), 3)),
                ('obstacles', '<f4', (OBSTACLE_POINTS, 2)),
                ('vehicles', '<f4', (len(self.vehicles), 3)),
                *([('command_ages', '<f4', (robots, 2))] if self.has_commands else []),
            ]
        )


class ReelWriter:
    """A context manager around the file.

    Raises
    ------
    ConfigurationError
        if it cannot be written.
    """

    def __init__(self, path: Path, setup: Setup, joints: int) -> None:
        robots = tuple((robot.name, robot.model) for robot in setup.robots)
        vehicles = tuple((one.name, one.traits.radius_m) for one in setup.vehicles)
        scene = Scene(
            setup.world.model_dump(mode='json'), robots, joints, vehicles, has_commands=True
        )
        self._frame = np.zeros((), scene.layout)
        try:
            path.write_bytes(msgspec.json.encode(scene) + b'\n')
            self._file = path.open('ab', buffering=0)
        except OSError as error:
            raise ConfigurationError(f'{path}: cannot be written ({error.strerror})') from error

    def __enter__(self) -> ReelWriter:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._file.close()

    def add(self, state: Snapshot) -> None:
        """Append a frame; OSError when the disk is full, for one."""
        frame = self._frame
        for name in frame.dtype.names or ():
            if name != 'obstacles':
                frame[name] = getattr(state, name)
        frame['obstacles'] = np.nan
        points = state.obstacles[:OBSTACLE_POINTS]
        frame['obstacles'][: len(points)] = points
        self._file.write(frame.tobytes())


def read_reel(path: Path) -> tuple[Scene, NDArray[np.void]]:
    """The scene and its frames, one record each.

    Raises
    ------
    ConfigurationError
        if the file cannot be read, or is no film.
    """
    try:
        head, _, body = path.read_bytes().partition(b'\n')
    except OSError as error:
        raise ConfigurationError(f'{path}: cannot be read ({error.strerror})') from error
    try:
        scene = msgspec.json.decode(head, type=Scene)
        layout = scene.layout
    except ValueError as error:
        raise ConfigurationError(f'{path} is not a film of a simulated run') from error
    frames = np.frombuffer(body, layout, len(body) // layout.itemsize)
    if not len(frames):
        raise ConfigurationError(f'{path} holds no frame: the run ended before it began')
    return scene, frames


def true_positions(
    path: Path, with_people: bool = False, with_states: bool = False
) -> tuple[list[str], NDArray[np.float64], NDArray[np.float32]]:
    """The robots' names, the time of each frame, and x and y of each robot in each frame.

    Levels lie side by side, so robots on different levels are far apart. `with_people` adds the
    positions of the people after those of the robots. `with_states` adds a row for each door, and
    a third column: the yaw of a robot or a person, or how far a door is open.
    """
    scene, frames = read_reel(path)
    bodies = ('position', 'people') if with_people else ('position',)
    positions = np.concatenate([frames[one][:, :, :2] for one in bodies], axis=1)
    if with_states:
        yaws = rotations.yaw(frames['orientation'].reshape(-1, 4)).reshape(len(frames), -1)
        states = np.hstack((yaws, *[frames['people'][:, :, 2]] * with_people, frames['doors']))
        positions = np.pad(positions, ((0, 0), (0, frames['doors'].shape[1]), (0, 0)))
        positions = np.dstack((positions, states))
    return [name for name, _ in scene.robots], frames['time_s'], positions


def command_ages(path: Path) -> tuple[list[str], NDArray[np.float64], NDArray[np.float32]]:
    """The robots' names, the time of each frame, and `Snapshot.command_ages` in each frame."""
    scene, frames = read_reel(path)
    if not scene.has_commands:
        raise ConfigurationError(f'{path} is from a release that recorded no commands')
    return [name for name, _ in scene.robots], frames['time_s'], frames['command_ages']
