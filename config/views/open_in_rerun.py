# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shows the robots of a recording in Rerun.

    pip install rerun-sdk mcap mcap-ros2-support pyyaml
    python open_in_rerun.py RECORDING [OUTPUT.rrd]

Rerun reads `/tf` by itself, but does not know that a robot's frames begin with its name. The
meshes are read from where the simulator had them.
"""

from __future__ import annotations

import re
import sys
import tempfile
from pathlib import Path

import rerun as rr
import rerun.blueprint as layout
import yaml
from mcap.reader import make_reader
from mcap_ros2.decoder import DecoderFactory

DESCRIPTION = '/robot_description'


def descriptions(file: Path) -> dict[str, str]:
    """The URDF of each robot, by its name."""
    with file.open('rb') as stream:
        reader = make_reader(stream, decoder_factories=[DecoderFactory()])
        summary = reader.get_summary()
        topics = {one.topic for one in summary.channels.values()} if summary else set()
        wanted = [topic for topic in topics if topic.endswith(DESCRIPTION)]
        if '/tf' not in topics or not wanted:
            sys.exit(f'{file} has no /tf or no descriptions: record a simulator that has tf2_msgs')
        return {
            one.channel.topic.removesuffix(DESCRIPTION).strip('/'): one.decoded_message.data
            for one in reader.iter_decoded_messages(topics=wanted)
        }


def show_robot(name: str, urdf: str) -> None:
    """Without the joints, which would stand still in place of those of `/tf`."""
    with tempfile.NamedTemporaryFile('w', suffix='.urdf', encoding='utf-8') as file:
        file.write(re.sub('<collision.*?</collision>', '', urdf, flags=re.DOTALL))
        file.flush()
        tree = rr.urdf.UrdfTree.from_file_path(file.name, f'scene/{name}', frame_prefix=f'{name}/')
        rr.send_chunks(tree.stream(include_joint_transforms=False))


def show_boxes(world: Path) -> None:
    """The shelves and tables of the recorded world."""
    boxes = yaml.safe_load(world.read_bytes()).get('boxes', []) if world.exists() else []
    shapes = rr.Boxes3D(
        centers=[(*one['center'], one['size'][2] / 2) for one in boxes],
        sizes=[one['size'] for one in boxes],
        rotations=[rr.RotationAxisAngle((0, 0, 1), one.get('yaw', 0.0)) for one in boxes],
    )
    rr.log('scene/boxes', shapes, rr.CoordinateFrame('map'), static=True)


def main(recording: str, output: str = '') -> None:
    files = sorted(Path(recording).glob('*.mcap'))
    if not files:
        sys.exit(f'{recording} has no MCAP files: name the folder that `muster record` wrote')
    robots = descriptions(files[0])
    rr.init('muster', spawn=not output)
    if output:
        rr.save(output)
    for name, urdf in robots.items():
        show_robot(name, urdf)
    show_boxes(files[0].with_name('recorded_world.yaml'))
    for file in files:
        rr.log_file_from_path(file)
    view = layout.Spatial3DView(
        contents='scene/**',
        background=(215, 220, 225),
        spatial_information=layout.SpatialInformation(target_frame='map'),
    )
    rr.send_blueprint(layout.Blueprint(view, collapse_panels=True))


if __name__ == '__main__':
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])
