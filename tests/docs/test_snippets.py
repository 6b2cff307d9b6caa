# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the documentation tells people to type works as far as can be seen without typing it."""

from __future__ import annotations

import re
import shlex

import click
import pytest
import yaml

from muster.cli.main import cli

from .pages import ROOT, Block, all_blocks, relative, shown_commands


def named(block: Block) -> str:
    return f'{relative(block.page)}:{block.line}'


def commands(program: str) -> list[str]:
    return [line for line in shown_commands() if line.split(maxsplit=1)[0] == program]


@pytest.mark.parametrize('block', all_blocks('yaml'), ids=named)
def test_yaml_parses(block: Block) -> None:
    assert yaml.safe_load(block.code)


@pytest.mark.parametrize('line', commands('muster'))
def test_muster_takes_the_commands_that_are_shown(line: str) -> None:
    name, *arguments = shlex.split(re.split(' [|>] ', line)[0], comments=True)[1:]
    command = cli.get_command(click.Context(cli), name)
    assert command is not None, f'there is no command {name}'
    try:
        command.make_context(name, arguments)
    except click.BadParameter as error:
        # The folder of a run does not exist here.
        assert 'does not exist' in error.message


@pytest.mark.parametrize('line', commands('make'))
def test_the_makefile_has_the_targets_that_are_shown(line: str) -> None:
    makefile = (ROOT / 'Makefile').read_text(encoding='utf-8')
    targets = re.findall(r'^([a-z-]+):', makefile, re.M)
    assert set(shlex.split(line, comments=True)[1:]) <= set(targets)
