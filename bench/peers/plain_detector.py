# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A DETR node as one would write it without muster: rclpy, Pillow and ONNX Runtime.

Usage: plain_detector.py MODEL.onnx PERSON_CLASS MIN_SCORE. It takes the newest picture of
`/plain/camera/image_raw`, and publishes where people stand, as seen by the benchmark's camera.
"""

from __future__ import annotations

import sys

import numpy as np
import onnxruntime
import rclpy
from geometry_msgs.msg import Pose, PoseArray
from PIL import Image as Picture
from sensor_msgs.msg import Image

MEAN, STD = np.float32((0.485, 0.456, 0.406)), np.float32((0.229, 0.224, 0.225))
SIZE = 640, 480


def main(model: str, person: int, min_score: float) -> None:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = options.inter_op_num_threads = 1
    session = onnxruntime.InferenceSession(model, options, ['CPUExecutionProvider'])
    rclpy.init()
    node = rclpy.create_node('detector', namespace='/plain')
    publisher = node.create_publisher(PoseArray, 'neighbours', 1)

    def detect(image: Image) -> None:
        pixels = np.frombuffer(image.data, np.uint8).reshape(image.height, image.width, 3)
        if (image.width, image.height) != SIZE:
            pixels = np.asarray(Picture.fromarray(pixels).resize(SIZE))
        tensor = ((pixels / np.float32(255) - MEAN) / STD).transpose(2, 0, 1)[None]
        (logits,), (boxes,) = session.run(['logits', 'pred_boxes'], {'pixel_values': tensor})
        powers = np.exp(logits - logits.max(axis=1, keepdims=True))
        people = PoseArray(header=image.header)
        for x, y, _, height in boxes[powers[:, person] >= min_score * powers.sum(axis=1)].tolist():
            people.poses.append(pose := Pose())
            pose.position.x, pose.position.y = -1.0 - min(1.0, y + height / 2), -x
        publisher.publish(people)

    node.create_subscription(Image, 'camera/image_raw', detect, 1)
    rclpy.spin(node)


if __name__ == '__main__':
    main(sys.argv[1], int(sys.argv[2]), float(sys.argv[3]))
