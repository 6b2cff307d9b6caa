# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The methods of `Transport` that are the same on every link."""

from __future__ import annotations

from collections.abc import Sequence

from muster.client.incidents import Incident
from muster.client.jobs import queries, site_change
from muster.client.jobs.runner import JobRunner, SomeLink
from muster.client.jobs.shift_account import read_account
from muster.client.sites import SiteChange, SiteEdit, SiteFile, SiteRecord
from muster.client.transport import (
    Alert,
    EventPage,
    Status,
)
from muster.core.ledger.history import Action
from muster.core.ledger.loads.table import LoadRecord
from muster.core.ledger.task import Task
from muster.core.shift.account import ShiftAccount
from muster.core.types import NOTICES, Delivery, SavedJob, ScheduleStatus, TaskId, TaskResult
from muster.runtime.site_listing import PlaceRecord, SiteMap, SkillRecord
from muster.runtime.storage.archive import TaskFilter


class JobTransport(JobRunner[SomeLink]):
    """The base of the transports over ROS and in virtual time."""

    async def tasks(self, wanted: TaskFilter, limit: int, is_archived: bool) -> list[Task]:
        return await self.run(lambda link: queries.tasks(link, wanted, limit, is_archived))

    async def task(self, task_id: TaskId, wait_s: float) -> Task:
        return await self.run(lambda link: queries.task(link, task_id, wait_s))

    async def result(self, task_id: TaskId) -> TaskResult:
        return await self.run(lambda link: queries.result(link, task_id))

    async def result_file(self, task_id: TaskId, name: str) -> bytes:
        return await self.run(lambda link: queries.result_file(link, task_id, name))

    async def actions(self, task_ids: Sequence[TaskId], limit: int) -> list[Action]:
        return await self.run(lambda link: queries.actions(link, task_ids, limit))

    async def account(self, since: float, until: float, last_s: float) -> ShiftAccount:
        sum_up = await self.run(lambda link: read_account(link, since, until, last_s))
        return await self.compute(sum_up)

    async def events(self, cursor: str | None, wait_s: float) -> EventPage:
        return await self.run(lambda link: queries.events(link, cursor, wait_s))

    async def expected_ends(self) -> dict[TaskId, float]:
        return await self.run(queries.expected_ends)

    async def schedules(self) -> list[ScheduleStatus]:
        return list((await self.run(lambda link: link.with_schedules())).schedules)

    async def jobs(self) -> list[SavedJob]:
        return list((await self.run(lambda link: link.with_schedules())).jobs)

    async def loads(self) -> list[LoadRecord]:
        return list((await self.run(lambda link: link.with_loads())).loads)

    async def places(self) -> list[PlaceRecord]:
        return list((await self.run(lambda link: link.site())).places)

    async def skills(self) -> list[SkillRecord]:
        return list((await self.run(lambda link: link.site())).skills)

    async def site_map(self) -> SiteMap:
        return (await self.run(lambda link: link.site())).map

    async def site_file(self, version: int) -> SiteFile:
        return await self.run(lambda link: site_change.site_file(link, version))

    async def site_versions(self) -> list[SiteRecord]:
        return await self.run(site_change.versions)

    async def change_site(self, edit: SiteEdit, request_id: str, timeout: float) -> SiteChange:
        return await site_change.change_site(self, edit, request_id, timeout)

    async def deliveries(self) -> list[Delivery]:
        records = (await self.run(lambda link: link.controls())).deliveries
        return [one for one in records if not one.name.endswith(NOTICES)]

    async def now(self) -> float:
        return await self.run(queries.now)

    async def alerts(self, waits: bool = True) -> tuple[Alert, ...]:
        return await self.run(lambda link: queries.alerts(link, waits))

    async def incidents(self) -> tuple[Incident, ...]:
        return await self.run(queries.incidents)

    async def status(self) -> Status:
        return await self.run(queries.status)
