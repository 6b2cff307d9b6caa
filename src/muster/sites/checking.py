# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks a scenario, team, world, ladder or importable file, with the files that it names.

Nothing is started. Checking goes on after an error wherever the rest can still be read.

The findings, by their `rule` and severity:

- `invalid`, `bad_number`: error. The file cannot be read, or has an unusable value.
- `lane_blocked`, `place_blocked`: error. In a wall, a box or an obstacle of the map.
- `narrow_opening`: error. A lane passes a gap of less than 0.8 m.
- `stacked_places`: error. Places share a position and a level; a warning if a lane joins them.
- `unreachable`, `no_way_out`: error. Lanes, directions and lifts give no route there, or back.
- `dock_in_zone`: error. A charging robot would block a zone.
- `cannot_charge`, `cannot_sit`, `too_few_docks`: warning. The settings for batteries are only half
  made, or the docks cannot supply the team.
- `vehicle_stranded`: warning. A commanded vehicle cannot drive from its home to its charger and
  back, or has no lane at one of them.
- `broker_access`: warning. This computer lacks paho-mqtt or a file for the broker, or a password
  would travel without TLS.
- `start_blocked`, `start_off_roadmap`, `starts_overlap`: error. A robot cannot start there.
- `task_impossible`: error. No robot has the capabilities, or a route that the lasting rules allow.
- `cut_off`: warning. An area or a restriction, or all of them together, leave no way to and from
  the places named.
- `rule_over`: warning. An area will never be in force again.
- `never_open`: warning. A timed keep-out area is never open for as long as robots need to cross.
- `misspelt_kind`: error. The kind of a place resembles one that robots act on.
- `restriction_short`: warning. A restricted lane is too short to have floor of its own, so only
  routes avoid it.
- `no_radio`: warning. A start, home or dock lies in an area without radio, or a squad is too small
  to keep its leader during a crossing.
- `nobody_admitted`, `start_forbidden`: warning. A restriction admits no robot of the team; a rule
  forbids a robot's start or home.
- `lane_cramped`, `place_cramped`: warning. Within 0.4 m of something solid.
- `starts_close`: warning. Two robots start nearer than planned routes keep apart, 1 m with the
  default `body`.
- `tight_opening`: warning. A robot only just fits an opening. The message gives its width and the
  pose accuracy that it needs.
- `body_too_wide`: warning. A robot is too large for every way from its start to the places named.
- `few_waiting_spots`: warning. A part of the site has too little room for the team.
- `no_evacuation_place`: warning. From some places, no evacuation place or parking place can be
  reached without a lift. It is checked once the world has no errors.
- `robot_model`: error. A robot model does not fit its description, gait or policies.
- `unguarded_command`: warning. A machine's command cannot be withdrawn, or has no `done`.
- `policy_unbounded`: error. No ladder file of the team bounds the actions of a skill's policy.
- `no_walking_policy`: warning. A `dynamic` robot's model has no policy.
- `team_too_large`: warning. The team has more robots than one leader serves.
- `skill_unusable`: warning. No robot has what a skill requires, or its `stops` fit no task.
- `view_too_short`: warning. A camera that is a robot's only sense of people lets it only creep.
- `left_out`: warning. An import omits this.

