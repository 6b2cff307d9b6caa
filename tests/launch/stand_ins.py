# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stand-ins for the parts of `launch` and `launch_ros` that muster's launch files use.

They record their arguments and start nothing, so tests can check which processes a file describes.
They follow launch 3.4.3: an undeclared argument is no error, `choices` are case-sensitive, and
included files share all configurations. `Launch` runs the described processes as `ros2 launch`
does. `test_launch_files.py` tries the same files with the real packages, where they are installed.
"""

import importlib.util
import runpy
import shlex
import sys
from contextlib import contextmanager
from pathlib import Path
from types import ModuleType, SimpleNamespace

from muster.runtime.files.share import share_folder

FOLDER = share_folder() / 'launch'


class LaunchContext:
    def __init__(self, configurations=(), is_shutdown=False):
        self.launch_configurations = dict(configurations)
        self.is_shutdown = is_shutdown
        self.locals = SimpleNamespace()


class LaunchDescription:
    def __init__(self, entities):
        self.entities = entities

    def get_launch_arguments(self):
        return [one for one in self.entities if isinstance(one, DeclareLaunchArgument)]


class Action:
    def visit(self, context):
        """The actions that this one expands to."""
        return [self]

    def describe_sub_entities(self):
        return []


class DeclareLaunchArgument(Action):
    def __init__(self, name, *, description, default_value=None, choices=None):
        self.name, self.description = name, description
        self.default_value, self.choices = default_value, choices

    def visit(self, context):
        value = context.launch_configurations.setdefault(self.name, self.default_value)
        if not isinstance(value, str) or value not in (self.choices or [value]):
            raise RuntimeError(f'argument {self.name} is {value!r}')
        return []


class OpaqueFunction(Action):
    def __init__(self, *, function):
        self.function = function

    def visit(self, context):
        return [found for one in self.function(context) for found in one.visit(context)]


class IncludeLaunchDescription(Action):
    def __init__(self, source, *, launch_arguments):
        self.path, self.arguments = ''.join(source), dict(launch_arguments)

    def visit(self, context):
        """Like the real action, it sets its arguments in the context of the including file."""
        return expand(self.path, self.arguments, context)


class ExecuteProcess(Action):
    def __init__(self, *, cmd, output, additional_env=None, on_exit=None, prefix='', name=None):
        additional_env = additional_env or {}
        assert all(isinstance(word, str) for word in [*cmd, *additional_env.values()])
        self.cmd, self.environment, self.on_exit = cmd, additional_env, on_exit
        self.prefix = shlex.split(prefix)
        self.label = name or Path([*self.prefix, *cmd][0]).name


class Node(ExecuteProcess):
    def __init__(self, *, package, executable, arguments=(), namespace='', parameters=(), **rest):
        self.name, self.remappings = rest.pop('name', None), dict(rest.pop('remappings', ()))
        rest['name'] = rest.pop('exec_name', None)
        super().__init__(cmd=[executable_in_package(executable, package), *arguments], **rest)
        self.namespace = namespace
        self.parameter_files = [one for one in parameters if isinstance(one, str)]
        given = (one for one in parameters if not isinstance(one, str))
        self.parameters = {name: value for one in given for name, value in one.items()}


class Shutdown(Action):
    def __init__(self, *, reason=''):
        self.reason = reason


class TimerAction(Action):
    def __init__(self, *, period, actions):
        self.period, self.actions = period, actions


class LaunchConfiguration:
    def __init__(self, name):
        self.name = name

    def perform(self, context):
        return context.launch_configurations[self.name]


def executable_in_package(executable, package):
    return f'{package}/{executable}'


MODULES = {
    'launch': (Action, LaunchContext, LaunchDescription),
    'launch.actions': (
        DeclareLaunchArgument,
        ExecuteProcess,
        IncludeLaunchDescription,
        OpaqueFunction,
        Shutdown,
        TimerAction,
    ),
    'launch.events.process': (),
    'launch.substitutions': (LaunchConfiguration,),
    'launch_ros.actions': (Node,),
    'launch_ros.substitutions': (),
}


@contextmanager
def installed(monkeypatch):
    """Make the stand-ins importable under the names of the real packages."""
    modules = {name: ModuleType(name) for name in MODULES}
    for name, classes in MODULES.items():
        vars(modules[name]).update({one.__name__: one for one in classes})
    modules['launch.events.process'].ProcessExited = SimpleNamespace
    modules['launch.substitutions'].ThisLaunchFileDir = lambda: str(FOLDER)
    modules['launch_ros.substitutions'].ExecutableInPackage = executable_in_package
    with monkeypatch.context() as patch:
        for name, module in modules.items():
            patch.setitem(sys.modules, name, module)
        # A private copy, so that no later import gets a module that is bound to the stand-ins.
        spec = importlib.util.find_spec('muster.ros.base.launching')
        launching = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(launching)
        patch.setitem(sys.modules, spec.name, launching)
        yield


def processes(name, /, **arguments):
    """The processes that `ros2 launch muster NAME.launch.py` describes, with included files."""
    return expand(FOLDER / f'{name}.launch.py', arguments, LaunchContext())


def expand(path, arguments, context):
    """The processes that any launch file describes."""
    description = runpy.run_path(str(path))['generate_launch_description']()
    vars(context.locals).setdefault('event', SimpleNamespace(launch_description=description))
    context.launch_configurations.update(arguments)
    return [found for entity in description.entities for found in entity.visit(context)]


class Launch:
    """Follows the ends of described processes as `ros2 launch` does, without running any."""

    def __init__(self, name, /, **arguments):
        self.context = LaunchContext()
        self.running = expand(FOLDER / f'{name}.launch.py', arguments, self.context)
        self._has_raised = False

    @property
    def status(self):
        """None while it runs. Only an exception gives 1, whatever the processes ended with."""
        return None if self.running else int(self._has_raised)

    def end(self, process, returncode):
        self.running.remove(process)
        event = SimpleNamespace(returncode=returncode)
        try:
            actions = process.on_exit(event, self.context) if process.on_exit else []
        except Exception:
            self._has_raised, actions = True, [Shutdown()]
        for action in actions:
            if isinstance(action, TimerAction):
                self.running += action.actions
            elif not self.context.is_shutdown:
                self.interrupt()

    def interrupt(self):
        """Ctrl-C ends every process."""
        self.context.is_shutdown = True
        while self.running:
            self.end(self.running[0], 0)

    def terminate(self):
        """SIGTERM ends only the launch. Return the processes that the kernel does not end."""
        return [one for one in self.running if one.prefix[:2] != ['setpriv', '--pdeathsig']]
