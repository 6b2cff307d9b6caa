# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What it costs to have several models for one question, how soon the next one answers when one is
lost, how well robots walk by each of them and what they see, how long answers take that robots
share, and how much sooner a model answers that is split.

Figures, and how each is measured: `README.md` in this folder.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Sequence
from itertools import cycle
from pathlib import Path
from tempfile import TemporaryDirectory

from harness import Peer, parser, percentile, publish
from harness import Report as Table
from neighbours import neighbour_slowdown_p99
from parts.inference.corruption import actions, precision
from parts.inference.corruption import measure as measure_flips
from parts.inference.ladder_calls import BARE
from parts.inference.ladder_calls import measure as measure_calls
from parts.inference.pruning import pruned
from parts.inference.sight_quality import measure as measure_sight
from parts.inference.sight_quality import pictures
from parts.inference.walk_quality import measure
from questions import questions
from splitting import measure as measure_split

from muster.models.selection.sharing.balance import BALANCES
from muster.models.selection.sharing.caller import Terms
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.network import DenseNetwork, open_network
from muster.models.serving.respondent import Respondent
from muster.runtime.files.share import find_config
from muster.selftest.questions import Squad, spend

LADDER = 'g1_walk'
LADDERS = {LADDER: (1, 8), 'head_camera': (1,)}
"""With how many questions at once their models are asked."""
WIDTHS = 128, 120, 112, 96
"""Of the smallest network's hidden layers: as they are, and with fewer neurons."""
PERIOD_S = 0.02
ROBOTS = 4
PARTS = (
    'calls',
    'neighbours',
    'switching',
    'deadlines',
    'sharing',
    'splitting',
    'walking',
    'pruning',
    'seeing',
    'corruption',
)


def switching(table: Table, losses: int) -> None:
    """Kill the best model's process while its answers are asked for, each time of a new ladder."""
    path = find_config(LADDER, 'ladders')
    asked = cycle(questions(path))
    taken = []
    for _ in range(losses):
        with Respondent(path) as models:
            best = models.governor.name
            while models.ask(*next(asked)).is_old:
                time.sleep(PERIOD_S)
            os.kill(models.processes[best], signal.SIGKILL)
            killed_at = time.perf_counter()
            answer = models.ask(*next(asked))
            while answer.is_old or answer.rung == best:
                time.sleep(PERIOD_S / 20)
                answer = models.ask(*next(asked))
            taken.append(1e3 * (time.perf_counter() - killed_at))
    table.figures['switch_ms'] = max(taken)
    table.row(f'next model answers after a loss, worst of {losses}', f'{max(taken):.2f} ms', '')


def calls(table: Table, name: str, rows: Sequence[int], count: int) -> None:
    """What a ladder adds to a call of its models."""
    for found in measure_calls(find_config(name, 'ladders'), count, rows):
        figure = f'{name}_{found.rung}_{found.rows}' if found.rung else name
        for percent in (50, 99):
            ours, plain = (percentile(ms, percent) for ms in (found.by_ladder, found.plain))
            table.figures[f'{figure}_ask_ms_p{percent}'] = ours
            table.figures[f'{figure}_plain_ms_p{percent}'] = plain
            table.figures[f'{figure}_overhead_p{percent}'] = ours / plain
        what = {'': 'as shipped', BARE: 'its best model in a bare process'}.get(
            found.rung, f'{found.rung} in the process that asks, {found.rows} at once'
        )
        table.row(f'{name}: {what}', _both(found.by_ladder), '')
        if found.changes:
            table.row(f'  Fallback: {found.changes[0].text}', '', '')
        table.row('the same model, called directly', _both(found.plain), '')


def _both(taken_ms: Sequence[float]) -> str:
    return f'{percentile(taken_ms, 50):.3f} {percentile(taken_ms, 99):.3f} ms'


def deadlines(table: Table, seconds: float) -> None:
    """By a ladder and by one model, with real-time priority and without."""
    text = find_config(LADDER, 'ladders').read_text(encoding='utf-8')
    with TemporaryDirectory() as folder:
        for priority, suffix in (('', ''), ('priority: 0', '_no_priority')):
            ladder = Path(folder, f'{LADDER}{suffix}.yaml')
            ladder.write_text(re.sub('^priority:.*', priority or r'\g<0>', text, flags=re.M))
            for kind, which in (('ladder', ''), ('plain', '_plain')):
                figure = f'deadline_miss_rate{which}{suffix}'
                rate = table.figures[figure] = miss_rate(ladder, seconds, kind)
                words = f'periods without an answer in time, {kind}, {priority or "as shipped"}'
                table.row(words, f'{rate:.2%}', '')


