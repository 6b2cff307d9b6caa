# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Has a running team measure loss and delay between its members, and recommends a timing.

The command recommends the fastest `timing` whose election timeout outlasts both the longest gap,
and a slow round trip plus a run of lost heartbeats that has a chance of 1 in 10,000. The exit
status is 1 if a member or link is silent, if the team file's timing is too fast, or if the timeout
would have to exceed 1.4 s.
"""

from __future__ import annotations

import math
import time
import uuid
from collections.abc import Callable, Collection, Iterator, Mapping

from std_msgs.msg import String

from muster.client.ros.ros_session import RosSession
from muster.core.membership.link_survey import LinkFigures, RosPlatform, SurveyResult
from muster.core.raft.timing import TIMINGS, WIFI
from muster.core.types import RobotId
from muster.doctor.findings import Finding
from muster.doctor.platforms import HERE, judge_mixture
from muster.ros.base import names, qos
from muster.ros.base.nodes import is_named
from muster.ros.coordinator.surveyor import as_json, listen, own_platform
from muster.runtime.files.team_file import Coordination

Results = Mapping[RobotId, Mapping[RobotId, LinkFigures]]
"""By receiver, then by sender."""

REQUEST_S = 0.2
RARE = 1e-4
"""The chance of a run of lost heartbeats that may cost an election."""
LONGEST_ELECTION_S = 1.4
"""Above this `election_min_s`, the longest election takes about as long as a default lease."""
REACH = (
    'check that it runs this release of muster, in this ROS domain, and that no firewall or '
    'client isolation blocks UDP; if the network drops multicast, give each member an `address` '
    'in the team file, and pass --team; `muster doctor` in its shell names a DDS profile that '
    'hides it'
)


def survey(
    session: RosSession,
    members: Collection[RobotId],
    timeout_s: float,
    listen_s: float,
    on_platform: Callable[[RobotId, RosPlatform], None] = lambda member, platform: None,
) -> Results:
    """Wait until all links are heard, for `timeout_s` at most, and measure for `listen_s`."""
    node, name = session.node, uuid.uuid4().hex
    results: dict[RobotId, dict[RobotId, LinkFigures]] = {}
    requests = node.create_publisher(String, names.of_team(node, names.TEAM_SURVEY), qos.INBOX)

    def take(result: SurveyResult) -> None:
        if result.survey == name:
            results[result.member] = result.links
            if result.platform is not None:
                on_platform(result.member, result.platform)

    def is_complete() -> bool:
        is_heard = all(one.sent for links in results.values() for one in links.values())
        return bool(results) and is_heard and _everybody(results, members) <= results.keys()

    def ask(seconds: float, *, until_complete: bool) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and not (until_complete and is_complete()):
            qos.try_publish(requests, as_json(name))
            session.spin(REQUEST_S)

    listen(node, names.TEAM_SURVEY_RESULTS, SurveyResult, take)
    ask(timeout_s, until_complete=True)
    ask(listen_s if results else 0.0, until_complete=False)
    return results


def check_mixture(session: RosSession, reported: Mapping[RobotId, RosPlatform]) -> Finding:
    """Compare this computer's ROS with those that members have reported in a survey."""
    node, foreign = session.node, set()
    for topic, _ in node.get_topic_names_and_types():
        member, name = names.owner_of(node, topic)
        is_status = member and name == names.STATUS and not topic.endswith(names.TEAM_STATUS)
        if is_status and not all(map(is_named, node.get_publishers_info_by_topic(topic))):
            foreign.add(member)
    return judge_mixture({HERE: own_platform(), **reported}, foreign - reported.keys())


def judge(
    results: Results, members: Collection[RobotId], used: Coordination | None
) -> list[Finding]:
    """One finding for each link, and one for the timing. `used` is that of the team file."""
    if not results:
        return [Finding('members', False, 'no member answers', f'start the team; {REACH}')]
    absent = sorted(_everybody(results, members) - results.keys())
    findings = [Finding(one, False, 'it does not answer', REACH) for one in absent]
    findings += _links(results)
    links = [one for heard in results.values() for one in heard.values() if one.sent]
    return [*findings, _timing(links, used)] if links else findings


def _everybody(results: Results, members: Collection[RobotId]) -> set[RobotId]:
    return {*members, *results, *(peer for links in results.values() for peer in links)}


def _links(results: Results) -> Iterator[Finding]:
    for receiver, links in sorted(results.items()):
        for sender in sorted(links.keys() & results.keys()):
            name, one = f'{sender} to {receiver}', links[sender]
            if not one.sent:
                yield Finding(name, False, 'no probe arrived', REACH)
                continue
            detail = f'{one.lost / one.sent:.1%} of {one.sent} probes lost'
            if one.round_trip_s is not None and one.slow_round_trip_s is not None:
                detail += (
                    f', round trip {1000 * one.round_trip_s:.0f} ms '
                    f'(95 % within {1000 * one.slow_round_trip_s:.0f} ms)'
                )
            yield Finding(name, True, f'{detail}, longest gap {1000 * one.silence_s:.0f} ms')


def _timeout_needed(links: Collection[LinkFigures], heartbeat_s: float) -> float:
    """[s] the shortest election timeout that the worst link would rarely exceed."""

    def needed_s(one: LinkFigures) -> float:
        loss = min(one.lost / one.sent, 0.99)
        in_a_row = math.ceil(math.log(RARE) / math.log(loss)) if loss > 0 else 1
        late_s = one.slow_round_trip_s or 0.0
        return max(in_a_row * heartbeat_s + late_s, heartbeat_s + one.silence_s)

    return max(map(needed_s, links))


def _timing(links: Collection[LinkFigures], used: Coordination | None) -> Finding:
    needed_s = math.ceil(10 * _timeout_needed(links, WIFI.heartbeat_s)) / 10
    if needed_s > LONGEST_ELECTION_S:
        detail = f'none suits: the worst link needs an election timeout of {needed_s:g} s'
        remedy = 'improve the network: use 5 GHz or a free channel, and turn off power saving'
        return Finding('timing', False, detail, remedy)
    suitable = (
        f'timing: {name}'
        for name, one in TIMINGS.items()
        if _timeout_needed(links, one.heartbeat_s) <= one.election_min_s
    )
    slower = f'timing: wifi, election_min_s: {needed_s:g}, election_max_s: {2 * needed_s:g}'
    setting = f'coordination: {{{next(suitable, slower)}}}'
    if used is None or _timeout_needed(links, used.heartbeat_s) <= used.election_min_s:
        also = '' if used is None else "; the team file's timing suits these links"
        return Finding('timing', True, f'recommended: {setting}{also}')
    detail = f'election_min_s of {used.election_min_s:g} s will cause needless elections'
    return Finding('timing', False, detail, f'write `{setting}` in the team file of every member')
