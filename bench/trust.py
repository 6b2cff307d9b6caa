# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What it costs robots to know each other: by a key of the team, or by a signature of each.

All are measured in the coordinators of five real robots at steady work. muster uses a key of the
team with BLAKE2b.
The fuzzer then tells how many inputs a second it tries on all that reads what others wrote, and
what it finds.
"""

from __future__ import annotations

import secrets
import shutil
import statistics
import sys
import time
import timeit
from importlib.util import find_spec
from pathlib import Path

from aims import Aim, Bound
from award_team import ROBOTS, AwardTeam, TeamError
from harness import Peer, Report, exit_status, parser, publish
from parts.trust import auth_meter

from muster.core.trust.keyring import Cover, Keyring
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys

PAYLOAD_BYTES = 40
"""Most envelopes have less: what robots say all the time is short."""
COVER = Cover(1, 'warehouse', 'g1_1', 'g1_2', 'team.grant+raft.append', 3, 123_456)
WORK_S = 20.0
TASK_EVERY_S = 1.0
SHARE = Aim(Bound.AT_MOST, 0.05)
FOLDER = Path(__file__).resolve().parents[1] / 'build' / 'bench' / 'trust'
WAYS = {
    '': 'key of the team (BLAKE2b)',
    'hmac': 'key of the team (HMAC-SHA256)',
    'ed25519': 'signatures (Ed25519)',
}
"""By the prefix of their figures."""


def keys() -> TeamKeys:
    return TeamKeys('five', (Key(secrets.token_bytes(SECRET_BYTES), 0.0),))


def sign_and_verify_us(is_quick: bool) -> float:
    """[us] for one envelope and nothing else, at the median of several rounds."""
    ring, payload = Keyring(keys()), secrets.token_bytes(PAYLOAD_BYTES)

    def once() -> None:
        assert ring.refusal(COVER, payload, ring.sign(COVER, payload)) is None

    count = 100 if is_quick else 1000
    rounds = timeit.repeat(once, timer=time.process_time, number=count, repeat=9)
    return 1e6 / count * statistics.median(rounds)


def at_work(way: str, domain: int, seconds: float) -> auth_meter.Reading:
    """What all five coordinators spend while a task a second is asked for."""
    shutil.rmtree(FOLDER, ignore_errors=True)
    FOLDER.mkdir(parents=True)
    prelude = (
        f'import sys\nfrom pathlib import Path\nsys.path.append({str(Path(__file__).parent)!r})\n'
        'from parts.trust import auth_meter\n'
        f'{f"auth_meter.sign_with_{way}()" if way else ""}\n'
        f'auth_meter.install(Path({str(FOLDER)!r}, robot + ".meter"))'
    )

    def read() -> list[auth_meter.Reading]:
        return [auth_meter.read(FOLDER / f'{robot}.meter') for robot in ROBOTS]

    with AwardTeam(FOLDER, domain, keys=keys(), prelude=prelude) as team:
        team.settle()
        before = read()
        count = round(seconds / TASK_EVERY_S)
        for number in range(count):
            team.submit([f'task {number}'])
            team.spin(TASK_EVERY_S)
        team.until(lambda: len(team.awarded_at) == count, 'all awards')
        return auth_meter.spent(before, read())


def fuzz(report: Report, seconds: int) -> None:
    """Every reader for so long."""
    if find_spec('atheris') is None:
        report.notes.append('Nothing was fuzzed: `make fuzz` installs what that takes.')
        return
    sys.path.insert(0, str(FOLDER.parents[2] / 'tools'))
    from fuzz.targets import BY_NAME
    from fuzz.trial import try_out

    trials = list(try_out(list(BY_NAME), seconds))
    found = sum(len(trial.findings) + bool(trial.trouble) for trial in trials)
    per_s = statistics.median(trial.per_s for trial in trials)
    report.figures |= {'fuzz_execs_s': per_s, 'fuzz_findings': found}
    report.figures |= {f'fuzz_execs_s_{trial.name}': trial.per_s for trial in trials}
    report.notes.append(
        f'{len(trials)} readers of foreign input were fuzzed for {seconds} s each: '
        f'{per_s:.0f} inputs in a second of a processor at the median, {found} findings.'
    )


def main() -> int:
    options = parser(__doc__.split('\n\n')[0].replace('\n', ' '))
    options.add_argument('--domain', type=int, default=94, help='ROS domain to use, by default 94')
    options.add_argument(
        '--fuzz-seconds', type=int, default=10, help='for each reader, by default 10; 0: none'
    )
    chosen = options.parse_args()
    report = Report(
        'trust',
        'What it costs to know who speaks',
        ('by', 'sign and verify', 'share of the coordinators', 'aim met', 'envelopes'),
    )
    ways = dict(WAYS)
    if find_spec('cryptography') is None:
        del ways['ed25519']
        report.notes.append('Ed25519 is not measured: `make bench` installs `cryptography`.')
    else:
        report.peer = Peer.package('cryptography', 'Ed25519')
    for way, name in ways.items():
        try:
            spent = at_work(way, chosen.domain, WORK_S / 4 if chosen.quick else WORK_S)
        except TeamError as error:
            print(error, file=sys.stderr)
            return 1
        if way:
            getattr(auth_meter, f'sign_with_{way}')()
        took_us = sign_and_verify_us(chosen.quick)
        share = spent['auth_s'] / spent['thread_s']
        is_met = 'yes' if SHARE.is_met_by(share) else 'NO'
        envelopes = f'{spent["signed"]} signed, {spent["judged"]} judged'
        report.row(name, f'{took_us:.1f} us', f'{share:.4f}', is_met, envelopes)
        prefix = f'{way}_' if way else ''
        report.figures[f'{prefix}sign_verify_us'] = took_us
        report.figures[f'{prefix}auth_cpu_share'] = share
    report.notes += [
        f'Aim for the share: {SHARE}.',
        'It is of the time for which the threads of the coordinators had a processor.',
    ]
    if chosen.fuzz_seconds:
        fuzz(report, 2 if chosen.quick else chosen.fuzz_seconds)
    publish(report, chosen.json)
    findings = report.figures.get('fuzz_findings', 0)
    return exit_status([f'{findings} fuzzing findings, see build/fuzz'] if findings else [])


if __name__ == '__main__':
    sys.exit(main())
