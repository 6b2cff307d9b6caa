#!/usr/bin/env python
# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The child's side of `forking`: the server imports this module, and runs it in each child."""

import importlib
import os
import runpy
import socket
import sys
import types
from pathlib import Path


def preload():
    from muster.cli.main import COMMANDS, cli
    from muster.core import kernel, warm_up

    for name in COMMANDS:
        cli.get_command(None, name)
    for name in ('client.ros.transport', 'dashboard.server.service', 'ros.preload'):
        importlib.import_module(f'muster.{name}')
    warm_up.warm()
    kernel.use_compiled(False)  # A robot still switches to them when it usually does.


def take_streams():
    """The standard output is a socket at first, which brings the real streams and the folder."""
    with socket.socket(fileno=os.dup(1)) as connection:
        folder, descriptors, _, _ = socket.recv_fds(connection, 8192, 3)
    os.chdir(folder)
    for number, descriptor in enumerate(descriptors):
        os.dup2(descriptor, number)
        os.close(descriptor)
    sys.stdin = sys.__stdin__ = os.fdopen(0, closefd=False)
    buffering = 1 if os.environ.get('PYTHONUNBUFFERED') else -1
    sys.stdout = sys.__stdout__ = os.fdopen(1, 'w', buffering, closefd=False)
    sys.stderr = sys.__stderr__ = os.fdopen(2, 'w', 1, errors='backslashreplace', closefd=False)


def run(program, *arguments):
    if program == '-c':
        sys.argv = [program, *arguments[1:]]
        sys.path.insert(0, '')
        main = sys.modules['__main__'] = types.ModuleType('__main__')
        exec(arguments[0], vars(main))
    elif program == '-m':
        sys.argv = list(arguments)
        runpy.run_module(arguments[0], run_name='__main__', alter_sys=True)
    else:
        sys.argv = [program, *arguments]
        sys.path.insert(0, str(Path(program).parent))
        runpy.run_path(program, run_name='__main__')


if __name__ == '__main__':
    take_streams()
    assert 'forked_main' in sys.modules, 'preloading failed: import forked_main to see why'
    run(*sys.argv[1:])
else:
    preload()
