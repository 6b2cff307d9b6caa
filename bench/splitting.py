# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How much sooner a model answers that is split over two processes, and how much was foreseen.

This process and another one stand for two robots, and the socket between them for the network.
They run for some tenths of a second, with real-time priority, so that little else is measured, and
each on a processor of its own: those of one computer may differ in speed by half.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from dataclasses import replace
from itertools import pairwise
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

import numpy as np
import onnx
from onnx import helper, numpy_helper

from muster.models.selection.splitting.plans import Host, Plan, plans
from muster.models.selection.splitting.recipe import read_recipe
from muster.models.selection.verdict import Values
from muster.models.serving.cutting import Cuttable
from muster.models.serving.messages import Load
from muster.models.serving.model import Model
from muster.models.serving.model_process import ModelProcess, Seat
from muster.models.serving.own_model import OwnModel
from muster.models.serving.priority import take_priority
from muster.models.serving.split_files import write_parts

Robot = OwnModel | Seat
ROWS, WIDTH = 64, 1024
"""Of a question, and of the model. Large enough that calculating takes longer than memory."""
WIDE = 4 * WIDTH
"""Columns of the layer in its middle."""
QUESTIONS = 10
TRIES = 5
PRIORITY = 40
WAIT_S = 30.0


def measure() -> dict[str, tuple[float, float]]:
    """Times as fast as the whole model in one process, by the kind of plan: measured, foreseen."""
    processors = os.sched_getaffinity(0)
    take_priority(PRIORITY + 1)
    os.sched_setaffinity(0, {min(processors)})
    try:
        with TemporaryDirectory() as folder:
            return _measure(Path(folder), max(processors))
    finally:
        os.sched_setaffinity(0, processors)
        take_priority(0)


def _measure(folder: Path, their_processor: int) -> dict[str, tuple[float, float]]:
    model = _write_model(folder / 'net.onnx')
    cuttable = Cuttable(model)
    question = np.random.default_rng(0).normal(size=(ROWS, WIDTH)).astype(np.float32)
    with ExitStack() as stack:
        starter = stack.enter_context(
            ThreadPoolExecutor(1, initializer=take_priority, initargs=(0,))
        )

        def start(path: Path, is_here: bool = False) -> Robot:
            load = Load(path, priority=PRIORITY)
            robot = OwnModel(lambda: Model(load)) if is_here else Seat(ModelProcess(load, starter))
            stack.enter_context(closing(robot))
            trouble = robot.load(WAIT_S).trouble
            assert not trouble, trouble
            if isinstance(robot, Seat):
                os.sched_setaffinity(robot.process.pid, {their_processor})
            return robot

        wholes = start(model, is_here=True), start(model)
        link = _link(start(_write_sum(folder / 'sum.npz')))
        way_s = QUESTIONS * 2 * (link.way_s + question.nbytes / link.bytes_per_s)
        parts = cuttable.measured()

        def foreseen(
            whole_s: float, there_s: float, shared: range = range(0), slower: float = 1.0
        ) -> dict[str, Plan]:
            """By kind, where some parts take longer since both processes are at them at once."""
            there = replace(link, speed=whole_s / (there_s - way_s))
            work = [
                replace(part, takes_s=part.takes_s * (slower if number in shared else 1.0))
                for number, part in enumerate(parts)
            ]
            found = plans(work, cuttable.question_bytes, [Host('here'), there], QUESTIONS)
            return {plan.kind: plan for plan in reversed(found)}

        runs = [lambda whole=whole: _one_by_one(whole, question) for whole in wholes]
        best = foreseen(*_usual_s(runs))

        def both() -> None:
            for _ in range(QUESTIONS):
                _ask(wholes, [question] * len(wholes))

        results = {}
        for kind in ('pipeline', 'columns'):
            recipe = read_recipe(write_parts(cuttable, best[kind], 'part', folder))
            # The last part of a pipeline; the last columns of the layer that is split.
            theirs = recipe[-1][-1] if kind == 'pipeline' else max(recipe, key=len)[-1]
            turns = [
                [start(folder / f'{name}.onnx', is_here=name != theirs) for name in turn]
                for turn in recipe
            ]
            run = _pipeline if kind == 'pipeline' else _columns
            # Processors change their speed, so all is measured again in turn. Those of one
            # computer share its memory, and are slower when both work; robots' are not.
            whole_s, there_s, both_s, took_s = _usual_s(
                [*runs, both, lambda run=run, turns=turns: run(turns, question)]
            )
            shared = range(len(parts)) if kind == 'pipeline' else range(*best[kind].ends)
            split = foreseen(whole_s, there_s, shared, both_s / max(whole_s, there_s))[kind]
            alone = foreseen(whole_s, there_s)['whole']
            results[kind] = whole_s / took_s, alone.takes_s / split.takes_s
        return results


