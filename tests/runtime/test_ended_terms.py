# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot does not keep the memory of the terms in which it has led."""

import gc
import weakref

from muster.runtime.ended_terms import EndedTerms


class Term:
    def __init__(self):
        self.planner = self


def test_a_term_is_freed_once_the_election_after_it_is_over():
    terms, kept = EndedTerms(), []
    gc.disable()
    try:
        term = weakref.ref(Term())
        for now, leads in (0, 1), (100, 1), (101, 0), (103, 0), (120, 0):
            terms.look(leads, now)
            kept.append(term() is not None)
    finally:
        gc.enable()
    assert kept == [True, True, True, True, False]
