# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks a ladder file. Rungs that have a sample or take pictures are tried, on the CPU.

The findings:

- Error: A rung cannot take the preprocessed picture or the sample, or the decoder cannot read its
  outputs.
- Error: `neighbours` names no label, or a topic's name is invalid or is that of another kind of
  topic.
- Warning: The camera needs positions and has no `mount`, so it depends on tf.
- Warning: A rung is slower than its deadline, or its results grow too old for `max_age_s`.
- Warning: Several robots read one absolute topic.

In a team file, mistakes in a ladder that takes no pictures are warnings. A valid topic on which
nobody publishes shows only on the robot, as an alert.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.models.selection.delivery import AGED_FACTOR
from muster.models.serving.ladder_file import LadderFile, locate_sample, read_ladder
from muster.models.serving.loaded_rungs import load_of
from muster.models.serving.picture_model import open_model
from muster.models.vision.settings import CameraSource, PreprocessEntry
from muster.sites.world_checks import Finding, Severity

TOPIC = re.compile(r'(~/|/)?[A-Za-z_]\w*(/[A-Za-z_]\w*)*', re.ASCII)
DEPTH_TOPIC = re.compile(r'(^|/)(depth|depth_registered|aligned_depth_to_color)/image\w*$')
COMPRESSED = ('compressed', 'compressedDepth')
UNREAD = ('camera_info', 'compressedDepth', 'theora', 'zstd', 'ffmpeg', 'points')
"""The last parts of topics beside a camera's pictures that carry no readable picture."""


def check_ladder(path: Path, robots: int = 1) -> Iterator[Finding]:
    """Check a file that so many robots use. Raises ConfigurationError if it cannot be read."""
    ladder, models = read_ladder(path)
    if ladder.camera:
        yield from _check_camera(ladder.camera, robots)
    if ladder.preprocess:
        yield from _check_preprocess(ladder.preprocess)
    if not (ladder.preprocess or ladder.sample):
        return
    seconds, problems = {}, dict[str, list[str]]()
    for rung, model in zip(ladder.rungs, models, strict=True):
        if rung.is_remote:
            continue
        load = load_of(ladder, rung, model, locate_sample(path, ladder), path.parent)
        try:
            # A provider may be absent here, or take many minutes to build an engine.
            loaded = open_model(replace(load, providers=(), provider_options=())).loaded()
        except ConfigurationError as error:
            problems.setdefault(' '.join(str(error).split()), []).append(rung.name)
            continue
        if rung.typical_s or not rung.providers:
            seconds[rung.name] = rung.typical_s or loaded.typical_s
    for problem, names in problems.items():
        yield Finding(Severity.ERROR, 'rung_fails', f'rung {", ".join(names)}: {problem}')
    yield from _check_times(ladder, seconds)


def _check_preprocess(settings: PreprocessEntry) -> Iterator[Finding]:
    """Some libraries state mean and std for pixels from 0 to 255. With scaled pixels, the model
    then runs without an error, and sees the same dark picture every time."""
    brightest = 255 * settings.scale
    for field, values in (('mean', settings.mean), ('std', settings.std)):
        if max(values) > 2 * brightest and field in settings.model_fields_set:
            yield Finding(
                Severity.WARNING,
                'pixel_range',
                f'preprocess.{field} is {list(values)}, but the scaled pixels run from 0 to '
                f'{brightest:.3g}; set `scale: 1` if it is meant for pixels from 0 to 255',
            )
            return


def _check_camera(camera: CameraSource, robots: int) -> Iterator[Finding]:
    for field, topic in (('topic', camera.topic), ('info', camera.info), ('depth', camera.depth)):
        named = f'camera.{field} is {topic!r}'
        if topic and (flaw := _topic_flaw(field, topic, camera)):
            yield Finding(Severity.ERROR, 'camera_topic', f'{named}, {flaw}')
        elif topic.startswith('/') and robots > 1:
            yield Finding(
                Severity.WARNING,
                'shared_camera',
                f'{named}, so all {robots} robots read the same camera; give a name within the '
                "robot's namespace, without the leading /",
            )
    if DEPTH_TOPIC.search(camera.topic):
        yield Finding(
            Severity.WARNING,
            'camera_topic',
            f'camera.topic is {camera.topic!r}, which by its name carries depth; name the colour '
            'picture there, and this one as camera.depth',
        )
    if camera.needs_positions and camera.mount is None:
        yield Finding(
            Severity.WARNING,
            'no_camera_mount',
            f"the camera has no mount, so positions need tf from the picture's optical frame to "
            f'{camera.base_frame}; publish that, or add `mount: {{height: 1.2, pitch: 0.3}}` with '
            "your robot's values",
        )


def _topic_flaw(field: str, topic: str, camera: CameraSource) -> str:
    last = topic.rpartition('/')[2]
    if not TOPIC.fullmatch(topic):
        return (
            'which is no ROS name; use letters, digits and underscores between single slashes, as '
            'in camera/image_raw'
        )
    if field == 'topic' and last in UNREAD:
        return (
            'which carries no Image or CompressedImage; name the picture, as in camera/image_raw'
        )
    if field != 'topic' and topic == camera.topic:
        return f'which is the picture itself; name its {field} topic, or leave that out'
    if field == 'depth' and last in (*COMPRESSED, *UNREAD):
        return 'but depth must be an uncompressed Image; name that, as in camera/depth/image_raw'
    return ''


def _check_times(ladder: LadderFile, seconds: Mapping[str, float]) -> Iterator[Finding]:
    """A result is oldest just before the next one comes: one period and one call."""
    for rung in (one for one in ladder.rungs if one.name in seconds):
        took_s, deadline_s = seconds[rung.name], ladder.deadline_s * rung.every
        oldest_s = ladder.period_s * rung.every + took_s
        if took_s > deadline_s:
            yield Finding(
                Severity.WARNING,
                'rung_too_slow',
                f'rung {rung.name} takes {took_s:.2g} s on this computer, but has {deadline_s:g} '
                's; raise deadline_s, or lower its size',
            )
        # From half of `max_age_s` the robot keeps to half its speed.
        needed_s = oldest_s * (2 if ladder.speed_factor_of(rung) > AGED_FACTOR else 1)
        if ladder.camera and ladder.limits_speed and needed_s > ladder.max_age_s:
            effect = 'stands' if oldest_s > ladder.max_age_s else 'slows to half its speed'
            yield Finding(
                Severity.WARNING,
                'max_age',
                f'results of rung {rung.name} grow {oldest_s:.2g} s old on this computer, but '
                f'max_age_s is {ladder.max_age_s:g}, so the robot {effect} between them; raise it '
                f"above {needed_s:.2g} by twice the camera's period, or lower period_s",
            )