def miss_rate(ladder: Path, seconds: float, kind: str) -> float:
    """Control loops of four robots, while each processor has another program that never rests."""
    program = Path(__file__).with_name('control_loop.py')
    command = [sys.executable, program, ladder, str(seconds), kind]
    pipes = {'stdin': subprocess.PIPE, 'stdout': subprocess.PIPE, 'text': True}
    loops = [subprocess.Popen(command, **pipes) for _ in range(ROBOTS)]
    for loop in loops:
        loop.stdout.readline()
    hog = [sys.executable, '-c', 'while True: pass']
    hogs = [subprocess.Popen(hog) for _ in os.sched_getaffinity(0)]
    try:
        for loop in loops:
            loop.stdin.write('go\n')
            loop.stdin.flush()
        missed = sum(int(loop.stdout.readline()) for loop in loops)
    finally:
        for one in hogs:
            one.kill()
    for one in (*hogs, *loops):
        one.wait()
    return missed / (ROBOTS * seconds / PERIOD_S)


def sharing(table: Table, seconds: float) -> None:
    """In virtual time: five robots ask each other 20 questions a second each, answers take 15 to
    25 ms, and those of one robot 200."""
    takes = dict.fromkeys(('a', 'b', 'c', 'd'), lambda random, now: random.uniform(0.015, 0.025))
    takes['e'] = lambda random, now: 0.2
    slowest: dict[tuple[str, float], float] = {}
    extra = 0.0
    for balance in BALANCES:
        for most_extra in (0.0, 0.05):
            terms = Terms(balance, most_extra=most_extra)
            day = spend(Squad(takes, per_second=20.0, terms=terms), seconds)
            slowest[balance, most_extra] = 1e3 * percentile(day.took_s, 99)
            extra = max(extra, day.asked_twice / day.asked)
        alone, twice = (slowest[balance, most_extra] for most_extra in (0.0, 0.05))
        table.row(
            f'shared, {balance}: p99, and with a second robot', f'{alone:.0f} {twice:.0f} ms', ''
        )
        table.figures[f'shared_{balance}_ms_p99'] = alone
        table.figures[f'shared_{balance}_hedged_ms_p99'] = twice
    hangs = dict.fromkeys(
        takes, lambda random, now: 0.4 if random.random() < 0.01 else random.uniform(0.015, 0.025)
    )
    alone, twice = (
        1e3 * percentile(spend(Squad(hangs, 8.0, terms=Terms(most_extra=one)), seconds).took_s, 99)
        for one in (0.0, 0.05)
    )
    table.row('one answer of a hundred takes 400 ms, likewise', f'{alone:.0f} {twice:.0f} ms', '')
    table.figures['shared_hangs_ms_p99'], table.figures['shared_hangs_hedged_ms_p99'] = (
        alone,
        twice,
    )
    table.figures['hedging_p99'] = slowest['weighted', 0.05] / slowest['weighted', 0.0]
    table.figures['hedging_extra'] = extra
    table.figures['balance_p99'] = slowest['predicted', 0.0] / slowest['round_robin', 0.0]


def splitting(table: Table) -> None:
    """Of one model, over two processes, against the whole of it in one."""
    for kind, (measured, foreseen) in measure_split().items():
        table.figures[f'{kind}_speedup'] = measured
        table.figures[f'{kind}_speedup_foreseen'] = foreseen
        words = f'split ({kind}), times as fast, and foreseen'
        table.row(words, f'{measured:.2f} {foreseen:.2f}', '')


def walking(table: Table, seconds: float) -> None:
    """Falls, errors and energy by each network; the last rung has the weights of the one above."""
    file, paths = read_ladder(find_config(LADDER, 'ladders'))
    for rung, path in list(zip(file.rungs, paths, strict=True))[:-1]:
        found = measure(open_network(path)[0], seconds)
        table.figures[f'{rung.name}_falls_per_100m'] = 100.0 * found.falls / found.metres
        table.figures[f'{rung.name}_j_per_m'] = found.motors_j / found.metres
        for axis, error in zip(('vx', 'vy', 'wz'), found.rms, strict=True):
            table.figures[f'{rung.name}_{axis}_rms'] = error
        table.row(
            f'{rung.name} walks {found.metres:.0f} m in {found.robot_s:.0f} robot-seconds',
            f'{found.falls} falls, {found.motors_j / found.metres:.0f} J/m',
            ' '.join(f'{error:.3f}' for error in found.rms),
        )
        print(f'{rung.name}: {found}', file=sys.stderr, flush=True)


