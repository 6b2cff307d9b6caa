# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster simulate` says about runs: of a team, and of a Raft group."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from muster.selftest.consensus.campaign import GroupCampaignResult
    from muster.simulation.result import CampaignResult

TRACE_LINES = 60
SHOWN_PAIRS = 3


def team_summary(result: CampaignResult) -> str:
    return (
        f'  {result.events} events, {result.elections} elections, {result.executions} executions, '
        f'{result.handovers} of them after a takeover\n'
        f'  {result.charges} charges, {result.dock_waits} of them after a wait for the dock; '
        f'{result.passages} passages through zones\n'
        f'{_wrapped("tasks", result.tasks)}\n'
        f'{_wrapped("faults", result.bites)}\n'
        f'  Not checked: {"; ".join(result.unchecked)}\n'
        f'  longest stall of work that the team could have done: {result.worst_wait_s} s'
        f'{_listed("cases that the referees left unjudged", result.exemptions)}'
        f'{_listed("runs that reached each situation", result.situations)}'
        f'{_pairs(result.pairs) if result.pairs else ""}'
    )


def _pairs(runs: Mapping[str, int]) -> str:
    lacking = [pair for pair, count in runs.items() if not count]
    met = len(runs) - len(lacking)
    text = f'pairs of features exercised together: {met} of {len(runs)} ({met / len(runs):.0%})'
    more = f'\n    lacking: {"; ".join(lacking[:SHOWN_PAIRS])} (--json lists all pairs)'
    return f'\n  {text}{more if lacking else ""}'


def missed_text(situations: Sequence[str]) -> str:
    """Why a sweep fails although every invariant held."""
    return (
        f'\nFAILED: no run reached these situations: {"; ".join(situations)}\n'
        'The sweep proves nothing about them. Run more seeds, or have the generator draw them.'
    )


def group_summary(result: GroupCampaignResult) -> str:
    return (
        f'  {result.events} events, {result.elections} elections, {result.commands} commands '
        'in the logs\n'
        f'{_wrapped("client requests", result.requests)}\n'
        f'{_wrapped("faults and operator actions", result.bites)}\n'
        '  longest time for a group to converge after its last fault: '
        f'{result.recovery_s} s'
    )


def headline(runs: int, seconds: float, took_s: float, is_broken: bool) -> str:
    verdict = 'an invariant was BROKEN' if is_broken else 'all invariants held'
    return f'{runs} runs of {seconds:g} virtual seconds in {took_s:.1f} s: {verdict}'


def failure_text(
    seed: int,
    violation: str,
    faults: Sequence[object],
    trace: Sequence[str],
    repeat: str,
    heading: str = 'faults that reproduce it',
) -> str:
    """How a run failed, as briefly as that can be said.

    Parameters
    ----------
    repeat : the command that runs it again.
    heading : of the faults. The default is true only if they were reduced to those that matter.
    """
    shown = '\n'.join(f'  {fault}' for fault in faults) or '  none'
    ending = '\n'.join(f'  {line}' for line in trace[-TRACE_LINES:])
    return (
        f'\nseed {seed}: {violation}\n'
        f'{heading}:\n{shown}\n'
        f'end of the trace ({len(trace)} lines in all):\n{ending}\n'
        f'repeat the whole run: {repeat}'
    )


def _listed(title: str, counts: Mapping[str, int]) -> str:
    lines = ''.join(f'\n{count:10} {what}' for what, count in sorted(counts.items()))
    return lines and f'\n  {title}:{lines}'


def _wrapped(title: str, counts: Mapping[str, int]) -> str:
    text = ', '.join(f'{count} {what}' for what, count in sorted(counts.items()))
    indent = '  '
    return textwrap.fill(
        f'{title}: {text}', 99, initial_indent=indent, subsequent_indent=2 * indent
    )
