# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page shows the forecast beside what came."""

# ruff: noqa: F811

import pytest

from muster.core.coordinator.base.views import Controls
from muster.core.services.demand.types.history import History, Minute, view_of

from .page_hands import open_tab, playwright
from .test_page import Show, browser, complaints, page, stage  # noqa: F401


@pytest.mark.browser
def test_expected_and_actual_orders_are_shown(page, stage):
    show, history, origin = Show(stage), History(), 'go_to@<b>inbound'
    for number in range(20):
        minute = Minute(number, {origin: number % 5}, expected=1.5, came=number % 5)
        history = history.after(minute, (3.0,) * 10, {origin: 30.0})
    show.team.controls = Controls(demand=view_of(history))
    show.go_on()
    open_tab(page, 'traffic')
    groups = page.locator('.traffic .group')
    playwright.expect(groups.filter(has_text='30 orders')).to_contain_text('40 came')
    row = groups.locator('.wait-row', has_text='<b>inbound')
    playwright.expect(row.locator('.number')).to_have_text(['180', '120'])
