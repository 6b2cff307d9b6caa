# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What RViz and Foxglove are told."""

from __future__ import annotations

import json
import re

import pytest
import yaml
from rclpy.qos import DurabilityPolicy
from rclpy.serialization import serialize_message
from visualization_msgs.msg import Marker

from muster.core.coordinator.base.views import Controls
from muster.core.types import TaskState
from muster.dashboard.markers import MarkerStream, markers_of
from muster.dashboard.recording.listener import TOLD
from muster.ros.base import qos
from muster.ros.base.names import TEAM_MARKERS
from muster.runtime.files.share import find_config, share_folder

from .test_team_document import Story


@pytest.fixture
def story() -> Story:
    return Story()


def markers(story: Story) -> dict[str, list[Marker]]:
    array = markers_of(story.tell())
    serialize_message(array)  # every field has the type that it must have
    keys = [(marker.ns, marker.id) for marker in array.markers]
    assert len(set(keys)) == len(keys)
    assert {marker.header.frame_id for marker in array.markers} == {'map'}
    found: dict[str, list[Marker]] = {}
    for marker in array.markers:
        found.setdefault(marker.ns, []).append(marker)
    return found


def test_viewers_show_the_topic_as_it_is_published():
    rviz = yaml.safe_load(find_config('team.rviz', 'views').read_text())['Visualization Manager']
    topic = next(one['Topic'] for one in rviz['Displays'] if 'Topic' in one)
    assert topic['Value'] == TEAM_MARKERS
    assert topic['Durability Policy'] == 'Transient Local'
    assert qos.STATE.durability is DurabilityPolicy.TRANSIENT_LOCAL
    foxglove = json.loads(find_config('foxglove.json', 'views').read_text())['configById']
    assert TEAM_MARKERS in foxglove['3D!map']['topics']
    assert rviz['Global Options']['Fixed Frame'] == foxglove['3D!map']['followTf'] == 'map'


def test_every_robot_is_shown_where_it_is_and_vanishes_when_nobody_tells_of_it(
    story: Story,
) -> None:
    story.tell(3.0)
    found = markers(story)
    places = [(marker.pose.position.x, marker.pose.position.y) for marker in found['robots']]
    robots = story.team.robots.values()
    assert places == [(round(one.pose.x, 2), round(one.pose.y, 2)) for one in robots]
    assert all(marker.lifetime.sec for marker in found['robots'] + found['ways'])


def test_what_is_wrong_with_a_robot_is_written_above_it(story: Story) -> None:
    story.team.change('g1_2', is_fit=False, unfit_reason='has fallen')
    texts = [marker.text for marker in markers(story)['names']]
    assert 'g1_2: has fallen' in texts
    assert 'g1_1' in texts


def test_a_closed_lane_is_drawn_as_such_until_it_is_open(story: Story) -> None:
    way_open, closed = markers(story)['lanes']
    assert (len(way_open.points), closed.action) == (2 * 33, Marker.DELETE)
    story.team.controls = Controls(closed_lanes=(('middle_west', 'north_west'),))
    way_open, closed = markers(story)['lanes']
    assert (len(way_open.points), len(closed.points)) == (2 * 32, 2)
    assert closed.action == Marker.ADD


def test_tasks_that_wait_are_counted_where_they_are(story: Story) -> None:
    waiting = sum(task.state is TaskState.PENDING for task in story.team.tasks)
    assert waiting
    texts = [marker.text for marker in markers(story)['waiting']]
    assert sum(int(text.split()[0]) for text in texts) == waiting


def test_robots_are_linked_with_whom_they_follow_and_in_red_when_not_heard(story: Story) -> None:
    heard, unheard = markers(story)['links']
    assert (len(heard.points), unheard.action) == (2 * 4, Marker.DELETE)
    story.team.silent.add('g1_3')
    story.tell(7.0)
    heard, unheard = markers(story)['links']
    assert (len(heard.points), len(unheard.points)) == (2 * 3, 2)


def test_a_zone_is_as_wide_as_it_is(story: Story) -> None:
    document = story.tell()
    aisle = {'name': 'aisle', 'lanes': [['north_west', 'middle_west']], 'width': 1.2}
    floor = {**document['floor'], 'zones': [aisle]}
    (zone,) = (
        one for one in markers_of({**document, 'floor': floor}).markers if one.ns == 'zones'
    )
    assert (zone.scale.x, len(zone.points)) == (1.2, 2)


def test_held_floor_areas_and_vehicles_are_drawn_and_deleted_with_their_objects(story):
    before = story.tell()
    area = {'name': 'spill', 'kind': 'keep_out', 'polygon': [[0, 0], [1, 0], [1, 1]]}
    held = [{'line': [[0, 0], [2, 0]], 'radius': 0.5}]
    cart = {'x': 3, 'y': 1, 'mode': 'well', 'radius': 0.6, 'base': [[4, 1]], 'horizon': []}
    during = before | {'floor': before['floor'] | {'areas': [area]}}
    during['vehicles'] = {'cart': cart | {'held': held}}
    stream, viewer = MarkerStream(), {}

    def show(document):
        serialize_message(array := stream.next(document))
        for marker in array.markers:
            viewer[marker.ns, marker.id] = marker
            if marker.action == Marker.DELETE:
                del viewer[marker.ns, marker.id]
        return set(viewer)

    at_first = show(before)
    show(during)
    assert viewer['vehicles', 0].scale.x == 1.2
    assert [point.x for point in viewer['vehicle_routes', 0].points] == [3, 4]
    assert len(viewer['areas', 0].points) == 6
    discs = viewer['held_floor', 0]
    assert (discs.scale.x, sorted(x.x for x in discs.points)) == (1.0, [n / 4 for n in range(9)])
    stream.next(before)  # The viewer misses this one.
    assert show(before) == at_first


def test_a_default_recording_holds_every_topic_that_the_layouts_name():
    layouts = ''.join(one.read_text() for one in (share_folder() / 'config/views').iterdir())
    topics = set(re.findall(r'[" ](/[\w/]+)', layouts))
    assert {'/team/markers', '/diagnostics', '/g1_1/robot_description'} <= topics
    assert [one for one in (*topics, '/tf') if not re.fullmatch('|'.join(TOLD), one)] == []


def test_labels_are_large_and_stand_out_from_the_dark_background(story):
    labels = [x for own in markers(story).values() for x in own if x.text]
    assert labels
    for one in labels:
        assert one.scale.z >= 20.0 / 60  # 12 pixels, where 20 m fill a height of 720
        assert 0.2126 * one.color.r + 0.7152 * one.color.g + 0.0722 * one.color.b > 0.6
