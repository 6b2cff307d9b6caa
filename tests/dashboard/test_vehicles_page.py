# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Vehicles on the page and in the terminal."""

# ruff: noqa: F811

from __future__ import annotations

import pytest
from msgspec.structs import replace
from rich.console import Console

from muster.core.coordinator.base.views import Controls
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.types import PauseRobot, Pose2D
from muster.dashboard.tables import vehicles_tables

from .page_hands import assert_accessible, click_map, pixel_of, playwright
from .test_controls_page import asked
from .test_page import WORLD, Show, browser, complaints, page, stage  # noqa: F401

expect = playwright.expect
MARKUP = '<b>[bold]jam'
CART = VehicleView(
    name='cart',
    is_commanded=True,
    speaker='g1_2',
    is_heard=True,
    pose=Pose2D(-4.8, -1.7, 1.57),
    radius_m=0.35,
    battery=0.6,
    activity='driving to north_west',
    task_id='task_0001',
    base=(Pose2D(-4.8, 0.0),),
    horizon=(Pose2D(-4.8, 3.4),),
)
TUG = VehicleView(
    name='tug',
    is_commanded=False,
    speaker='g1_2',
    is_heard=True,
    pose=Pose2D(0.2, -1.7),
    radius_m=0.5,
    errors=(MARKUP,),
)
UNHEARD = VehicleView(name='mule', is_commanded=True)


def show_vehicles(show: Show, *vehicles: VehicleView, paused: tuple[str, ...] = ()) -> None:
    show.team.controls = Controls(vehicles=vehicles, paused=paused)
    show.go_on()


@pytest.mark.browser
def test_a_commanded_vehicle_is_paused_and_a_watched_one_is_only_shown(page, stage):
    show = Show(stage)
    show_vehicles(show, CART, TUG, UNHEARD)
    page.keyboard.press('2')
    expect(page.locator('#robot-row-tug')).to_contain_text('watched')
    expect(page.locator('#robot-row-mule')).to_contain_text('broker')
    page.locator('#robot-row-cart').click()
    page.get_by_text('Pause vehicle').click()
    show_vehicles(show, CART, TUG, paused=('cart',))
    page.get_by_text('Resume vehicle').click()
    page.locator('#confirm .primary').click()
    expect(page.locator('.message')).to_have_count(2)
    assert [(one.robot, one.is_paused) for one in asked(stage, PauseRobot)] == [
        ('cart', True),
        ('cart', False),
    ]
    page.locator('#robot-row-tug').click()
    expect(page.locator('#details')).to_contain_text(MARKUP)
    expect(page.locator('#details .choices button')).to_have_count(0)
    assert_accessible(page)


@pytest.mark.browser
def test_the_map_shows_a_vehicle_and_its_base(page, stage):
    show = Show(stage, robots=1)
    show_vehicles(show, replace(CART, base=(), horizon=()))
    is_inked = """([x, y, is]) => {
        const canvas = document.getElementById('map-team'), box = canvas.getBoundingClientRect();
        const pixel = canvas.getContext('2d').getImageData(x - box.left, y - box.top, 1, 1);
        return pixel.data[3] > 0 === is;
    }"""
    beside_lane = pixel_of(page, WORLD.bounds, -4.55, -0.7)
    page.wait_for_function(is_inked, arg=[*beside_lane, False])
    show_vehicles(show, CART)
    page.wait_for_function(is_inked, arg=[*beside_lane, True])
    click_map(page, WORLD.bounds, -4.8, -1.7)
    expect(page.locator('#details h2')).to_have_text('cart')


def test_the_terminal_has_a_row_for_each_vehicle():
    console = Console(width=160, record=True)
    console.print(*vehicles_tables((CART, TUG, UNHEARD)))
    rows = {line.split()[0]: line for line in console.export_text().splitlines() if line.strip()}
    assert all(word in rows['cart'] for word in ('commanded', 'g1_2', '60%', 'task_0001'))
    assert all(word in rows['tug'] for word in ('watched', MARKUP))
    assert 'broker' in rows['mule']
    assert vehicles_tables(()) == []
