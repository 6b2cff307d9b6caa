# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a picture to detections, without ROS: picture files, preprocessing, decoders, positions.

A picture ladder takes the bytes of a picture file, and each rung prepares and decodes for itself.
Rungs of any resolution therefore share one input and one output, and a teammate can be sent a
JPEG.

May import `core`, `runtime` and the layers of `models` below it.
"""
