# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Options that take durations, moments and angles, in the same forms as files."""

from __future__ import annotations

import time
from datetime import datetime
from typing import Any

import click

from muster.runtime.files.moments import When, parse_time
from muster.runtime.files.text_file import warn
from muster.runtime.files.units import parse_angle, parse_duration


class Duration(click.FloatRange):
    """[s] from `90`, `5m` or `1h30m`, within a range."""

    name = 'duration'

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        try:
            seconds = self._seconds(value.strip()) if isinstance(value, str) else value
        except ValueError as error:
            self.fail(f'is {value!r}, but {error}', param, ctx)
        return super().convert(seconds, param, ctx)

    def _seconds(self, text: str) -> float:
        return parse_duration(text)

    def _describe_range(self) -> str:
        return '' if self.min is None and self.max is None else super()._describe_range()


class TimeLeft(float):
    """[s] from now until `when`."""

    when: When


class Moment(Duration):
    """A date, a date and time, or a duration from now, as a `TimeLeft`."""

    name = 'moment'

    def __init__(self, may_be_past: bool = False, is_deadline: bool = False) -> None:
        super().__init__(min=0, min_open=is_deadline or not may_be_past)
        self._may_be_past = may_be_past
        self._is_deadline = is_deadline

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        if isinstance(value, TimeLeft):
            return value
        left = TimeLeft(super().convert(value, param, ctx))
        is_text = isinstance(value, str)
        left.when = parse_time(value, is_deadline=self._is_deadline) if is_text else float(left)
        return left

    def _seconds(self, text: str) -> float:
        given = parse_time(text, is_deadline=self._is_deadline)
        if not isinstance(given, datetime):
            return given
        left_s = given.timestamp() - time.time()
        if left_s <= 0 and not self._may_be_past:
            raise ValueError('that has passed; check the date and the time zone')
        return max(left_s, 1e-6)


class Angle(click.ParamType):
    """[rad] from `1.57` or `90deg`."""

    name = 'angle'

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        try:
            return read_angle(value) if isinstance(value, str) else value
        except ValueError as error:
            self.fail(f'is {value!r}, but {error}', param, ctx)


def read_angle(text: str) -> float:
    """[rad], with a warning if the number can only be meant as degrees."""
    angle, warning = parse_angle(text.strip())
    if warning:
        warn(f'the angle {warning}')
    return angle
