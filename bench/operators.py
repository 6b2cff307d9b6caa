# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The operators' page in Chromium, with invented teams: what it costs browser and server. And what
`muster record` costs."""

from __future__ import annotations

import os
import random
import shutil
import sys
import time
from pathlib import Path
from typing import Any

from harness import Report, parser, percentile, publish
from parts.operators.recording import recording_figures

# The invented team and the stage that serves it are those of the page's tests.
sys.path.insert(0, str(Path(__file__).parents[1]))

from event_way import event_figures
from parts.operators.estop import estop_figures
from parts.operators.expected_ends import eta_figures
from parts.operators.site_controls import control_figures
from parts.operators.team_topics import bytes_per_second
from parts.operators.teleoperation import teleoperation_figures
from playwright.sync_api import sync_playwright
from tests.dashboard.invented_team import InventedTeam
from tests.dashboard.page_stage import PageStage
from view_times import view_figures

from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.selftest.shifts.site_changes import SiteChanges
from muster.sites.derivation import derive_roadmap
from muster_sim.worlds.warehouse import warehouse

PERIOD_S = 0.2
QUICK_S = 5.0
FIRST_FRAME_S = 60.0
ESTOP_ROUNDS = 10
CHROMIUM = shutil.which('chromium')
ETA_S, QUICK_ETA_S = 420.0, 90.0
"""[s] of virtual time."""
EVACUATIONS, WEBHOOK_KILLS, LINK_CUTS = 10, 20, 20
SITE_CHANGES, SITE_SEED, SITE_ROBOTS = 20, 0, 6
AIMS = {
    'evacuation_start_s': 1.0,
    'teleop_stop_s': 0.5,
    'site_change_lost_tasks': 0.0,
    'site_change_violations': 0.0,
    'webhooks_lost': 0.0,
    'eta_error': 0.15,
    'page_ms_per_frame': 16.0,
    'event_to_screen_ms_p50': 100.0,
    'event_to_screen_ms_p99': 300.0,
    'estop_command_stop_ms_max': 1000.0,
    'estop_click_stop_ms_max': 100.0,
    'view_vs_empty': 2.0,
    'record_overhead': 0.05,
    'status_bytes_s': 50_000.0,
}
WORLD = derive_roadmap(warehouse(random.Random(3), rows=8, shelves=6, docks=6, narrow=0))
PROBE = Path(__file__).parent / 'parts' / 'operators' / 'page_probe.js'


def main() -> None:
    chosen = parser(__doc__).parse_args()
    if CHROMIUM is None:
        sys.exit('Not measured: there is no Chromium. `apt-get install chromium`')
    seconds = QUICK_S if chosen.quick else 30.0
    report = Report(
        benchmark='operators',
        title="The operators' page, 5 documents a second",
        columns=('figure', 'measured', 'aim'),
    )
    report.figures |= measured(seconds, robots=50, tasks=500)
    large = measured(seconds, robots=200, tasks=5000)
    report.figures |= {f'{name}_200_robots': value for name, value in large.items()}
    with sync_playwright() as tools:
        report.figures |= event_figures(lambda address: open_page(tools, address), 4 * seconds)
    with sync_playwright() as tools:
        sizes = (1000, 100, 1) if chosen.quick else (100_000, 5000, 7)
        report.figures |= view_figures(lambda address: open_page(tools, address), WORLD, *sizes)
    if ESTOP_ROUNDS:
        with sync_playwright() as tools:
            rounds = 2 if chosen.quick else ESTOP_ROUNDS
            report.figures |= estop_figures(lambda address: open_page(tools, address), rounds)
    if not chosen.quick:
        report.figures |= control_figures(EVACUATIONS, WEBHOOK_KILLS)
        report.figures |= teleoperation_figures(LINK_CUTS)
    report.figures |= site_change_figures(2 if chosen.quick else SITE_CHANGES)
    report.figures |= recording_figures(seconds)
    report.figures |= eta_figures(QUICK_ETA_S if chosen.quick else ETA_S)
    for name, tasks in (('', 0), ('_500_tasks', 500), ('_5000_tasks', 5000)):
        report.figures[f'status_bytes_s{name}'] = bytes_per_second(invented(50, tasks), 120.0)
    for name, value in report.figures.items():
        report.row(name, f'{value:.4g}', f'under {AIMS[name]:g}' if name in AIMS else '')
    report.notes.append(
        'Frames are scripting, 95th percentile; `cpu` is the processor time of that, on average, '
        'which does not grow with what else the computer does. Events are timed from the robot '
        'that tells them, over DDS and `muster dashboard`, with 50 robots that speak five times a '
        'second. 200 robots have 5,000 tasks. '
        '`view_*` is the least of seven times from a click on a tab until its picture, on a '
        'page that has just loaded, with 100,000 archived and 5,000 waiting tasks, and '
        'with none. '
        'A stop ends when the last of three simulated robots is sent zero velocity. '
        '`teleop_stop_s` is the longest of 20 times from the last command of a driver over HTTP '
        'to a zero velocity. '
        '`site_change_*` is one run in virtual time: six robots on a generated site, 20 changes '
        'and kills; a contact is a violation. '
        '`eta_error` is the median error of the end expected at the start of a task, as a share '
        'of its duration, for 16 robots with 32 open tasks in virtual time. '
        'Recording three robots takes that share of one core. '
        '`status_bytes_s` is what a leader of 50 robots '
        'tells on the topics of its team, when that has just begun, and when it has 500 or '
        '5,000 tasks behind it.'
    )
    publish(report, chosen.json)


def site_change_figures(changes: int) -> dict[str, float]:
    """What a team loses while its site changes and its robots are killed."""
    run = SiteChanges(SITE_SEED, SITE_ROBOTS, changes)
    result = run.run()
    return {
        'site_change_lost_tasks': run.orders - result.tasks.get('DONE', 0),
        'site_change_violations': float(bool(result.violation)),
        'site_change_failed_attempts': sum(x.failures for x in run.team.ledger.tasks.values()),
        'site_change_changes': run.changes,
        'site_change_tasks': run.orders,
        'site_change_kills': run.team.bites['crashes'],
    }


def measured(seconds: float, robots: int, tasks: int) -> dict[str, float]:
    """Figures of one team, with the task list open and everything in view."""
    team_model, _ = read_team(find_config('warehouse', 'teams'))
    team = invented(robots, tasks)
    document = TeamDocument(lambda name: Floor(team_model, WORLD))
    writing_ms: list[float] = []
    with PageStage() as stage, sync_playwright() as tools:
        page = open_page(tools, stage.address)
        meter = page.context.new_cdp_session(page)
        meter.send('Performance.enable', {'timeDomain': 'threadTicks'})
        ends_at = time.monotonic() + seconds
        # On a busy computer, a short run may be over before the page has shown anything.
        has_shown = 'probe.ways.length && probe.frames.length'
        while time.monotonic() < ends_at or not page.evaluate(has_shown):
            if time.monotonic() > ends_at + FIRST_FRAME_S:
                raise RuntimeError(f'the page showed nothing of {robots} robots')
            team.step(PERIOD_S)
            while team.records:
                document.hear(team.records.popleft())
            began = time.thread_time()
            shown = document.write(team)
            writing_ms.append(1000 * (time.thread_time() - began))
            # The page writes the name of the team: its probe sees when.
            stage.show({**shown, 'team': {**shown['team'], 'name': str(1000 * time.time())}})
            page.wait_for_timeout(max(0.0, 1000 * PERIOD_S - writing_ms[-1]))
        seconds += time.monotonic() - ends_at
        frames, ways, received = page.evaluate('[probe.frames, probe.ways, probe.bytes]')
        used = {
            one['name']: one['value'] for one in meter.send('Performance.getMetrics')['metrics']
        }
    return {
        'page_ms_per_frame': percentile(frames, 95),
        'page_cpu_ms_per_frame': 1000 * used['ScriptDuration'] / len(frames),
        'document_to_screen_ms_p50': percentile(ways, 50),
        'document_to_screen_ms_p99': percentile(ways, 99),
        'document_ms': percentile(writing_ms, 50),
        'page_bytes_s': received / seconds,
    }


def invented(robots: int, tasks: int) -> InventedTeam:
    """A team at work that has so many tasks behind it."""
    return InventedTeam(WORLD, robots, open_tasks=robots + 10, old_tasks=tasks)


def open_page(tools: Any, address: str) -> Any:
    arguments = ['--no-sandbox'] if os.geteuid() == 0 else []
    browser = tools.chromium.launch(executable_path=CHROMIUM, args=arguments)
    page = browser.new_page(viewport={'width': 1280, 'height': 720})
    page.add_init_script(path=PROBE)
    page.goto(address)
    return page


if __name__ == '__main__':
    main()
