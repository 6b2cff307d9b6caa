# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Campaign files (`config/campaigns/*.yaml`), and everything that they name."""

from __future__ import annotations

import hashlib
import itertools
import json
import re
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from functools import cached_property
from pathlib import Path
from typing import Annotated, Any, Literal

from pydantic import Field, model_validator

from muster import __version__
from muster.runtime.files.jobs.task_settings import with_task_fields
from muster.runtime.files.limits import MAX_ITEMS
from muster.runtime.files.share import find_config, is_file, share_folder
from muster.runtime.files.team_file import FINITE, Team, read_team
from muster.runtime.files.text_file import decode, read_bytes
from muster.runtime.files.world_file import EVACUATION, WAYPOINT, read_world
from muster.runtime.files.yaml_document import parse_yaml
from muster.runtime.files.yaml_file import Strict, file_error, read_yaml
from muster.runtime.files.yaml_values import Notes, typed
from muster.runtime.paths import path_beside
from muster.scenarios.campaigns.arrivals import Spelling, read_arrivals
from muster.scenarios.campaigns.learned import Learned, read_learned
from muster.sites import load_site
from muster.sites.trial import SKILLS, SPEED
from muster.sites.writing import world_text

FIRST_METRICS = (
    *('tasks_per_hour', 'wait_p50_s', 'wait_p95_s', 'missed_deadlines', 'undone'),
    *('energy_per_task_j', 'broken_invariants'),
)
"""Those of release 0.2.0, whose columns keep their places."""
LATER_METRICS = ('wait_mean_s', 'robot_use', 'capacity_per_hour', 'backlog_per_hour')
ORDER_TIME = 'order_time_s'
METRICS = (*FIRST_METRICS, *LATER_METRICS, ORDER_TIME)
"""What is measured of each run."""
SHARES = ('missed_deadlines', 'undone', 'broken_invariants', 'robot_use')
OF_QUEUE = frozenset(
    {'wait_p50_s', 'wait_p95_s', 'wait_mean_s', 'missed_deadlines', 'undone', ORDER_TIME}
)
"""Metrics that grow with the length of the run under overload."""
HOPELESS_BACKLOG = 150
"""Tasks that must wait before a search ends a run early."""
EARLIER_RELEASES = ('0.7.0', '0.6.0', '0.5.0', '0.4.0', '0.3.0', '0.2.0')
"""Whose results can still be reported."""
_ORDER_KEYS_UP_TO_0_7 = (
    *('name', 'after', 'at', 'kind', 'stops', 'steps', 'parameters', 'robot', 'roles', 'priority'),
    *('deadline_s', 'deadline_is_soft', 'late_cost', 'duration_s', 'duration_spread_s', 'retries'),
    *('capabilities', 'quantities', 'robots_needed', 'is_critical', 'exclusive'),
)
"""The keys of their results are digests of only these."""
WARMUP = 0.2
"""Share of `duration_s` that is not measured, unless the file says otherwise."""
DEFAULT_ROBOTS = 4
DEFAULT_TEAM = {
    'team': 'site',
    'skills': SKILLS,
    'motion': {
        'speed': SPEED,
        'battery_j': 1.5e6,
        'idle_w': 145.0,
        'walking_w': 265.0,
        'charge_w': 1000.0,
    },
    'coordination': {'timing': 'wifi'},
}
NEEDS_HEARTBEATS = re.compile(
    r'(team\.)?(loss|delay_s|failures|timing|coordination|between_squads)\b'
)
"""Matches the axes whose effect depends on the rate of heartbeats."""
Configuration = dict[str, Any]
"""A value for each axis."""


@with_task_fields('priority', 'deadline_is_soft', 'duration_s')
class Rate(Strict):
    """Tasks of one kind that arrive at random (a Poisson process)."""

    model_config = FINITE

    kind: str
    """A skill of the team."""
    per_hour: float = Field(gt=0)
    """Mean number of arrivals."""
    places: tuple[str, ...] = ()
    """Names or kinds of places from which stops are drawn; left out, all but docks."""
    deadline_s: float = Field(default=0.0, ge=0)
    """[s] After its arrival; 0 for none."""


