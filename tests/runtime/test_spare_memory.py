# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot does not keep the memory of the terms in which it has led."""

import gc
import weakref

import psutil

from muster.runtime.spare_memory import SpareMemory


class Term:
    def __init__(self):
        self.planner = self


def test_a_term_is_freed_once_the_election_after_it_is_over():
    terms, kept = SpareMemory(), []
    gc.disable()
    try:
        term = weakref.ref(Term())
        for now, leads in (0, 1), (100, 1), (101, 0), (103, 0), (120, 0):
            terms.look(leads, now)
            kept.append(term() is not None)
    finally:
        gc.enable()
    assert kept == [True, True, True, True, False]


def test_what_was_freed_in_the_middle_of_the_heap_returns_to_the_system():
    memory, process = SpareMemory(), psutil.Process()
    memory.look(0, 0.0)
    blocks = [b'x' * (50_000 + n) for n in range(2000)]
    kept = blocks[::100]
    del blocks
    before = process.memory_info().rss
    memory.look(0, 61.0)
    assert kept and before - process.memory_info().rss > 50e6
