# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stand-ins for the parts of `launch` and `launch_ros` that muster's launch files use.

They record their arguments and start nothing, so tests can check which processes a file describes.
They cannot show that the real packages accept those arguments or act on them as expected.
"""

import importlib.util
import runpy
import sys
from contextlib import contextmanager
from types import ModuleType, SimpleNamespace

from muster.runtime.files.share import share_folder

FOLDER = share_folder() / 'launch'


class LaunchContext:
    def __init__(self, configurations=(), is_shutdown=False):
        self.launch_configurations = dict(configurations)
        self.is_shutdown = is_shutdown


class LaunchDescription:
    def __init__(self, entities):
        self.entities = entities


class Action:
    def visit(self, context):
        """The actions that this one expands to."""
        return [self]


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
        context.launch_configurations.update(self.arguments)
        return _expand(self.path, self.arguments, context)


class ExecuteProcess(Action):
    def __init__(self, *, cmd, output, additional_env, on_exit=None):
        assert all(isinstance(word, str) for word in [*cmd, *additional_env.values()])
        self.cmd, self.environment, self.on_exit = cmd, additional_env, on_exit


class Node(ExecuteProcess):
    def __init__(self, *, package, executable, arguments=(), namespace='', parameters=(), **rest):
        self.name, self.remappings = rest.pop('name', None), dict(rest.pop('remappings', ()))
        rest.setdefault('additional_env', {})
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


def processes(name, **arguments):
    """The processes that `ros2 launch muster NAME.launch.py` describes, with included files."""
    declared = {key: value for key, value in arguments.items() if key != 'ros_namespace'}
    return _expand(FOLDER / f'{name}.launch.py', declared, LaunchContext(arguments))


def _expand(path, arguments, context):
    entities = runpy.run_path(str(path))['generate_launch_description']().entities
    declared = {one.name for one in entities if isinstance(one, DeclareLaunchArgument)}
    assert arguments.keys() <= declared, f'{path} declares only {sorted(declared)}'
    return [found for entity in entities for found in entity.visit(context)]
