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
    typical_s: float = Field(default=0.004, gt=0, le=0.01)
    """[s] of a call on the robot's simulated computer."""
    speed_factor: float = Field(default=1.0, ge=0, le=1)
    batch: bool = False
    """Every layer takes several rows, although the file declares one."""


class Feet(_Finite):
    """The links that the robot stands on."""

    left: str
    right: str
    sole_size: tuple[Length, Length, Length] | None = None
    """[m] of a box that replaces their collision shapes, which makes steps cheaper."""
    sole_center: Point = (0.0, 0.0, 0.0)


class Hands(_Finite):
    """Where a parcel is held."""

    link: str = ''
    """The torso, which is also where pushes act; empty for the base."""
    at: Point = (0.32, 0.0, 0.12)


class Seat(_Finite):
    """How the robot sits on a stool."""

    base_height_m: Length
    back_m: Metres
    """By which its base is behind where it stood."""
    posture: Posture


class ModelFile(_Finite):
    """One kind of humanoid; docs/reference/files.md describes the fields."""

    urdf: str = Field(min_length=1)
    xacro_args: dict[str, str] = Field(default_factory=dict)
    packages: dict[str, str] = Field(default_factory=dict)
    gait: str = ''
    policies: tuple[WalkingPolicyEntry, ...] = ()
    ladder: str = Field(default='walk', pattern='^[a-z][a-z0-9_]*$')
    base_height_m: Length
    fallen_height_m: Length | None = None
    feet: Feet
    hands: Hands = Field(default_factory=Hands)
    camera: Point = (0.12, 0.0, 0.48)
    seat: Seat | None = None
    radius_m: float | None = Field(default=None, gt=0, le=2)
    height_m: Length | None = None
    battery_j: float | None = Field(default=None, gt=0)
    posture: Posture = Field(default_factory=dict)
    armature: Armature = 0.03
    armatures: dict[str, Armature] = Field(default_factory=dict)
    armature_scale: float = Field(default=1.0, gt=0, le=100)
    physics_steps: int | None = Field(default=None, ge=3, le=60, multiple_of=3)

    def description(self, folder: Path) -> Urdf:
        """Given the folder of this file."""
        packages = tuple((name, folder / path) for name, path in self.packages.items())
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
