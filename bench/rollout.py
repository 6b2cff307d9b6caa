# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Staged roll-outs: what the gates stop, what a swap costs, and how fast files move.

Each figure has its peer in the same run: the good versions, the same loop without a swap, a ladder
alone, and the limit of the links.
"""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1]))  # the robots are those of the tests

from harness import Peer, Report, parser, publish
from neighbours import neighbour_slowdown_p99
from parts.rollout.gates import gates
from parts.rollout.remote import remote
from parts.rollout.subtle import subtle
from parts.rollout.swap import swap
from parts.rollout.transfer import transfer

PARTS = {
    'gates': gates,
    'subtle': subtle,
    'swap': swap,
    'remote': remote,
    'neighbour': lambda folder, quick: {'neighbour_slowdown_p99': neighbour_slowdown_p99(quick)},
    'transfer': transfer,
}
AIMS = {
    'bad_rollouts_stopped': '1',
    'good_rollouts_rolled_back': '0',
    'subtle_bad_stopped': '1',
    'equivalent_rolled_back': '0',
    'robots_on_bad_model': 'at most 1',
    'missed_deadlines_in_swap': '0',
    'missed_deadlines_remote': '0',
    'neighbour_slowdown_p99': 'at most 1.5',
    'transfer_vs_link_limit': 'at most 1.5',
    'elections_in_transfer': '0',
}


def main() -> None:
    options = parser(__doc__)
    options.add_argument('--only', nargs='+', choices=PARTS, default=list(PARTS))
    chosen = options.parse_args()
    peer = Peer("no swap, a ladder alone, and the links' limit", 'in this run')
    report = Report('rollout', 'Staged roll-outs', ('figure', 'measured', 'aim'), peer)
    for name in chosen.only:
        with tempfile.TemporaryDirectory() as folder:
            report.figures.update(PARTS[name](Path(folder), chosen.quick))
    for name, value in report.figures.items():
        report.row(name, f'{value:.4g}', AIMS.get(name, ''))
    publish(report, chosen.json)


if __name__ == '__main__':
    main()
