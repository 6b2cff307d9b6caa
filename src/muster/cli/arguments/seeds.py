# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Seeds on the command line."""

from __future__ import annotations

import re

import click


class Seeds(click.ParamType):
    """`7`, or `0:200` for 0 to 199."""

    name = 'FIRST:STOP'

    def convert(
        self, value: object, param: click.Parameter | None, ctx: click.Context | None
    ) -> range:
        if isinstance(value, range):
            return value
        match = re.fullmatch(r'(\d+)(?::(\d+))?', str(value))
        if match is None:
            self.fail(f'{value!r} is neither a seed (7) nor a range of seeds (0:200)', param, ctx)
        first = int(match[1])
        seeds = range(first, int(match[2]) if match[2] else first + 1)
        if not seeds:
            self.fail(
                f'{value!r} holds no seed: the end must be greater than the start', param, ctx
            )
        return seeds