A mission's check gives the line of a wrong place, station, skill or condition, and of a command,
parameter or value that the equipment file lacks. In a scenario's `requests` these are warnings,
because it may be meant to show a refusal.
"""

from __future__ import annotations

import os
import warnings
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from muster.core.floor.config import FloorConfig
from muster.core.types import ConfigurationError
from muster.runtime.configure import coordinator_config
from muster.runtime.equipment_file import (
    equipment_path,
    read_equipment,
    unguarded_commands,
)
from muster.runtime.files.gait_file import load_gait
from muster.runtime.files.health_file import read_health
from muster.runtime.files.robots.model_file import ModelFile
from muster.runtime.files.scenario_file import Scenario, read_scenario
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import SHIPPED_MODELS, Team, read_team, with_models
from muster.runtime.files.text_file import InputWarning
from muster.runtime.files.world_file import World, read_world
from muster.runtime.files.yaml_file import read_yaml, with_lines
from muster.runtime.processes.exposure import exposure
from muster.runtime.squad_checks import squad_weaknesses, survived_losses
from muster.runtime.team_keys import missing_keys
from muster.sites.camera_view import CameraView
from muster.sites.document import Element, read_document
from muster.sites.loading import load_site
from muster.sites.model_checks import model_mistakes
from muster.sites.people_checks import check_people, people_notes
from muster.sites.radio_checks import radio_notes
from muster.sites.team_checks import check_tasks, check_team
from muster.sites.unstated_bounds import policy_bounds, unbounded_policies, unstated_body
from muster.sites.vehicle_checks import check_vehicles
from muster.sites.world_checks import (
    BAD_NUMBER,
    PREVENT_RUN,
    Finding,
    Severity,
    check_evacuation,
    check_world,
)

KINDS = {
    'scenario': {'tasks', 'time_limit_s', 'faults'},
    'team': {'robots', 'skills', 'team', 'world'},
    'robot model': {'urdf', 'feet', 'base_height_m'},
    'gait': {'joints', 'observations'},
    'equipment': {'servers', 'stations'},
    'mission': {'steps'},
    'ladder': {'ladder', 'rungs'},
}
"""Fields by which a file is recognised."""
REPORTED_BY_READERS = {'place_blocked': ', but there is ', 'dock_in_zone': ': the dock '}
"""Problems at which the readers of team files stop too, and a part of their message."""


@dataclass(frozen=True)
class FileReport:
    """The result of checking one file."""

    file: str
    kind: str
    """A key of `KINDS`, or a site format; empty if unreadable."""
    findings: tuple[Finding, ...]
    notes: tuple[str, ...] = ()
    """Risks of valid settings, which fail no check."""
    survives: tuple[str, ...] = ()
    """Which losses a team survives, for each of its groups."""
    views: tuple[CameraView, ...] = ()
    """The floor that each camera ladder with a `mount` sees, and the speed that it allows."""

    def count(self, severity: Severity) -> int:
        """The number of findings of one severity."""
        return sum(finding.severity is severity for finding in self.findings)


def check_file(path: Path, **options: Any) -> FileReport:
    """Every problem that can be found in a file; `options` are those of `load_site`."""
    if path.is_dir():
        message = f'is a folder; name its files, as in `muster check {path / "*.yaml"}`'
        return FileReport(str(path), '', (Finding(Severity.ERROR, 'invalid', message, str(path)),))
    return with_doubts(lambda: _check(path, options))


def with_doubts(check: Callable[[], FileReport]) -> FileReport:
    """Run a check, and add the warnings of the readers to its findings."""
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter('always', InputWarning)
        report = check()
    messages = dict.fromkeys(str(one.message) for one in caught if one.category is InputWarning)
    doubts = (
        Finding(Severity.WARNING, 'doubtful_input', message, file)
        for file, _, message in (one.partition(': ') for one in messages)
        if not message.startswith('lanes[')  # `check_world` reports blocked lanes as errors
    )
    return replace(report, findings=(*report.findings, *doubts))


def _check(path: Path, options: dict[str, Any]) -> FileReport:
    kind = kind_of(path)
    findings: list[Finding] = []
    notes: list[str] = []
    survives: list[str] = []
    views: list[CameraView] = []
    try:
        if kind == 'scenario':
            _check_scenario(path, findings)
        elif kind == 'team':
            _check_team(path, findings, notes, survives)
            findings += _check_views(path, kind, views)
        elif kind == 'robot model':
            findings += _check_model(path)
        elif kind == 'gait':
            load_gait(path)
        elif kind == 'ladder':
            findings += _check_ladder(path)
            findings += _check_views(path, kind, views)
        elif kind == 'equipment':
            findings += _check_equipment(path, notes)
        else:
            site = load_site(path, **options)
            kind = site.format
            left_out = (f'left out on import: {one}' for one in site.left_out)
            findings += _in(path, (Finding(Severity.WARNING, 'left_out', one) for one in left_out))
            findings += _in(path, _check_site(site.world))
    except ConfigurationError as error:
        findings += findings_of(path, error)
    ordered = sorted(dict.fromkeys(findings), key=lambda one: one.severity is Severity.WARNING)
    remarks = tuple(notes), tuple(survives), tuple(views)
    return FileReport(str(path), kind, tuple(ordered), *remarks)


def require_runnable(world: World, name: str) -> list[str]:
    """Refuse a world in which a run would mislead, and return its other errors.

    Raises
    ------
    ConfigurationError
        listing lanes through walls, openings that are too narrow and stacked places.
    """
    errors = [finding for finding in check_world(world) if finding.severity is Severity.ERROR]
    lines = [f'{name}: {finding.message}' for finding in errors]
    if any(finding.rule in PREVENT_RUN for finding in errors):
        raise ConfigurationError('\n'.join(lines))
    return lines


def _check_site(world: World, body: FloorConfig = FloorConfig()) -> list[Finding]:
    findings = check_world(world, body)
    is_usable = all(one.severity is Severity.WARNING for one in findings)
    return [*findings, *(check_evacuation(world) if is_usable else ())]


def kind_of(path: Path) -> str:
    """Return the key of `KINDS` that fits a file, or an empty text."""
    given = _fields_of(path)
    kinds = (kind for kind, fields in KINDS.items() if fields & given)
    return '' if 'places' in given else next(kinds, '')


def _fields_of(path: Path) -> set[str]:
    try:
        document = read_document(path)
    except ConfigurationError:
        return set()
    if not isinstance(document, Element) or not isinstance(document.value, dict):
        return set()
    return set(document.value)


def _check_scenario(path: Path, findings: list[Finding]) -> None:
    team_file = find_config(read_yaml(path, Scenario).team, 'teams', beside=path.parent)
    try:
        _check_team(team_file, findings, [], [])
    except ConfigurationError as error:
        findings += findings_of(team_file, error)
    if any(finding.rule == BAD_NUMBER for finding in findings):
        return
    try:
        read_team(team_file)
    except ConfigurationError:
        return  # reported above; tasks cannot be checked against an invalid team
    findings += _in(path, check_tasks(read_scenario(path)))


def _check_team(
    path: Path, findings: list[Finding], notes: list[str], survives: list[str]
) -> None:
    team = read_yaml(path, Team)
    for name in sorted({one.model for one in team.robots} - set(SHIPPED_MODELS)):
        with suppress(ConfigurationError):  # `with_models` reports a file that is not there
            findings += _check_model(find_config(name, 'robots', beside=path.parent))
    if any(finding.rule == 'invalid' for finding in findings):
        return
    team = with_models(team, path)
    findings += _in(path, _without_policy(team))
    world_file = find_config(team.world, 'worlds', beside=path.parent)
    try:
        world = read_world(world_file)
        findings += _in(world_file, _check_site(world, team.body_of()))
    except ConfigurationError as error:
        findings += findings_of(world_file, error)
        return
    if any(finding.rule == BAD_NUMBER for finding in findings):
        return
    findings += _in(path, check_team(team, world))
    if missing := missing_keys(team, path):
        notes.append(missing)
    if exposed := exposure(team, os.environ):
        findings += _in(
            path,
            [Finding(Severity.WARNING, 'open_network', f'{exposed}; its robots refuse to start')],
        )
    findings += _in(path, check_people(team, world, path.parent))
    notes += (*radio_notes(team, world), *people_notes(team, world))
    for section, key in (team, 'edition'), (team.coordination, 'leave_keeps_floor'):
        if key in section.model_fields_set:
            notes.append(f'`{key}` has no effect, because the safe rules always apply; remove it')
    unsensed = [one.name for one in team.robots if 'is_holding' not in one.sensors]
    if unsensed and any(one.ros and one.ros.manages_loads for one in team.skills.values()):
        notes.append(
            f'a cancelled grasp can leave an unrecorded load with {", ".join(unsensed)}; publish '
            'is_holding and name it in `sensors`, or let a cancelled pick put its load back'
        )
    findings += _in(path, check_vehicles(team, world, path.parent))
    if team.equipment:
        equipment_file = equipment_path(team, path)
        try:
            findings += _check_equipment(equipment_file, notes, team)
        except ConfigurationError as error:
            findings += findings_of(equipment_file, error)
    findings += _check_ladders(team, path)
    bounds = (policy_bounds(team, one, path.parent) for one in team.robots)
    unbounded = dict.fromkeys(x for one in bounds for x in unbounded_policies(one))
    findings += _in(path, (Finding(Severity.ERROR, 'policy_unbounded', x) for x in unbounded))
    gaps = (unstated_body(team, one, world, path.parent) for one in team.robots)
    for gap in (one for one in dict.fromkeys(gaps) if one.restricts):
        how = 'walks at half speed' if gap.speed_factor else 'takes no work'
        notes.append(f'{gap.reason}. Until then, such a robot {how}, except in simulation')
    for name in dict.fromkeys(robot.gait for robot in team.robots if robot.gait):
        gait_file = find_config(name, 'gaits', beside=path.parent)
        try:
            load_gait(gait_file)
        except ConfigurationError as error:
            findings += findings_of(gait_file, error)
    try:
        has_own_squads = all(robot.squad for robot in team.robots)
        team, world = read_team(path)
        survives += survived_losses(team)
        for one in squad_weaknesses(team):
            if has_own_squads:
                notes.append(one)
            else:
                findings.append(Finding(Severity.WARNING, 'weak_squads', one, str(path)))
        health = find_config(team.health, 'health', beside=path.parent)
        for robot in (team.robots[0], *(other for other in team.robots[1:] if other.home)):
            read_health(health, coordinator_config(team, world, robot.name).profile.capabilities)
    except ConfigurationError as error:
        said = (REPORTED_BY_READERS.get(finding.rule) for finding in findings)
        if not any(words and words in str(error) for words in said):
            raise


def _check_model(path: Path) -> list[Finding]:
    try:
        mistakes = with_lines(path, model_mistakes(read_yaml(path, ModelFile), path.parent))
    except ConfigurationError as error:
        return list(findings_of(path, error))
    messages = (one.removeprefix(f'{path.name}: ') for one in mistakes)
    return [Finding(Severity.ERROR, 'robot_model', one, str(path)) for one in messages]


def _check_ladders(team: Team, path: Path) -> Iterator[Finding]:
    """The models of an ordinary ladder may be installed only on the robots."""
    users = Counter(name for robot in team.robots for name in team.ladders_of(robot))
    for name, robots in users.items():
        try:
            file = find_config(name, 'ladders', path.parent)
        except ConfigurationError as error:
            yield from (replace(x, severity=Severity.WARNING) for x in findings_of(path, error))
            continue
        takes_pictures = bool(_fields_of(file) & {'preprocess', 'decoder', 'camera'})
        for one in _check_ladder(file, robots):
            yield one if takes_pictures else replace(one, severity=Severity.WARNING)


def _check_ladder(path: Path, robots: int = 1) -> list[Finding]:
    from muster.sites.ladder_checks import check_ladder  # Most teams need none of the model code.

    try:
        return list(_in(path, check_ladder(path, robots)))
    except ConfigurationError as error:
        return list(findings_of(path, error))


def _check_views(path: Path, kind: str, views: list[CameraView]) -> Iterator[Finding]:
    team = with_models(read_yaml(path, Team), path) if kind == 'team' else None
    if team is not None and not any(map(team.ladders_of, team.robots)):
        return
    from muster.sites.camera_checks import slow_views, views_of_file, views_of_team

    views += views_of_team(team, path.parent) if team else views_of_file(path.name, path.parent)
    yield from _in(path, slow_views(views) if team else ())


def _check_equipment(path: Path, notes: list[str], team: Team | None = None) -> list[Finding]:
    equipment = read_equipment(path, team)
    messages = unguarded_commands(equipment)
    return [Finding(Severity.WARNING, 'unguarded_command', one, str(path)) for one in messages]


def _without_policy(team: Team) -> Iterator[Finding]:
    for robot in team.robots:
        is_walked = robot.model in SHIPPED_MODELS or robot.tier == 'kinematic' or robot.walks_by
        if not (is_walked or read_yaml(Path(robot.model), ModelFile).policies):
            message = (
                f'robot {robot.name}: its model has no walking policy, so PyBullet cannot '
                'simulate it; give the model `policies`, or the robot `tier: kinematic`'
            )
            yield Finding(Severity.WARNING, 'no_walking_policy', message)


def _in(path: Path, findings: Iterable[Finding]) -> Iterator[Finding]:
    return (replace(finding, file=str(path)) for finding in findings)


def findings_of(path: Path, error: ConfigurationError) -> Iterator[Finding]:
    """A reader's error has one mistake per line, each after the file's name."""
    lines = str(error).splitlines()
    prefixes = (f'{path}: ', f'{path.name}: ')
    for line in lines if all(one.startswith(prefixes) for one in lines) else [' '.join(lines)]:
        message = line.removeprefix(prefixes[0]).removeprefix(prefixes[1])
        yield Finding(Severity.ERROR, 'invalid', message, str(path))
