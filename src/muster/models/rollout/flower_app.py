# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs a Flower `ClientApp` as a learner. Flower is imported only when one is run.

An entry point may name the `ClientApp` of a Flower project, as `my_app.client_app:app`. Install
that project with `pip install -e`. muster runs its `server_app` up to the first message, which
gives the initial weights and the training settings, and replaces its strategy with muster's own
(docs/reference/learning.md). `partition-id` is the robot's position in its squad. The loss is the
first metric with `loss` in its name; without one, every candidate is adopted. Apps with a
`client_fn` are not supported.
"""

from __future__ import annotations

import contextlib
import importlib
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from muster.core.services.learning.types.own_models import Arrays
from muster.core.types import ConfigurationError

EXAMPLES = 'num-examples'
NODES = 1000
"""That the server app is told of, so that it does not wait for more."""


class FlowerLearner:
    """Has the methods of `NumPyClient`.

    The initial weights, their names and the training settings are those of the first message that
    the `server_app` beside the client's module would send. That app is stopped there.

    Parameters
    ----------
    module : the name of the module that holds `app`.
    partition : this robot's number, and the number of robots.
    """

    def __init__(self, app: Any, module: str, partition: tuple[int, int]) -> None:
        from flwr.app import Context, RecordDict
        from flwr.common.config import get_fused_config_from_dir

        self._app = app
        with contextlib.suppress(ImportError):  # newer releases of Flower need it for any message
            identity = importlib.import_module('flwr.supercore.task_identity').TaskIdentity
            identity.task_id = identity.run_id = identity.node_id = 1
        folders = Path(str(sys.modules[module].__file__)).parents[:2]
        project = next((one for one in folders if (one / 'pyproject.toml').exists()), None)
        if project is None:
            raise ConfigurationError(
                f'the pyproject.toml of {module} is not found: install its Flower project with '
                '`pip install -e`'
            )
        node = {'partition-id': partition[0], 'num-partitions': partition[1]}
        settings = get_fused_config_from_dir(project, {})
        self._context = Context(1, partition[0], node, RecordDict(), settings)
        self._first = _first_message(f'{module.rpartition(".")[0]}.server_app', self._context)
        self._key, self._initial = next(iter(self._first.array_records.items()))

    def get_parameters(self, config: Mapping[str, Any]) -> Arrays:
        return list(self._initial.to_numpy_ndarrays())

    def fit(self, arrays: Arrays, config: Mapping[str, Any]) -> tuple[Arrays, int, Any]:
        reply, metrics = self._send('train', arrays, config)
        fitted = next(iter(reply.array_records.values()))
        return fitted.to_numpy_ndarrays(), int(metrics[EXAMPLES]), metrics

    def evaluate(self, arrays: Arrays, config: Mapping[str, Any]) -> tuple[Any, int, Any]:
        """The loss is None if no metric has "loss" in its name."""
        _, metrics = self._send('evaluate', arrays, config)
        loss = next((value for name, value in metrics.items() if 'loss' in name.lower()), None)
        return loss, int(metrics[EXAMPLES]), metrics

    def _send(self, kind: str, arrays: Arrays, config: Mapping[str, Any]) -> tuple[Any, Any]:
        """The content of the app's reply, and its metrics."""
        from flwr.app import Array, ArrayRecord, Message, RecordDict

        content = RecordDict(dict(self._first))
        named = zip(self._initial, arrays, strict=True)
        content[self._key] = ArrayRecord({name: Array(one) for name, one in named})
        for settings in content.config_records.values():
            settings['server-round'] = config['server_round']
        reply = self._app(Message(content, self._context.node_id, kind), self._context)
        if reply.has_error():
            raise ConfigurationError(f'{kind} has failed: {reply.error.reason}')
        records = reply.content.metric_records.values()
        metrics = {name: value for one in records for name, value in one.items()}
        if EXAMPLES not in metrics:
            raise ConfigurationError(f'the reply of {kind} needs the metric {EXAMPLES!r}')
        return reply.content, metrics


class _Sent(BaseException):
    """Ends a server app with the content of its first message."""


class _Grid:
    """Stands in for the clients of a server app."""

    def get_node_ids(self) -> list[int]:
        return list(range(1, NODES + 1))

    def send_and_receive(self, messages: Iterable[Any], **_: Any) -> Any:
        raise _Sent(next(iter(messages)).content)

    push_messages = send_and_receive


def _first_message(module: str, context: Any) -> Any:
    try:
        importlib.import_module(module).app(_Grid(), context)
    except _Sent as sent:
        if sent.args[0].array_records:
            return sent.args[0]
    raise ConfigurationError(
        f'{module} sends no initial weights: start its strategy with `initial_arrays`'
    )
