# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds where a robot's team and world files differ from those of its peers, and from the tasks in
the ledger, and raises an alert that names the difference.

Such differences are normal while files are changed robot by robot. Those that endanger leases or
prices (timing, places, lanes) take a robot out of work in `accord`. Other obstacles, doors or
rules than most teammates have make it unfit. The rest only make it decline single tasks.
"""

from __future__ import annotations

import dataclasses
import math
import zlib
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

import msgspec

from muster.core.alerts import Subject, cause_of
from muster.core.allocation.config import SkillProfile
from muster.core.allocation.mission_profile import kinds_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.sites import is_behind
from muster.core.coordinator.planning.unknown import UnknownWork, missing_capability
from muster.core.ledger.commands import DescribeRobot
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.ranking.shortlist import front_of
from muster.core.ledger.safe_rules import FILE_ENTRIES
from muster.core.ledger.task import Task
from muster.core.stations import Reach
from muster.core.types import RobotId

PERIOD_S = 1.0
"""[s] between comparisons."""
SLICE_TASKS, SLICE_S = 64, 0.05
"""A comparison goes through a long backlog in slices of so many tasks, so far apart [s]."""
MOST_NAMED = 5
"""Differences in one alert; the rest are counted."""
OF_SITE = "the world file's section "
"""What the entries that `with_site` adds begin with."""


def file_digests(config: CoordinatorConfig) -> dict[str, int]:
    """The entries that all robots should have alike, such as `skill 'go_to'`, each with a digest
    of its settings."""
    entries = {skill_entry(kind): _digest(skill) for kind, skill in config.skills.items()}
    docks = () if config.site_version else config.docks  # the ledger's site is the same for all
    for kind, names in (('tool', config.tools), ('dock', docks), ('cost', config.costs)):
        entries |= {f'{kind} {name!r}': 0 for name in names}
    for name, station in config.stations.items():
        # With the default reach, the digest equals that of releases which have none.
        reach = msgspec.UNSET if station.reach == Reach() else station.reach
        stated = msgspec.structs.replace(station, reach=reach)
        entries[f'station {name!r}'] = zlib.crc32(msgspec.msgpack.encode(stated))
    for name, load_kind in config.load_kinds.items():
        entries[f'load kind {name!r}'] = zlib.crc32(msgspec.msgpack.encode(load_kind))
    return dict(sorted((entries | FILE_ENTRIES).items()))


def with_site(
    described: DescribeRobot, config: CoordinatorConfig, ledger: Ledger
) -> DescribeRobot:
    """Add the digests of the robot's own world file, while the team works with such files."""
    if ledger.duty.sites is not None:
        return described
    entries = {f'{OF_SITE}{name!r}': digest for name, digest in config.site_digests.items()}
    return msgspec.structs.replace(described, files=described.files | entries)


def _digest(skill: SkillProfile) -> int:
    """Equal to that of releases without `interruptible`, unless that is set."""
    settings = dataclasses.asdict(skill)
    del settings['most_loads']  # It describes the robots, not the skill.
    if not skill.interruptible:
        del settings['interruptible']
    return zlib.crc32(msgspec.msgpack.encode(settings, order='deterministic'))


def skill_entry(kind: str) -> str:
    """The key of a skill in `file_digests`."""
    return f'skill {kind!r}'


def skill_to_learn(ledger: Ledger, robot: RobotId) -> str:
    """A skill that a waiting task needs, and that is in a peer's files but not in this robot's;
    empty if there is none. As a leader, the robot could not award that task."""
    own = ledger.files.get(robot)
    others = [files for files in ledger.files.values() if files != own]
    if own is None or not others:
        return ''
    kinds = {kind for task in front_of(ledger) for kind in kinds_of(task.spec)}
    needed = map(skill_entry, sorted(kinds))
    return next((one for one in needed if one not in own and any(one in f for f in others)), '')


