# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster completion`: commands and options at the press of a key."""

from __future__ import annotations

import click
from click.shell_completion import get_completion_class


@click.command()
@click.argument('shell', type=click.Choice(['bash', 'zsh', 'fish']))
@click.pass_context
def completion(context: click.Context, shell: str) -> None:
    """Print the shell completion script for muster.

    \b
    Put this into the shell's start-up file:
      source <(muster completion bash)      in ~/.bashrc
      source <(muster completion zsh)       in ~/.zshrc
      muster completion fish | source       in ~/.config/fish/config.fish
    """
    complete = get_completion_class(shell)
    assert complete is not None
    click.echo(complete(context.find_root().command, {}, 'muster', '_MUSTER_COMPLETE').source())
