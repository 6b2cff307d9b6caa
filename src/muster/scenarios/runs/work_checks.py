# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks missions, order lists and the work in scenarios as a leader would. Nothing is started."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial
from pathlib import Path
from typing import Any

from msgspec import structs
from pydantic import ValidationError

from muster.client.errors import InvalidRequestError
from muster.client.models import MissionModel, ScheduleModel, flaws_of, model_of_work
from muster.client.orders.reading import SUFFIXES, WORKBOOKS, in_words, read_orders
from muster.core.coordinator.requests.job_checks import schedule_flaws
from muster.core.coordinator.requests.spelling import Spelling
from muster.core.coordinator.requests.team_view import CheckedTeam
from muster.core.ledger.commands import EnableFeatures
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.ledger import Ledger
from muster.core.operations.table import OPERATIONS
from muster.core.step_checks import load_warnings, transfer_notes
from muster.core.types import ConfigurationError, SetSchedule, Submit, TaskSpec
from muster.runtime.configure import coordinator_config
from muster.runtime.equipment_file import equipment_path, read_equipment
from muster.runtime.files.model_messages import unknown_field
from muster.runtime.files.scenario_file import Stage, read_scenario
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_document import dotted
from muster.runtime.files.yaml_file import file_error, read_yaml
from muster.runtime.scenario_requests import OF_WORK, is_call
from muster.scenarios.runs.mapping_checks import mapping_flaws
from muster.sites.checking import FileReport, check_file, findings_of, kind_of, with_doubts
from muster.sites.world_checks import Finding, Severity

CHECKED_ROWS = ('close_lane', 'open_lane', 'find_load')
"""Operations whose check needs only the team's files."""


class WorkChecker:
    """Judges work by a team's files. Each message begins with the path of its field."""

    def __init__(self, team: Team, world: World, team_file: Path) -> None:
        self._team, self._world, self._team_file = team, world, team_file

    @cached_property
    def _leader(self) -> CheckedTeam:
        names = {robot.squad: robot.name for robot in self._team.robots}.values()
        configs = [coordinator_config(self._team, self._world, name) for name in names]
        ledger = Ledger()
        ledger.apply(EnableFeatures(int(SUPPORTED), 0.0))
        return CheckedTeam(configs=configs, ledger=ledger, now=0.0)

    def task_flaws(self, spec: TaskSpec) -> Iterator[str]:
        """Times and other tasks are left out, because they depend on the moment of the request."""
        spec = structs.replace(
            spec,
            predecessors=(),
            starts_with=(),
            earliest_start_s=0.0,
            deadline_s=0.0,
            deadline_is_soft=False,
        )
        config = self._leader.configs[0]
        request = Spelling(config).corrected(Submit('check', spec))
        assert isinstance(request, Submit)
        if reason := self._leader.check_work(request):
            yield reason
        if self._team.equipment:
            equipment = read_equipment(equipment_path(self._team, self._team_file))
            yield from mapping_flaws(request.spec, equipment, config.stations)

    def call_flaws(self, operation: str, arguments: dict[str, Any]) -> Iterator[str]:
        """Check the arguments of `submit`, `submit_mission` or `set_schedule`."""
        model = ScheduleModel if operation == 'set_schedule' else model_of_work(arguments)
        try:
            work = model.model_validate(arguments)
            if isinstance(work, ScheduleModel):
                yield from self._schedule_flaws(work)
            else:
                yield from self.task_flaws(work.to_spec(0.0))
        except ValidationError as error:
            for (path, text), detail in zip(flaws_of(error), error.errors(), strict=True):
                is_unknown = detail['type'] == 'extra_forbidden'
                for line in (unknown_field(path, model) if is_unknown else text).splitlines():
                    has_path = line.startswith(('steps[', 'on_cancel[', 'on_failure['))
                    yield ('.' if has_path else ': ').join(filter(None, (dotted(path), line)))

    def request_flaws(self, operation: str, arguments: dict[str, Any]) -> Iterator[str]:
        """Check the names in any request. What depends on the team's state is left out."""
        config, members = self._leader.configs[0], self._team.member_names
        if not is_call(operation, arguments):
            request = Spelling(config).corrected(OPERATIONS[operation].build('check', **arguments))
            work = getattr(request, 'schedule', request)
            if isinstance(spec := getattr(work, 'spec', None), TaskSpec):
                yield from self.task_flaws(spec)
            elif operation in CHECKED_ROWS and (reason := self._leader.reason_to_refuse(request)):
                yield reason
        elif operation == 'amend':
            if 'steps' in arguments:
                yield from self.call_flaws('submit_mission', {'steps': arguments['steps']})
            yield from self._place_flaws('stops', arguments.get('stops'))
        elif operation in OF_WORK:
            yield from self.call_flaws(operation, arguments)
            return
        yield from self._place_flaws('where', [arguments.get('where')])
        stations = {name.casefold() for name in config.stations}
        station = arguments.get('name') if operation.startswith('report_') else None
        if station and str(station).casefold() not in stations:
            yield f'name: the team has no station {station!r}; name one of its `stations`'
        known = {name.casefold() for name in members}
        for field, names in (
            ('robot', [arguments.get('robot')]),
            ('robots', arguments.get('robots')),
        ):
            for name in filter(None, names or ()):
                if str(name).casefold() not in known:
                    yield f'{field}: there is no robot {name!r}; use one of {", ".join(members)}'

    def _place_flaws(self, field: str, stops: object) -> Iterator[str]:
        groups = (one.group for one in self._leader.configs[0].stations.values())
        known = {name.casefold() for name in (*self._world.places, *groups)}
        for stop in stops if isinstance(stops, list) else ():
            if isinstance(stop, str) and ',' not in stop and stop.casefold() not in known:
                yield f'{field}: the roadmap has no place {stop!r}; name one of the world file'

    def _schedule_flaws(self, model: ScheduleModel) -> Iterator[str]:
        config = self._leader.configs[0]
        request = Spelling(config).corrected(SetSchedule('check', model.to_schedule()))
        assert isinstance(request, SetSchedule)
        yield from (f'task.{flaw}' for flaw in self.task_flaws(request.schedule.spec))
        if flaw := next(schedule_flaws(request.schedule, config, 0.0), ''):
            yield flaw


