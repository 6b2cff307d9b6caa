# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What describes a kind of humanoid: where its files are, how it stands, what its motors weigh.

The kinds themselves are in `muster_sim.models`, one module each.

Robot descriptions and walking policies belong to the packages `holosoma` and `holosoma-inference`;
they are found in the installed packages and read, never imported and never copied.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.models.selection.ladder import Ladder

TICK_S = 0.02
"""[s] period of the walking policy (50 Hz), and of everything that is read or commanded."""
STEPS_PER_TICK = 3
"""Of the physics. With two, the arms of a G1 begin to swing by themselves."""
PHYSICS_STEP_S = TICK_S / STEPS_PER_TICK


@dataclass(frozen=True)
class Asset:
    """A file inside an installed Python package."""

    package: str
    path: str

    def locate(self) -> Path:
        """Its path on this machine; ConfigurationError when the package is not installed."""
        spec = find_spec(self.package)
        if spec is None or not spec.submodule_search_locations:
            raise ConfigurationError(
                f'the Python package {self.package!r} holds {self.path}, and is not installed; '
                'run `muster prepare`, or `make setup` in a checkout'
            )
        path = Path(spec.submodule_search_locations[0]) / self.path
        if not path.is_file():
            raise ConfigurationError(
                f'{path} is missing: requirements/robots.txt asks for another version of '
                f'{self.package!r}'
            )
        return path


@dataclass(frozen=True)
class JointDefaults:
    """What neither the robot description nor the policy file says about a joint."""

    posture: float
    """[rad] angle about which the policy acts."""
    armature: float
    """[kg m^2] inertia of the rotor, seen through the gear."""


@dataclass(frozen=True)
class RobotModel:
    """One kind of humanoid."""

    description: Asset
    """URDF."""
    networks: tuple[Asset, ...]
    """That it can walk by, one for each rung of `ladder`. The first is the policy that was trained
    for it, as ONNX with joint order, stiffness and damping in its metadata."""
    ladder: Ladder
    """How long its own computer takes for each, and what it may do by it."""
    joints: Mapping[str, JointDefaults]
    torso: str
    """Link that is pushed and that carries parcels; may be the base itself."""
    hold: tuple[float, float, float]
    """[m] centre of a held parcel, in the frame of the torso."""
    feet: tuple[str, ...]
    """Left and right; they get one box in place of their collision shapes: cheaper steps, same
    walk."""
    sole_size: tuple[float, float, float]
    sole_center: tuple[float, float, float]
    start_height: float
    """[m] of the base above the floor, standing in `posture`."""
    fallen_height: float
    """[m] a base below this height lies on the floor."""
    seated: Mapping[str, float]
    """[rad] where joints that bend for it are while it sits."""
    seat_height: float
    """[m] of the base then."""
    seat_back: float
    """[m] by which the base is then behind where it stood, with the feet where they were."""
    armature_scale: float
    """Armature is multiplied by it: with the true one this robot needs steps shorter than
    `PHYSICS_STEP_S`."""
    walking_gain: tuple[float, float, float]
    """Forward, sideways and turning velocity that the policy really walks with, per velocity asked
    of it."""
    angular_velocity_scale: float
    """Of the policy's observation."""
    joint_velocity_scale: float
    """Of the policy's observation."""

    @property
    def policy(self) -> Asset:
        """What it walks by at its best."""
        return self.networks[0]

    def __deepcopy__(self, memo: object) -> RobotModel:
        return self


def both_sides(
    stems: Mapping[str, JointDefaults], mirrored: frozenset[str] = frozenset()
) -> dict[str, JointDefaults]:
    """The left and right joints of a limb; `mirrored` stems change sign on the right."""
    joints = {}
    for side, sign in (('left', 1.0), ('right', -1.0)):
        for stem, defaults in stems.items():
            posture = defaults.posture * (sign if stem in mirrored else 1.0)
            joints[f'{side}_{stem}_joint'] = JointDefaults(posture, defaults.armature)
    return joints
