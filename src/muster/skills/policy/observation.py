# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Builds the inputs of a policy from sensor readings. Each has a first axis of size 1."""

from __future__ import annotations

import math
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.execution.policy_link import PolicyLink, Readings, Tensors
from muster.runtime.files.policy_entry import CameraEntry, PolicyEntry


def why_unusable(entry: PolicyEntry, readings: Readings) -> str:
    """Why a policy must not act on these readings, with the remedy; empty if it may."""
    topic, oldest = entry.joint_states, readings.now - entry.max_age_s
    if not readings.joints:
        return f'no joint positions arrive on {topic}; start the driver, or correct joint_states'
    for name in entry.observed_joints:
        if name not in readings.joints:
            known = ', '.join(sorted(readings.joints))
            return f'{topic} has no joint {name}; correct the team file: it has {known}'
        position, heard_at = readings.joints[name]
        if heard_at < oldest:
            return (
                f'the position of {name} on {topic} is {readings.now - heard_at:.1f} s old; '
                'check the driver, or raise max_age_s'
            )
        if not math.isfinite(position):
            return f'the position of {name} on {topic} is {position}; check the driver'
    for name, camera in entry.cameras.items():
        if readings.images.get(name, -math.inf) < oldest:
            return (
                f'no image has arrived on {camera.topic} for {entry.max_age_s:g} s; check the '
                'camera, or raise max_age_s'
            )
    return ''


def observe(link: PolicyLink, readings: Readings, prompt: str) -> Tensors:
    """The inputs by name, from usable readings. Raises ConfigurationError like `link.image`."""
    entry = link.entry
    state = [readings.joints[name][0] for name in entry.observed_joints]
    inputs: dict[str, NDArray[Any]] = {entry.state_input: np.array(state, np.float32)}
    for name, camera in entry.cameras.items():
        inputs[name] = _prepared(link.image(name), camera)
    if entry.prompt_input:
        inputs[entry.prompt_input] = np.frombuffer(prompt.encode(errors='replace'), np.uint8)
    return {name: one[None] for name, one in inputs.items()}


def _prepared(pixels: NDArray[np.uint8], camera: CameraEntry) -> NDArray[Any]:
    if camera.size is not None and camera.size != pixels.shape[:2]:
        from PIL import Image, ImageOps  # slow to import, and most robots have no policy

        image, size = Image.fromarray(pixels), camera.size[::-1]
        bilinear = Image.Resampling.BILINEAR
        pixels = np.asarray(
            ImageOps.pad(image, size, bilinear) if camera.pad else image.resize(size, bilinear)
        )
    if camera.format == 'float32_chw':
        return pixels.transpose(2, 0, 1).astype(np.float32) / np.float32(255)
    return pixels