class FileCheck:
    """Raises and clears the alerts `files_differ` and `unknown_work` of one robot."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, outbox: Outbox) -> None:
        self.ledgers_above: Sequence[Ledger] = ()
        """Of the parent groups in which the robot has a seat."""
        self.unknown = UnknownWork(config)
        self.unfit_reason = ''
        self._config = config
        self._ledger = ledger
        self._outbox = outbox
        self._own = config.site_version, file_digests(config)
        self._due = -math.inf
        self._described: Mapping[str, int] | None = None
        self._compared: object = None
        self._scan: tuple[int, Iterator[list[tuple[str, str]] | None]] | None = None
        self._of_peers = self._of_tasks = ''

    def tick(self, now: float) -> None:
        """Compare, if it is time. Call it only while the ledger follows a leader."""
        if (described := self._ledger.files.get(self._config.me)) is not self._described:
            self._described, self._due = described, now  # before it sets out with a wrong file
        if now < self._due or is_behind(self._config, self._ledger):
            return
        if any(one.duty.sites != self._ledger.duty.sites for one in self.ledgers_above):
            return  # their tasks name places differently for a moment
        self._compare_with_peers()
        if self._scan is None or self._scan[0] != self._config.site_version:
            self._scan = self._config.site_version, self._task_differences()
        needs = next(self._scan[1])
        self._due = now + self._config.poll_scale * (SLICE_S if needs is None else PERIOD_S)
        if needs is None:
            return
        self._scan = None
        self.unknown.forget_unused()
        if (text := _listed([line for _, line in needs])) != self._of_tasks:
            self._of_tasks = text
            advice = 'restore that and restart, or cancel the task'
            causes = tuple(cause_of(Subject('task', x), line, advice) for x, line in needs)
            text = f'{text}; {advice}' if text else 'all open tasks are known'
            self._outbox.warn(Warn('unknown_work', bool(needs), text, causes=causes))

    def _compare_with_peers(self) -> None:
        files = [(*one, self._ledger.is_present(one[0])) for one in self._ledger.files.items()]
        before, self._compared = self._compared, (self._config.site_version, files)
        if before == self._compared:
            return
        sites = self._sites()
        self.unfit_reason = _minority(sites, self._config.me)
        if (text := _listed(self._peer_differences(sites))) != self._of_peers:
            self._of_peers = text
            text = f'{text}. Give all robots the same files' if text else ''
            self._outbox.warn(Warn('files_differ', bool(text), text or 'the files agree'))

    def _sites(self) -> dict[RobotId, dict[str, int]]:
        """The digests of the world files that are in use. Those of absent robots count too, so
        that silence makes no outdated file the team's."""
        files = self._ledger.files if self._ledger.duty.sites is None else {}
        return {robot: site for robot, one in files.items() if (site := _part(one, True))}

    def _peer_differences(self, sites: Mapping[RobotId, Mapping[str, int]]) -> list[str]:
        peers: dict[str, list[RobotId]] = {}
        if self._own[0] != self._config.site_version:
            self._own = self._config.site_version, file_digests(self._config)
        own, me = self._own[1], self._config.me
        for robot, files in sorted(self._ledger.files.items()):
            if robot != me and self._ledger.is_present(robot):
                theirs = _part(files, False)
                if self._config.site_version:  # a peer lists docks until it has that version too
                    theirs = {key: x for key, x in theirs.items() if not key.startswith('dock ')}
                differences = [*_differences(own, theirs)]
                if me in sites and robot in sites:
                    differences += _differences(sites[me], sites[robot])
                for difference in differences:
                    peers.setdefault(difference, []).append(robot)
        return [f'{difference} {", ".join(robots)}' for difference, robots in peers.items()]

    def _task_differences(self) -> Iterator[list[tuple[str, str]] | None]:
        """Yield None after each slice. Then yield one line for each missing thing, with the oldest
        task that needs it."""
        first: dict[str, str] = {}
        kinds: dict[object, Task] = {}
        for ledger in (self._ledger, *self.ledgers_above):
            for count, task in enumerate(ledger.open_tasks(), start=1):
                if missing := self.unknown.of(task):
                    first.setdefault(f"{missing}, which is not in this robot's files", task.id)
                # A squad returns such tasks to the group above.
                if not self._config.levels and task.id in ledger.waiting_ids():
                    roles = tuple(role.capabilities for role in task.spec.roles)
                    kinds.setdefault((kinds_of(task.spec), task.spec.capabilities, roles), task)
                if not count % SLICE_TASKS:
                    yield None
        for task in kinds.values():
            if missing := missing_capability(task.spec, self._config, self._ledger):
                first.setdefault(f'{missing}, which no robot has', task.id)
        yield [(task_id, f'{task_id} needs {missing}') for missing, task_id in first.items()]


def _part(files: Mapping[str, int], is_of_site: bool) -> dict[str, int]:
    return {key: one for key, one in files.items() if key.startswith(OF_SITE) == is_of_site}


def _minority(sites: Mapping[RobotId, Mapping[str, int]], me: RobotId) -> str:
    """Why a robot must not walk by its world file; empty if that is more common than any other."""
    others = sorted(robot for robot, site in sites.items() if site != sites.get(me, site))
    counts = Counter(frozenset(sites[robot].items()) for robot in others)
    if not others or max(counts.values()) < len(sites) - len(others):
        return ''
    return (
        f'its world file has other obstacles, doors or rules than that of {others[0]}; restart '
        'them with the same file, or run `muster site apply` with the right one'
    )


def _differences(own: Mapping[str, int], theirs: Mapping[str, int]) -> Iterable[str]:
    """Phrases that are completed by the name of the peer."""
    for entry in sorted({*own, *theirs} - FILE_ENTRIES.keys()) if own != theirs else ():
        if entry not in theirs:
            yield f'{entry} is missing on'
        elif entry not in own:
            yield f'{entry} is missing here, but not on'
        elif own[entry] != theirs[entry]:
            yield f'{entry} has other settings on'


def _listed(lines: Sequence[str]) -> str:
    more = len(lines) - MOST_NAMED
    return '; '.join(lines[:MOST_NAMED]) + (f'; and {more} more' if more > 0 else '')