class Workload(Strict):
    """The work that arrives."""

    rates: tuple[Rate, ...] = ()
    """Tasks that arrive at random, at least one a run."""
    orders: str = ''
    """An order list as for `muster submit-all`, relative to the campaign file."""

    @model_validator(mode='after')
    def _there_is_work(self) -> Workload:
        if not (self.rates or self.orders):
            raise ValueError('has neither rates nor orders; give one of them')
        return self


class Goal(Strict):
    """Limits by the name of a metric."""

    model_config = FINITE

    at_least: dict[str, float] = Field(default_factory=dict)
    """Lower limits, by the name of a [metric](docs/reference/campaigns.md#results)."""
    at_most: dict[str, float] = Field(default_factory=dict)
    """Upper limits."""

    @model_validator(mode='after')
    def _metrics_exist(self) -> Goal:
        for name, limit in (*self.at_least.items(), *self.at_most.items()):
            if name not in METRICS:
                raise ValueError(f'names {name!r}, but metrics are {", ".join(METRICS)}')
            if name in SHARES and not 0 <= limit <= 1:
                raise ValueError(f'{name} is {limit:g}, but is a share; write 0.05 for 5 %')
        return self

    @property
    def allows_overload(self) -> bool:
        """It is only about throughput, which may be tested with more work than a team can do."""
        is_about_it = bool(self.at_least.keys() & {'tasks_per_hour', 'capacity_per_hour'})
        return is_about_it and OF_QUEUE.isdisjoint(self.at_most)


class Conditions(Strict):
    """The fields of a campaign that can also be axes."""

    model_config = FINITE

    robots: int | None = Field(default=None, ge=1, le=1000)
    """Left out, those of the team, or 4."""
    squads: int | None = Field(default=None, ge=1)
    """Left out, as in the team."""
    docks: int | None = Field(default=None, ge=0)
    """Left out, those of the site."""
    pedestrians: int = Field(default=0, ge=0, le=100)
    """[People](docs/reference/campaigns.md#axes) whom each seed draws, in addition to those of the
    site."""
    timing: Literal['lan', 'wifi'] | None = None
    """`lan` or `wifi`; left out, as in the team."""
    loss: float = Field(default=0.0, ge=0, le=1)
    """[0..1] Of the messages between two robots."""
    delay_s: float = Field(default=0.0, ge=0, le=10)
    """[s] Mean delay of a message."""
    load: float = Field(default=1.0, gt=0)
    """Factor on the workload."""
    failures: dict[str, Annotated[float, Field(ge=0, le=3600)]] = Field(default_factory=dict)
    """Per robot and hour, by the failure's name."""
    repair_s: float = Field(default=30.0, gt=0)
    """[s] For which a failure lasts."""


