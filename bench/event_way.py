# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How long an event takes from the robot that tells it to the operator's screen: over DDS, through
`muster dashboard`, into Chromium. Run as a program, this is the team."""

from __future__ import annotations

import json
import os
import random
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).parents[1]))

from harness import percentile
from muster_msgs import msg as ros
from tests.dashboard.invented_team import InventedTeam

from muster.client.ros.live_runs import LiveRuns
from muster.client.ros.ros_session import RosSession
from muster.core.coordinator.base.effects import Report
from muster.ros.base import names, qos
from muster.ros.base.conversions import report_to_msg, robot_view_to_msg, team_view_to_msg
from muster.sites.derivation import derive_roadmap
from muster_sim.worlds.warehouse import warehouse

ROBOTS = 50
PERIOD_S = 0.2
"""[s] between two words of each robot."""
EVENT_S = 0.37
"""[s] between events: no multiple of the period, so that they come at any time of it."""
FIRST_EVENT_S = 60.0
"""[s] by which a short run is extended on a busy computer, until the page has shown an event."""
MUSTER = (sys.executable, '-c', 'from muster.cli.main import main; main()')
WATCH = """() => {
  globalThis.ways = {};
  const look = (isNew) => {
    for (const one of document.querySelectorAll('.event-row')) {
      const told = one.textContent.match(/told at ([0-9]+)/)?.[1];
      if (told && !(told in ways)) {
        ways[told] = 0;
        if (isNew) requestAnimationFrame(() => { ways[told] = Date.now() - Number(told); });
      }
    }
  };
  look(false);
  new MutationObserver(() => look(true)).observe(
    document.getElementById('views'), { childList: true, characterData: true, subtree: true });
}"""


def event_figures(open_page: Callable[[str], Any], seconds: float) -> dict[str, float]:
    """Of 50 robots that each say something five times a second."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / 'muster').mkdir()
        with LiveRuns(folder / 'muster').claim('invented', folder, 'LOCALHOST', {}) as run:
            environment = {**os.environ, **run.environment}
            environment |= dict.fromkeys(('XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'), name)
            with (
                subprocess.Popen([sys.executable, __file__], env=environment) as team,
                subprocess.Popen(
                    [*MUSTER, 'dashboard', '--port', '0', '--json'],
                    env=environment,
                    stdout=subprocess.PIPE,
                ) as server,
            ):
                try:
                    assert server.stdout is not None
                    page = open_page(json.loads(server.stdout.readline())['address'])
                    page.get_by_role('tab', name='Events').click()
                    page.wait_for_selector('.event-row', timeout=60_000)
                    page.wait_for_timeout(2000)
                    page.evaluate(WATCH)
                    page.wait_for_timeout(1000 * seconds)
                    deadline = time.monotonic() + FIRST_EVENT_S
                    while not (ways := page.evaluate('Object.values(ways).filter(Boolean)')):
                        if time.monotonic() > deadline:
                            raise TimeoutError('the page showed no new event')
                        page.wait_for_timeout(100)
                finally:
                    server.terminate()
                    team.kill()
    return {
        'event_to_screen_ms_p50': percentile(ways, 50),
        'event_to_screen_ms_p99': percentile(ways, 99),
    }


def talk() -> None:
    """Until killed."""
    world = derive_roadmap(warehouse(random.Random(3), rows=8, shelves=6, docks=6, narrow=0))
    team = InventedTeam(world, ROBOTS, open_tasks=ROBOTS + 10)
    with RosSession('invented_team', {}) as session:
        publish = session.node.create_publisher
        status = publish(ros.TeamStatus, names.TEAM_STATUS, qos.STATE)
        events = publish(ros.Event, names.TEAM_EVENTS, qos.EVENTS)
        robots = {
            robot: publish(ros.RobotStatus, f'/{robot}/{names.STATUS}', qos.STATE)
            for robot in team.robots
        }
        told = 0

        def tell_state() -> None:
            team.step(PERIOD_S)
            assert team.team is not None
            status.publish(team_view_to_msg(team.team, session.node.get_clock().now().to_msg()))
            for robot, publisher in robots.items():
                publisher.publish(robot_view_to_msg(team.robots[robot]))

        def tell_event() -> None:
            nonlocal told
            told += 1
            event = report_to_msg(Report('skill_said', detail=f'told at {1000 * time.time():.0f}'))
            event.robot, event.incarnation, event.sequence = 'g1_1', 1, told
            events.publish(event)

        session.node.create_timer(PERIOD_S, tell_state)
        session.node.create_timer(EVENT_S, tell_event)
        while True:
            session.spin(1.0)


if __name__ == '__main__':
    talk()