def _one_by_one(whole: Robot, question: Values) -> None:
    for _ in range(QUESTIONS):
        _ask([whole], [question])


def _pipeline(stages: Sequence[Sequence[Robot]], question: Values) -> None:
    """Both stages at once, on neighbouring questions."""
    (first,), (second,) = stages
    (between,) = _ask([first], [question])
    for _ in range(QUESTIONS - 1):
        between, _ = _ask([first, second], [question, between])
    _ask([second], [between])


def _columns(turns: Sequence[Sequence[Robot]], question: Values) -> None:
    for _ in range(QUESTIONS):
        values = question
        for turn in turns:
            values = np.concatenate(_ask(turn, [values] * len(turn)), axis=-1)


def _ask(robots: Sequence[Robot], questions: Sequence[Values]) -> list[Values]:
    """The other robot first: this one then calculates, too."""
    asked = list(zip(robots, questions, strict=True))
    for robot, question in sorted(asked, key=lambda one: type(one[0]) is OwnModel):
        robot.ask((question,))
    until = time.monotonic() + WAIT_S
    replies = [robot.reply(until) for robot in robots]
    return [reply.values[0] for reply in replies if reply is not None]


def _link(process: Robot) -> Host:
    """What it takes to ask another process, from short questions and long ones."""
    few, many = (np.ones((rows, WIDTH), np.float32) for rows in (1, ROWS))
    few_s, many_s = (
        took_s / QUESTIONS
        for took_s in _usual_s(
            [lambda values=values: _one_by_one(process, values) for values in (few, many)]
        )
    )
    return Host('there', 1.0, few_s / 2, (many.nbytes - few.nbytes) / max(many_s - few_s, 1e-9))


def _usual_s(runs: Sequence[Callable[[], object]]) -> list[float]:
    """[s] that each of them takes; they are made in turn."""
    taken: list[list[float]] = [[] for _ in runs]
    for _ in range(TRIES):
        for run, found in zip(runs, taken, strict=True):
            began_at = time.perf_counter()
            run()
            found.append(time.perf_counter() - began_at)
    return [median(found) for found in taken]


def _write_sum(path: Path) -> Path:
    with path.open('wb') as file:
        np.savez(file, weight_0=np.ones((WIDTH, 1), np.float32), bias_0=np.zeros(1, np.float32))
    return path


def _write_model(path: Path) -> Path:
    random = np.random.default_rng(0)
    sizes = [WIDTH, WIDTH, WIDE, WIDTH, WIDTH]
    nodes, weights, last = [], [], 'x'
    for number, (rows, columns) in enumerate(pairwise(sizes)):
        values = random.normal(size=(rows, columns)) / np.sqrt(rows)
        weights.append(numpy_helper.from_array(values.astype(np.float32), f'w{number}'))
        nodes.append(helper.make_node('MatMul', [last, f'w{number}'], [f'y{number}']))
        last = f'y{number}'
    ends = [
        helper.make_tensor_value_info(name, onnx.TensorProto.FLOAT, [ROWS, WIDTH])
        for name in ('x', last)
    ]
    graph = helper.make_graph(nodes, 'net', ends[:1], ends[1:], weights)
    opset = helper.make_opsetid('', 17)
    onnx.save(helper.make_model(graph, opset_imports=[opset], ir_version=8), path)
    return path


if __name__ == '__main__':
    for kind, (measured, foreseen) in measure().items():
        print(f'{kind}: {measured:.2f} times as fast, foreseen {foreseen:.2f}')