class Campaign(Conditions):
    """A campaign file."""

    title: str = ''
    site: str = ''
    """A world, or any file that `muster import` reads; left out, the team's world."""
    team: str = ''
    """Team file; left out, G1s with the standard skills. On another site its robots start at free
    places."""
    learned: str = ''
    """The output of `muster learning status --json`, relative to this file: [what a real team has
    learned](docs/reference/campaigns.md#with-learned-values)."""
    stand_ins: tuple[str, ...] = ()
    """Task kinds for which a walk to the stops and a wait may replace a skill that is not
    installed. Any other missing skill fails the run."""
    workload: Workload
    duration_s: float = Field(default=600.0, gt=0)
    """[s] For which tasks arrive by rates, and failures occur."""
    warmup_s: float | None = Field(default=None, ge=0)
    """[s] At the start that are not measured; left out, a fifth of `duration_s`, or 0 with an
    order list."""
    drain_s: float = Field(default=300.0, gt=0)
    """[s] That the team then has to finish."""
    axes: dict[str, Annotated[tuple[Any, ...], Field(min_length=1)]] = Field(default_factory=dict)
    """A list of values for each axis."""
    seeds: int = Field(default=5, ge=1)
    """Runs of each configuration, with the seeds from 0."""
    goal: Goal | None = None
    search: bool = False
    """[Search](docs/reference/campaigns.md#searching) for the smallest team instead of running
    every combination."""
    max_seeds: int | None = Field(default=None, ge=1)
    """Of a configuration whose verdict is open in a search; left out, four times `seeds`."""
    engine: Literal['virtual', 'pybullet'] = 'virtual'
    """`pybullet` plays each run with physics."""
    heartbeats: Literal['auto', 'full'] = 'auto'
    """`auto` [slows the heartbeats](docs/reference/campaigns.md#speed) if no run has a fault;
    `full` never does."""
    timeout_s: float = Field(default=3600.0, gt=0, le=1e6)
    """[s] Of real time, after which a run counts as hung. Left out, it grows for long runs: to
    twice their length, and more for over ten robots."""

    @model_validator(mode='after')
    def _is_complete(self) -> Campaign:
        if not (self.site or self.team):
            raise ValueError('site: is missing; name a site, or a team whose world is the site')
        if self.max_seeds is not None and self.max_seeds < self.seeds:
            raise ValueError(f'max_seeds: is below seeds, which is {self.seeds}; raise it')
        if self.workload.rates and (self.warmup_s or 0.0) >= self.duration_s:
            raise ValueError('warmup_s: leaves nothing to measure; make duration_s longer than it')
        if self.learned and self.engine != 'virtual':
            raise ValueError('learned: bodies in PyBullet have their own speed; remove one field')
        for axis, values in self.axes.items():
            if len(set(map(label, values))) < len(values):
                raise ValueError(f'axes.{axis}: has a value twice; remove one')
        return self

    def fixed_conditions(self) -> dict[str, Any]:
        """Those that the file sets for all runs."""
        fixed = Conditions.model_fields.keys() - self.axes.keys()
        return self.model_dump(include=fixed, exclude_defaults=True)


def label(value: Any) -> str:
    """A value of an axis, as tables and `--only` write it."""
    return value if isinstance(value, str) else json.dumps(value, sort_keys=True)