def scenario_flaws(stage: Stage) -> list[str]:
    """List the requests that would be refused, and the commands that would fail.

    These are only warnings, because a scenario may be meant to show a refusal.
    """
    scenario, flaws = stage.scenario, list[str]()
    checker = WorkChecker(stage.team, stage.world, stage.team_file)
    changes = [one.at for one in scenario.requests if one.operation == 'apply_site']
    with suppress(ConfigurationError):  # The check of the team's own files reports that.
        for index, task in enumerate(scenario.tasks):
            flaws += (f'tasks[{index}].{one}' for one in load_warnings(task.spec(0.0).steps))
            if any(step.command for step in task.steps):
                flaws += (f'tasks[{index}].{one}' for one in checker.task_flaws(task.spec(0.0)))
        for index, request in enumerate(scenario.requests):
            if all(request.at < at for at in changes):
                found = checker.request_flaws(request.operation, request.arguments)
                flaws += (f'requests[{index}].arguments.{one}' for one in found)
    return flaws


def check_files(paths: Sequence[Path], **options: Any) -> list[FileReport]:
    """Check files of any kind. Work is compared with each valid team file among them."""
    work = {path: kind for path in paths if (kind := _kind_of_work(path))}
    reports = {path: check_file(path, **options) for path in paths if path not in work}
    teams = []
    for path, report in reports.items():
        if report.count(Severity.ERROR):
            continue
        if report.kind == 'team':
            teams.append(path)
        elif report.kind == 'scenario':
            stage = read_scenario(path)
            found = findings_of(path, file_error(path, scenario_flaws(stage)))
            doubts = (replace(one, severity=Severity.WARNING) for one in found)
            notes = (
                f'tasks[{index}].{note}'
                for index, task in enumerate(stage.scenario.tasks)
                for note in transfer_notes(task.spec(0.0).steps)
            )
            reports[path] = replace(
                report, findings=(*report.findings, *doubts), notes=(*report.notes, *notes)
            )
    for path, kind in work.items():
        reports[path] = with_doubts(partial(_check_work, path, kind, teams))
    return [reports[path] for path in paths]


def _kind_of_work(path: Path) -> str:
    kind = kind_of(path)
    if kind or path.suffix.lower() not in (*SUFFIXES, *WORKBOOKS):
        return kind if kind == 'mission' else ''
    return '' if check_file(path).kind else 'order list'  # A site is known by its content.


def _check_work(path: Path, kind: str, teams: Sequence[Path]) -> FileReport:
    check = _check_mission if kind == 'mission' else _check_orders
    try:
        report = check(path, [WorkChecker(*read_team(file), file) for file in teams])
    except ConfigurationError as error:
        return FileReport(str(path), kind, tuple(findings_of(path, error)))
    hint = 'only its form was checked; name a valid team file too, for its stations and skills'
    findings = () if teams else (Finding(Severity.WARNING, 'no_team', hint, str(path)),)
    return replace(report, findings=(*findings, *report.findings))


def _check_mission(path: Path, checkers: Sequence[WorkChecker]) -> FileReport:
    spec = read_yaml(path, MissionModel).to_spec(0.0)
    if flaws := [flaw for one in checkers for flaw in one.task_flaws(spec)]:
        raise file_error(path, flaws)
    doubts = (Finding(Severity.WARNING, 'loads', x, str(path)) for x in load_warnings(spec.steps))
    return FileReport(str(path), 'mission', tuple(doubts), tuple(transfer_notes(spec.steps)))


def _check_orders(path: Path, checkers: Sequence[WorkChecker]) -> FileReport:
    flaws: list[tuple[int, str]] = []
    for order in read_orders(path):
        try:
            spec = order.spec(time.time())
        except InvalidRequestError as error:
            flaws.append((order.line, str(error)))
        else:
            flaws += ((order.line, flaw) for one in checkers for flaw in one.task_flaws(spec))
    if flaws:
        raise ConfigurationError(in_words(path, flaws))
    return FileReport(str(path), 'order list', ())
