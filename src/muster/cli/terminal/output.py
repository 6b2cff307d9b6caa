# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The `--json` option, and the functions with which commands print."""

import click

from muster.dashboard.output import WIDTH as WIDTH
from muster.dashboard.output import echo as echo
from muster.dashboard.output import print_json as print_json
from muster.dashboard.output import print_rich as print_rich

json_option = click.option(
    '--json', 'as_json', is_flag=True, help='Print JSON for programs instead of a table.'
)