@dataclass(frozen=True)
class Plan:
    """A campaign with the content of the files that it names: all that a worker needs."""

    campaign: Campaign
    world: str
    """The text of a world file."""
    team: dict[str, Any]
    """The fields that the team file gives."""
    health: str
    """The text of the team's own health file, if it has one."""
    orders: tuple[dict[str, Any], ...]
    """As tasks of a scenario."""
    release: str = ''
    """Whose stored results count; by default this one's."""
    learned: Learned | None = None

    @cached_property
    def size(self) -> int:
        """Runs of the whole grid."""
        return self.campaign.seeds * sum(1 for _ in self.configurations())

    @property
    def warmup_s(self) -> float:
        """An order list has none by default: it is the whole of the work, with its beginning."""
        if self.campaign.warmup_s is not None:
            return self.campaign.warmup_s
        return 0.0 if self.orders else WARMUP * self.campaign.duration_s

    @property
    def slows_heartbeats(self) -> bool:
        """Whether the runs may do so: none of them has a fault, and timing is not compared."""
        campaign = self.campaign
        if campaign.heartbeats == 'full' or campaign.engine != 'virtual':
            return False
        has_faults = campaign.loss or campaign.delay_s or any(campaign.failures.values())
        return not has_faults and not any(map(NEEDS_HEARTBEATS.match, campaign.axes))

    @property
    def most_seeds(self) -> int:
        """Of one configuration."""
        campaign = self.campaign
        return (campaign.max_seeds or 4 * campaign.seeds) if campaign.search else campaign.seeds

    def seeds_beyond(self, seed: int) -> int:
        """The number of runs of a configuration that has this seed; a search doubles them."""
        count = self.campaign.seeds
        while count <= seed:
            count *= 2
        return min(count, self.most_seeds)

    def robots(self, configuration: Configuration) -> int:
        """How many the team has."""
        count = configuration.get('robots', self.campaign.robots)
        given = len(self.team.get('robots') or ())
        return count if isinstance(count, int) else given or DEFAULT_ROBOTS

    def offered_per_hour(self, configuration: Configuration) -> float:
        """The mean of the rates, or else of an order list; 0 if that arrives all at once."""
        per_hour = sum(one.per_hour for one in self.campaign.workload.rates)
        if not per_hour and self._last_order_s:
            per_hour = 3600 * (len(self.orders) - 1) / self._last_order_s
        return per_hour * self._load(configuration)

    def may_end_early(self, configuration: Configuration) -> bool:
        """Whether a run may end once its backlog is hopeless. A search tries teams that are far
        too small, and their long runs would be the slowest of all."""
        campaign = self.campaign
        if not campaign.search or self.orders or (campaign.goal and campaign.goal.allows_overload):
            return False
        if campaign.failures or any(axis.startswith('failures') for axis in configuration):
            return False
        arrivals = self.offered_per_hour(configuration) * campaign.duration_s / 3600
        return arrivals > 2 * HOPELESS_BACKLOG

    def timeout_s(self) -> float:
        """That of the file. The default grows with the length of the runs and with the team."""
        campaign = self.campaign
        if 'timeout_s' in campaign.model_fields_set:
            return campaign.timeout_s
        slowest = min(self._load({'load': one}) for one in campaign.axes.get('load', [None]))
        most = max(self.robots({'robots': one}) for one in campaign.axes.get('robots', [None]))
        span_s = max(campaign.duration_s, self._last_order_s / slowest) + campaign.drain_s
        pace = max(2.0, max(most, self.robots({})) / 5)
        return min(max(campaign.timeout_s, pace * span_s), 1e6)

    def _load(self, configuration: Configuration) -> float:
        load = configuration.get('load')
        return load if isinstance(load, int | float) and load > 0 else self.campaign.load

    @cached_property
    def _last_order_s(self) -> float:
        return max((float(one['at']) for one in self.orders), default=0.0)

    def combinations(self, axes: Sequence[str]) -> Iterator[Configuration]:
        """Of the values of some axes."""
        values = (self.campaign.axes[axis] for axis in axes)
        return (dict(zip(axes, one, strict=True)) for one in itertools.product(*values))

    def configurations(self, given: Configuration | None = None) -> Iterator[Configuration]:
        """All, or those with some given values; but none with more squads than robots."""
        axes, given = self.campaign.axes, given or {}
        for rest in self.combinations([axis for axis in axes if axis not in given]):
            one = dict.fromkeys(axes) | given | rest
            robots = one.get('robots', self.campaign.robots)
            squads = one.get('squads', self.campaign.squads)
            if not (isinstance(robots, int) and isinstance(squads, int) and squads > robots):
                yield one

    @property
    def judges_steady_state(self) -> bool:
        """The runs discard a warm-up and test for overload, unlike those of release 0.2.0."""
        return self.release != '0.2.0'

    @property
    def records_fallbacks(self) -> bool:
        """The results say which plug-ins failed, unlike those of releases up to 0.4.0."""
        return self.release not in ('0.2.0', '0.3.0', '0.4.0')

    def key(self, configuration: Configuration) -> str:
        """A digest of all that decides a run's result, but its seed."""
        may_end_early = self.may_end_early(configuration) and self.judges_steady_state
        early = ['may end early'] if may_end_early else []
        return _digest([self._inputs, configuration, *early])

    @cached_property
    def _inputs(self) -> str:
        unused = {'title', 'site', 'team', 'axes', 'seeds', 'goal', 'timeout_s'}
        unused |= {'search', 'max_seeds', 'heartbeats'}
        if self.campaign.warmup_s is None:
            unused.add('warmup_s')
        unused |= {one for one in ('pedestrians', 'stand_ins') if not getattr(self.campaign, one)}
        fields = self.campaign.model_dump(exclude=unused)
        del fields['workload']['orders'], fields['learned']
        fields |= {'learned': asdict(self.learned)} if self.learned else {}
        release = self.release or __version__
        if self.slows_heartbeats and release != '0.2.0':
            fields['heartbeats'] = 'slow'
        world = _as_released(self.world) if release in ('0.2.0', '0.3.0') else self.world
        orders = self.orders
        if release in EARLIER_RELEASES:
            orders = tuple({x: one[x] for x in _ORDER_KEYS_UP_TO_0_7} for one in orders)
        return _digest([release, fields, world, self.team, self.health, orders])


