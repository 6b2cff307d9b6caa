# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

# ruff: noqa: F811
"""The team's state cannot be missed on the page, and a finger can work it."""

import re

import pytest

from muster.core.coordinator.base.views import Controls
from muster.core.stops.table import OpenStop
from muster.core.types import FALLEN, STOPPED

from .page_hands import assert_accessible, playwright
from .test_page import Show, browser, complaints, page, stage  # noqa: F401

pytestmark = pytest.mark.browser
expect = playwright.expect
COUNT_TONES = '() => { window.tones = 0; OscillatorNode.prototype.start = OscillatorNode.prototype.stop = () => tones++; }'  # noqa: E501
BOXES = 'all => all.map(one => ({...one.getBoundingClientRect().toJSON(), html: one.outerHTML}))'


def test_a_stop_and_a_fall_fill_banners_on_a_tablet(page, stage):
    page.set_viewport_size({'width': 820, 'height': 1100})
    page.reload()
    page.evaluate(COUNT_TONES)
    show = Show(stage, open_tasks=0)
    show.team.change('g1_2', is_fit=False, unfit_reason=FALLEN)
    show.go_on()
    expect(page.locator('.banner:visible')).to_contain_text('g1_2')
    assert page.evaluate('tones') == 0
    page.get_by_role('button', name='Sound').click()
    page.evaluate('tones = 0')
    for name in ('g1_1', 'g1_2', 'g1_3', 'g1_4'):
        show.team.change(name, is_fit=False, unfit_reason=STOPPED)
    stop = OpenStop('anna/1', (), is_for_all=True)
    show.team.controls = Controls(stops=(stop,), fallen=('g1_2',))
    show.go_on()
    expect(page.locator('.banner:visible')).to_contain_text([re.compile('g1_5.*anna'), 'g1_2'])
    expect(page).to_have_title(re.compile('STOP.*FALLEN'))
    assert page.evaluate('tones') > 0
    floor = page.locator('#map-team').bounding_box()
    for box in page.locator(':is(button, input, select, .row):visible').evaluate_all(BOXES):
        assert min(box['width'], box['height']) >= 44, box['html']
        assert box['bottom'] <= floor['y'] + 1 or box['top'] >= floor['y'] + floor['height'] - 1
    expect(page.get_by_role('tab')).to_have_count(6)
    assert_accessible(page)
