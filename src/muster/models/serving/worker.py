# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A process that runs one model: whatever the model does to it, the robot goes on."""

from __future__ import annotations

import pickle
import socket
import time
from dataclasses import replace
from multiprocessing.connection import Connection

import psutil

from muster.core.types import ConfigurationError
from muster.models.selection.verdict import Values
from muster.models.serving.messages import ENDED_AT, PACKET_BYTES, SAME, Answered, Load, Loaded
from muster.models.serving.picture_model import open_model
from muster.models.serving.priority import BackgroundPauses, take_priority
from muster.models.serving.shared_arrays import Layout, SharedArrays
from muster.runtime.processes.child_process import run_child


def serve(connection: Connection) -> None:
    """Load the model that is asked for, then answer until the connection closes."""
    load: Load
    load, packets_of, questions_in, answers_in = connection.recv()
    questions, answers = SharedArrays(questions_in), SharedArrays(answers_in)
    with socket.socket(fileno=packets_of) as packets:
        _answer(load, packets, questions, answers)


def _answer(
    load: Load, packets: socket.socket, questions: SharedArrays, answers: SharedArrays
) -> None:
    try:
        model = open_model(load)
    except ConfigurationError as error:
        packets.send(pickle.dumps(Loaded(trouble=str(error))))
        return
    loaded = replace(model.loaded(), memory_bytes=psutil.Process().memory_full_info().uss)
    if load.priority:
        take_priority(load.priority)  # the robot's process warns when that is not allowed
    # The parent may move this process to the background as soon as it has the next packet.
    pauses = BackgroundPauses(load.model.suffix != '.py' and not load.providers)
    packets.send(pickle.dumps(loaded))
    question: tuple[Values, ...] = ()
    layout: Layout | None = None
    is_bound = False
    while packet := packets.recv(PACKET_BYTES):
        if packet != SAME:
            question, is_bound = questions.read(pickle.loads(packet)), False
        with pauses:
            reply = None if is_bound and model.answer_in_place() else model.answer(question)
        if reply is None:
            packets.send(SAME + ENDED_AT.pack(time.monotonic()))
        else:
            before, layout = layout, answers.write(reply.values)
            is_same = layout is before and not reply.trouble
            if is_same:
                packets.send(SAME + ENDED_AT.pack(reply.ended_at))
            else:
                answered: Answered = (reply.ended_at, reply.trouble, int(reply.fault), layout)
                packets.send(pickle.dumps(answered))
            if is_bound := is_same and packet == SAME:
                model.bind(question, answers.read(layout))
        model.look_after()


if __name__ == '__main__':
    run_child(serve)