def pruning(table: Table, seconds: float) -> None:
    """The smallest walking network with ever fewer neurons in its two hidden layers."""
    _, paths = read_ladder(find_config(LADDER, 'ladders'))
    for width, call_ms, found in pruned(DenseNetwork(paths[-1]), WIDTHS, seconds):
        table.figures[f'pruned_{width}_ms'] = call_ms
        table.figures[f'pruned_{width}_falls'] = found.falls
        table.row(
            f'{width} of {WIDTHS[0]} neurons in each layer, {found.robot_s:.0f} robot-seconds',
            f'{call_ms:.4f} ms, {found.falls} falls',
            ' '.join(f'{error:.3f}' for error in found.rms),
        )


def seeing(table: Table, each: int) -> None:
    """What each detector finds in the same pictures, how far off its distances are, and how long
    it takes."""
    file, paths = read_ladder(find_config('head_camera', 'ladders'))
    shown = pictures(each)
    for rung, path in zip(file.rungs, paths, strict=True):
        found, taken_ms = measure_sight(open_network(path)[0], shown)
        table.figures[f'{rung.name}_map'] = found.mean_precision
        table.figures[f'{rung.name}_range_error'] = found.range_error
        table.figures[f'{rung.name}_ms'] = taken_ms
        table.row(
            f'{rung.name} sees, in {len(shown)} pictures, with its error of distances',
            f'{found.mean_precision:.2f} mAP, {taken_ms:.1f} ms',
            f'{found.range_error:.1%}',
        )
        print(f'{rung.name}: {found}', file=sys.stderr, flush=True)


def corruption(table: Table, flips: int) -> None:
    """Of one bit at a time, in each ONNX model."""
    for name in LADDERS:
        file, paths = read_ladder(find_config(name, 'ladders'))
        outcome = actions(open_network(paths[0])[0]) if name == LADDER else precision()
        for rung, path in zip(file.rungs, paths, strict=True):
            if path.suffix == '.onnx':
                noticed, harm = measure_flips(path, outcome, flips)
                table.figures[f'{name}_{rung.name}_flips_noticed'] = noticed
                table.figures[f'{name}_{rung.name}_flips_harm'] = harm
                words = f'{name}, {rung.name}: of {flips} flips noticed; most harm of another'
                table.row(words, f'{noticed:.0%} {harm:.2g}', '')


def main() -> int:
    known = parser(__doc__.split('\n\n')[0].replace('\n', ' '))
    known.add_argument('--only', nargs='+', choices=PARTS, default=PARTS, help='measure these')
    options = known.parse_args()
    table = Table(
        benchmark='inference',
        title='Models on a ladder',
        columns=('what', 'value', 'rms of vx, vy in m/s, wz in rad/s'),
        peer=Peer.package('onnxruntime', 'the same models, called directly'),
    )
    if 'calls' in options.only:
        for name, rows in LADDERS.items():
            calls(table, name, rows, 100 if options.quick else 1000)
    if 'neighbours' in options.only:
        ratio = table.figures['neighbour_slowdown_p99'] = neighbour_slowdown_p99(options.quick)
        table.row('p99 of a small ladder beside a busy large one, over alone', f'{ratio:.2f}', '')
    if 'switching' in options.only:
        switching(table, 2 if options.quick else 20)
    if 'deadlines' in options.only:
        deadlines(table, 5.0 if options.quick else 20.0)
    if 'sharing' in options.only:
        sharing(table, 30.0 if options.quick else 300.0)
    if 'splitting' in options.only:
        splitting(table)
    if 'walking' in options.only:
        walking(table, 10.0 if options.quick else 300.0)
    if 'pruning' in options.only:
        pruning(table, 5.0 if options.quick else 60.0)
    if 'seeing' in options.only:
        seeing(table, 5 if options.quick else 40)
    if 'corruption' in options.only:
        corruption(table, 20 if options.quick else 1000)
    publish(table, options.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
