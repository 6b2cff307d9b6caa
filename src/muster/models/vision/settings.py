# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of a ladder file that describe pictures, decoders and cameras."""

from __future__ import annotations

from typing import Annotated, Literal

from pydantic import ConfigDict, Field

from muster.runtime.files.yaml_file import Strict

SIZE = r'^[1-9][0-9]{0,3}x[1-9][0-9]{0,3}$'
VISIBLE_M = 0.4
_Angle = Annotated[float, Field(ge=5, le=170)]
_Positive = Annotated[float, Field(gt=0)]


class PreprocessEntry(Strict):
    """How a picture becomes the input of a model."""

    model_config = ConfigDict(allow_inf_nan=False)

    size: str = Field(pattern=SIZE)
    """Width and height of the model's input, such as `640x480`."""
    resize: Literal['stretch', 'letterbox', 'crop', 'keep_aspect'] = 'stretch'
    """`stretch`; `letterbox` adds grey borders, as YOLO expects; `crop` takes the centre;
    `keep_aspect` keeps the picture's shape with as many pixels as `size` has, for a model that
    takes any size."""
    crop_share: float = Field(default=1.0, gt=0, le=1)
    """With `crop`, the share of the shorter side that is kept."""
    scale: float = Field(default=1 / 255, gt=0)
    """Factor for the pixel values, which run from 0 to 255."""
    mean: tuple[float, float, float] = (0.0, 0.0, 0.0)
    """Subtracted after scaling, in the order of `channels`."""
    std: tuple[_Positive, _Positive, _Positive] = (1.0, 1.0, 1.0)
    """The divisor after that."""
    channels: Literal['rgb', 'bgr', 'rgbd'] = 'rgb'
    """`rgb`, `bgr`, or `rgbd`, whose fourth channel is the depth in metres."""
    layout: Literal['nchw', 'nhwc'] = 'nchw'
    """The order of the axes: `nchw` or `nhwc`."""

    @property
    def pixels(self) -> tuple[int, int]:
        """The width and the height."""
        width, height = self.size.split('x')
        return int(width), int(height)


class DecoderEntry(Strict):
    """How the outputs of a model become detections."""

    name: str = Field(min_length=1)
    """`classes`, `detr`, `rt_detr`, `yolo`, `ultralytics_rt_detr`, or
    [your own](docs/reference/cameras.md#decoders) as `FILE.py:FUNCTION` or `MODULE:FUNCTION`."""
    labels: tuple[str, ...] = Field(min_length=1)
    """The name of each class, by its number."""
    min_score: float = Field(default=0.5, ge=0, le=1)
    """[0..1] Detections with a lower score are dropped."""


class MountEntry(Strict):
    """Where a camera is fixed on a robot that stands upright."""

    model_config = ConfigDict(allow_inf_nan=False)

    height: float = Field(gt=0)
    """[m] Above the floor."""
    x: float = 0.0
    """[m] Ahead of the robot's centre."""
    y: float = 0.0
    """[m] To its left."""
    pitch: float = Field(default=0.0, ge=-1.6, le=1.6)
    """[rad] Downwards."""
    yaw: float = Field(default=0.0, ge=-6.3, le=6.3)
    """[rad] To the left."""
    sway: float = Field(default=0.035, ge=0, le=0.5)
    """[rad] By which the gait tilts the camera. While the robot walks, people are placed nearer
    by that."""


class CameraSource(Strict):
    """The camera whose pictures the inference node gives to a ladder."""

    model_config = ConfigDict(allow_inf_nan=False)

    topic: str = Field(min_length=1)
    """Of `sensor_msgs/Image` or `CompressedImage`, relative to the robot's namespace."""
    info: str = ''
    """The topic of its `CameraInfo`; by default `camera_info` beside the picture."""
    rectified: bool | None = None
    """Whether the picture is rectified. By default its name tells, as `image_rect` or
    `image_raw`."""
    depth: str = ''
    """The topic of a depth `Image`. It is aligned with the picture, or has its own `camera_info`
    beside it. Without it, things are taken to stand on the floor."""
    mount: MountEntry | None = None
    """Without it, tf leads from the picture's optical frame to `base_frame`."""
    fov_deg: tuple[_Angle, _Angle] | None = None
    """The picture's field of view, across and down. `muster check` draws the view with it; the
    robot reads `CameraInfo`."""
    base_frame: str = 'base_footprint'
    """The frame on the floor beneath the robot."""
    neighbours: tuple[str, ...] = ()
    """The labels that are published on `neighbours`, such as `[person]`. The robot keeps away from
    them, and stands while the ladder has no fresh result."""
    visible_m: float = Field(default=VISIBLE_M, ge=0, le=1.6)
    """[m] How much of a person's height the detector must see. A larger value shortens the floor
    that counts as seen."""
    sightings: bool = False
    """Publish all detections on `sightings`, for skills that look for something."""
    max_age_s: float | None = Field(default=None, gt=0)
    """[s] The robot is blind when the newest result is from an older picture, and keeps to half
    its speed after half that time. By default, twice the period and the deadline of the slowest
    rung."""

    @property
    def needs_positions(self) -> bool:
        return bool(self.neighbours or self.sightings)

    @property
    def info_topic(self) -> str:
        """`info`, or the name that image_transport derives."""
        return self.info or _info_beside(self.topic)

    @property
    def depth_info_topic(self) -> str:
        """Where the depth may have a calibration of its own; empty without a depth."""
        return self.depth and _info_beside(self.depth)


def _info_beside(topic: str) -> str:
    folder, _, _ = topic.removesuffix('/compressed').rpartition('/')
    return f'{folder}/camera_info' if folder else 'camera_info'
