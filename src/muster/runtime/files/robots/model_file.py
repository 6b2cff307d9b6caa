# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robot model files: one kind of humanoid, for the simulator and for the team's defaults."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

from pydantic import ConfigDict, Field, model_validator

from muster.runtime.files.robots.urdf import Urdf
from muster.runtime.files.share import find_config
from muster.runtime.files.yaml_file import Strict, read_yaml
from muster.runtime.paths import path_beside

Metres = Annotated[float, Field(ge=-3, le=3)]
Length = Annotated[float, Field(gt=0, le=3)]
Point = tuple[Metres, Metres, Metres]
Armature = Annotated[float, Field(ge=1e-4, le=10)]
Posture = dict[str, Annotated[float, Field(ge=-7, le=7)]]


class _Finite(Strict):
    model_config = ConfigDict(allow_inf_nan=False)


class WalkingPolicyEntry(_Finite):
    """A network that the robot can walk by."""

    name: str = Field(min_length=1)
    model: str = Field(min_length=1)
    """An `.onnx` or `.npz` file."""
    typical_s: float = Field(default=0.004, gt=0, le=0.01)
    """[s] Of a call on the robot's simulated computer. One that takes over 0.01 s there is late.
    Above 50 Hz, that limit and the default shrink with the gait's period."""
    speed_factor: float = Field(default=1.0, ge=0, le=1)
    """Share of its speed that the robot may use with it."""
    batch: bool = False
    """The first policy is called for all robots at once. Each layer must take several rows, and it
    can have no state."""


class Feet(_Finite):
    """The links that the robot stands on."""

    left: str
    """A link that a joint moves."""
    right: str
    """Likewise."""
    sole_size: tuple[Length, Length, Length] | None = None
    """[m] Of a box that replaces the collision shapes of each foot, which is quicker."""
    sole_center: Point = (0.0, 0.0, 0.0)
    """[m] Of that box, in the frame of the foot."""


class Hands(_Finite):
    """Where a parcel is held."""

    link: str = ''
    """The torso, which carries parcels and is pushed; by default the base link."""
    at: Point = (0.32, 0.0, 0.12)
    """[m] The centre of a parcel, in the frame of that link."""


class Seat(_Finite):
    """How the robot sits on a stool."""

    base_height_m: Length
    """[m] Of the base link while it sits."""
    back_m: Metres
    """[m] By which the base is then behind where it stood."""
    posture: Posture
    """[rad] By joint, for those that bend."""


class ModelFile(_Finite):
    """One kind of humanoid; docs/reference/files.md describes the fields."""

    urdf: str = Field(min_length=1)
    """A URDF or xacro file; also `package://name/path`."""
    xacro_args: dict[str, str] = Field(default_factory=dict)
    """Values by name."""
    packages: dict[str, str] = Field(default_factory=dict)
    """The folder of each ROS package that is not installed."""
    gait: str = ''
    """The [gait file](docs/reference/files.md#gait-files) of its policies, which also gives its
    posture."""
    policies: tuple[WalkingPolicyEntry, ...] = ()
    """What it walks by, best first. Without any, it is simulated only kinematically."""
    ladder: str = Field(default='walk', pattern='^[a-z][a-z0-9_]*$')
    """The name of those policies in events."""
    base_height_m: Length
    """[m] Of the base link above the floor, in its posture."""
    fallen_height_m: Length | None = None
    """[m] A lower base has fallen; by default 0.58 of `base_height_m`."""
    feet: Feet
    hands: Hands = Field(default_factory=Hands)
    camera: Point = (0.12, 0.0, 0.48)
    """[m] In the frame of the base link."""
    seat: Seat | None = None
    """Without it, the robot does not sit."""
    radius_m: float | None = Field(default=None, gt=0, le=2)
    """[m] As in [`body`](docs/reference/files.md#body); by default the team's."""
    height_m: Length | None = None
    """[m] Likewise."""
    deceleration: float | None = Field(default=None, ge=0.05)
    """[m/s^2] With which it can always brake. A team that states none takes the lowest of its
    models."""
    battery_j: float | None = Field(default=None, gt=0)
    """[J] As in [`motion`](docs/reference/files.md#motion); by default the team's."""
    posture: Posture = Field(default_factory=dict)
    """[rad] By joint, for those that the gait leaves out; by default 0."""
    armature: Armature = 0.03
    """[kg m²] The inertia of a rotor, seen through its gear."""
    armatures: dict[str, Armature] = Field(default_factory=dict)
    """By joint, where it differs."""
    armature_scale: float = Field(default=1.0, gt=0, le=100)
    """Multiplies all of them, which allows longer physics steps."""
    physics_steps: int | None = Field(default=None, ge=3, le=60, multiple_of=3)
    """Physics steps per 20 ms, a multiple of 3. Setting it speeds up the simulation, because joint
    springs are then updated only every 20 ms. Stiff joints become unstable with that; leave it out
    to derive the steps from the gains."""

    def description(self, folder: Path) -> Urdf:
        """Given the folder of this file."""
        packages = tuple((name, path_beside(folder, path)) for name, path in self.packages.items())
        return Urdf(self.urdf, folder, packages, tuple(self.xacro_args.items()))

    @model_validator(mode='after')
    def _fields_go_together(self) -> ModelFile:
        if self.policies and not self.gait:
            raise ValueError('policies: name the gait file that describes them in `gait`')
        if len({one.name for one in self.policies}) < len(self.policies):
            raise ValueError('policies: two have the same name; rename one')
        if (self.fallen_height_m or 0.0) >= self.base_height_m:
            raise ValueError('fallen_height_m: must be less than base_height_m')
        return self


def read_model(name: str, beside: Path | None = None) -> tuple[ModelFile, Path]:
    """A model file and its path, by its path or its shipped name. Raises ConfigurationError."""
    path = find_config(name, 'robots', beside=beside)
    return read_yaml(path, ModelFile), path
