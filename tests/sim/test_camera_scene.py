# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""People wear pictures, cameras have a size and a rate, and a camera ladder gets no help."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock

import numpy as np
import pytest
import yaml
from PIL import Image

from muster.core.types import ConfigurationError
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.respondent import Respondent
from muster.models.vision.pictures import from_depth, from_rgb, size_of
from muster.models.vision.positions import Lens, mounted, position
from muster.runtime.files.share import find_config
from muster.skills.sightings import KINDS, Sighting
from muster_sim.bodies.head_camera import HeadCamera
from muster_sim.ros.camera_port import CameraPort
from muster_sim.ros.robot_port import TOPICS, Body
from muster_sim.setup_file import read_setup
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot
from muster_sim.world import World

pytestmark = pytest.mark.physics


def setup_with(folder: Path, picture: str = '', **own: object) -> Setup:
    """Robot `a` has a camera ladder, and `b` has none. A person stands 3 m before `a`."""
    world = {
        'name': 'hall',
        'bounds': [-8, -8, 8, 8],
        'places': {'here': {'x': 3, 'y': 0}, 'there': {'x': 6, 'y': 0}},
        'lanes': [['here', 'there']],
        'people': [{'places': ['there', 'here'], 'picture': picture}],
    }
    robots = [
        {'name': 'a', 'start': [0, 0, 0], 'tier': 'kinematic', 'ladders': ['head_people'], **own},
        {'name': 'b', 'start': [-1, 0, 0], 'tier': 'kinematic'},
    ]
    team = {'team': 't', 'world': 'hall.yaml', 'robots': robots, 'skills': {'go_to': {}}}
    (folder / 'hall.yaml').write_text(yaml.safe_dump(world))
    (folder / 'team.yaml').write_text(yaml.safe_dump(team))
    return read_setup(str(folder / 'team.yaml'), None, 0, 8.0)


def first_state(setup: Setup) -> Snapshot:
    world = World(setup)
    state = world.snapshot()
    world.close()
    return replace(state, people=np.array([(3.0, 0.0, 0.0)]))


@pytest.mark.parametrize('yaw', [0.0, 1.6, 3.1])
def test_a_picture_is_upright_and_faces_the_camera(tmp_path: Path, yaw: float) -> None:
    picture = Image.new('RGB', (40, 100), 'blue')
    picture.paste('red', (0, 0, 20, 50))
    picture.save(tmp_path / 'person.jpg')
    setup = setup_with(tmp_path, 'person.jpg')
    camera = HeadCamera(setup.world, 2)
    state = replace(first_state(setup), people=np.array([(3.0, 0.0, yaw)]))
    seen = camera.look(0, state, (320, 240))
    camera.close()
    red, blue = (
        np.argwhere((seen.color[..., x] > 120) & (seen.color[..., 1] < 40)) for x in (0, 2)
    )
    assert len(blue) == pytest.approx(3 * len(red), rel=0.25) and len(red) > 1000
    assert (red.mean(axis=0) < blue.mean(axis=0)).all()


@pytest.mark.parametrize(
    ('name', 'told'),
    [('none.png', 'No such file'), ('text.png', 'no whole picture'), ('wide.png', 'crop it')],
)
def test_a_wrong_picture_is_refused_with_its_remedy(tmp_path: Path, name: str, told: str) -> None:
    (tmp_path / 'text.png').write_text('hello')
    Image.new('RGB', (100, 40)).save(tmp_path / 'wide.png')
    with pytest.raises(ConfigurationError, match=rf'hall.yaml.*people\[0\].picture.*{told}'):
        setup_with(tmp_path, name)


def test_only_a_robot_without_a_camera_ladder_is_told_of_people(tmp_path: Path) -> None:
    setup = setup_with(tmp_path)
    state, node = first_state(setup), MagicMock()
    bodies = [Body(n, name, setup, MagicMock(), lambda: 5.0) for n, name in enumerate('ab')]
    told = [TOPICS['neighbours'].message(state, one).poses for one in bodies]
    assert [[round(one.position.x) for one in poses] for poses in told] == [[-1], [0, 3]]
    port = CameraPort(node, setup)
    for robot, kinds in enumerate((['door'], ['person', 'door'])):
        port._tell(robot, state, (Sighting('person', 3, 0), Sighting('door', 2, 0)))
        message = node.create_publisher().publish.call_args.args[0]
        assert [one.name for one in message.objects] == kinds


def test_each_camera_has_its_own_rate(tmp_path: Path) -> None:
    setup = setup_with(tmp_path, camera={'rate_hz': 2})
    port, state, due = CameraPort(MagicMock(), setup), first_state(setup), []
    for tick in range(100):
        port.frame(replace(state, time_s=0.02 * tick))
        due += port._due
        port._due.clear()
    assert (due.count(0), due.count(1)) == (4, 10)


@pytest.mark.slow
@pytest.mark.real_time
def test_the_shipped_ladder_places_a_person_by_the_published_calibration(tmp_path: Path) -> None:
    setup, node = setup_with(tmp_path), MagicMock()
    state = replace(first_state(setup), people=np.array([(3.0, 1.0, 0.0)]))
    camera = HeadCamera(setup.world, 2)
    seen = camera.look(0, state, (320, 240))
    camera.close()
    CameraPort(node, setup)._publish(0, state, seen)
    info, jpeg, image, _ = (one.args[0] for one in node.create_publisher().publish.call_args_list)
    assert (info.width, info.height) == (image.width, image.height) == (320, 240)
    assert size_of(np.frombuffer(jpeg.data, np.uint8)) == (320, 240)
    lens = Lens(info.k[0] / 320, info.k[4] / 240, info.k[2] / 320, info.k[5] / 240)
    file, _ = read_ladder(find_config('head_people', 'ladders'))
    assert file.decoder.labels == KINDS
    patient = file.model_dump(mode='json', exclude_unset=True) | {'period_s': 9, 'deadline_s': 9}
    (tmp_path / 'patient.yaml').write_text(yaml.safe_dump(patient))
    with Respondent(tmp_path / 'patient.yaml') as ladder:
        (rows,) = ladder.ask(from_rgb(seen.color), from_depth(seen.depth)).values
    (row,) = rows[rows[:, 5] == KINDS.index('person')]
    for depth in (seen.depth, None):
        at = position(row, lens, mounted(file.camera.mount), depth)
        assert at == pytest.approx((3.0, 1.0), abs=0.4)
