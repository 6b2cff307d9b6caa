# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""No files import each other in a circle, even inside functions or only for type checkers."""

from graphlib import CycleError, TopologicalSorter

import grimp
import pytest


def test_no_files_import_each_other_in_a_circle():
    graph = grimp.build_graph('muster', 'muster_sim', cache_dir=None)
    imports = {name: graph.find_modules_directly_imported_by(name) for name in graph.modules}
    assert 'muster.core.raft.leader' in imports['muster.core.raft.node']
    try:
        TopologicalSorter(imports).prepare()
    except CycleError as error:
        pytest.fail(' imports '.join(reversed(error.args[1])), pytrace=False)