def _as_released(text: str) -> str:
    """A shipped world as releases up to 0.3.0 had it, so that their results keep their keys.

    Evacuation places have been marked since: some waypoints, and new places named `assembly_...`.
    Any other world is returned as it is.
    """
    shipped = map(read_world, sorted((share_folder() / 'config' / 'worlds').glob('*.yaml')))
    world = next((one for one in shipped if world_text(one) == text), None)
    if world is None:
        return text
    places = {
        name: one.model_copy(update={'kind': WAYPOINT}) if one.kind == EVACUATION else one
        for name, one in world.places.items()
        if not name.startswith('assembly_')
    }
    lanes = tuple(ends for ends in world.lanes if places.keys() >= set(ends))
    return world_text(world.model_copy(update={'places': places, 'lanes': lanes}))


def _digest(value: Any) -> str:
    text = json.dumps(value, sort_keys=True)
    return hashlib.blake2b(text.encode(), digest_size=10).hexdigest()


def read_campaign(path: Path, search: bool | None = None) -> Plan:
    """Read a campaign file and those that it names; ConfigurationError lists the mistakes.

    `search` replaces the file's field.
    """
    campaign = read_yaml(path, Campaign)
    if search is not None:
        campaign = campaign.model_copy(update={'search': search})
    if campaign.search and campaign.goal is None:
        raise file_error(path, ['goal: is missing, and a search needs one; add it'])
    team: dict[str, Any] = DEFAULT_TEAM
    health = ''
    if campaign.team:
        team_file = find_config(campaign.team, 'teams', beside=path.parent)
        read, world = read_team(team_file)
        # As written: a dump of the model would fix the values that depend on others.
        team = typed(parse_yaml(_text(team_file)).value, Team, Notes())
        if is_file(own := path_beside(team_file.parent, read.health)):
            health = _text(own)
    if campaign.site:
        world = load_site(find_config(campaign.site, 'worlds', beside=path.parent)).world
        if campaign.team and world_text(world) != world_text(read_team(team_file)[1]):
            unplaced = [{k: v for k, v in one.items() if k != 'start'} for one in team['robots']]
            team = team | {'robots': unplaced}
    orders = campaign.workload.orders
    spelling = Spelling(team.get('skills') or (), world)
    file = path_beside(path.parent, orders)
    arrivals = read_arrivals(file, spelling, world.level_of('')) if orders else ()
    rates = tuple(
        x.model_copy(update=spelling.rate(x.kind, x.places)) for x in campaign.workload.rates
    )
    campaign = campaign.model_copy(
        update={'workload': campaign.workload.model_copy(update={'rates': rates})}
    )
    if not rates and (campaign.warmup_s or 0.0) > max(one['at'] for one in arrivals):
        raise file_error(path, ['warmup_s: ends after the last order has arrived; shorten it'])
    expected = sum(one.per_hour for one in campaign.workload.rates) * campaign.duration_s / 3600
    if expected > MAX_ITEMS['tasks']:
        raise file_error(path, [f'workload.rates: make {expected:.0f} tasks a run; lower them'])
    file = path_beside(path.parent, campaign.learned)
    learned = read_learned(file, campaign.axes) if campaign.learned else None
    return Plan(campaign, world_text(world), team, health, arrivals, learned=learned)


def _text(path: Path) -> str:
    return decode(read_bytes(path), str(path))
