# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I3: submitting the same request id again, to any robot, any number of times, makes one task."""

from __future__ import annotations

from collections import Counter

from muster.core.ledger.receipts import REFUSED_BEFORE
from muster.core.types import RequestId, Response, TaskId
from muster.invariants.record import LEDGER_TASK, REQUEST_ANSWERED, REQUEST_SENT, History
from muster.invariants.verdict import Offence, Verdict

_TELLS_WHICH_TASK = {'task_submitted', LEDGER_TASK, REQUEST_ANSWERED}


class Intake:
    """The checker, which simulations and records share."""

    def __init__(self) -> None:
        self.answers: dict[RequestId, Response] = {}
        """The first to each request."""

    def answered(self, response: Response) -> Response | None:
        """Return the first answer to the same request, if this one contradicts it."""
        first = self.answers.setdefault(response.request_id, response)
        is_from_receipt = response.reason == REFUSED_BEFORE and not first.accepted
        return None if first == response or is_from_receipt else first


def check_exactly_once(history: History) -> Verdict:
    """Check I3: one task per request id, and one request id per task."""
    sent: Counter[RequestId] = Counter()
    intake, requests, offences = Intake(), dict[TaskId, RequestId](), dict[str, Offence]()
    for record in history:
        request, task = str(record.data.get('request_id', '')), record.task_id
        if record.data.get('operation', 'submit') != 'submit' or not request:
            continue
        if record.kind == REQUEST_SENT:
            sent[request] += 1
        elif record.kind in _TELLS_WHICH_TASK and task:
            if first := intake.answered(Response(request, True, task)):
                text = f'request {request} made 2 tasks: {first.task_id}, {task}'
                offences.setdefault(text, Offence(text, (record,)))
            if requests.setdefault(task, request) != request:
                text = f'task {task} stands for 2 requests: {requests[task]}, {request}'
                offences.setdefault(text, Offence(text, (record,)))
    repeated = sum(count > 1 for count in sent.values())
    return Verdict(
        invariant='I3',
        promise='exactly-once intake',
        checked=len(intake.answers),
        evidence=f'{sum(sent.values())} sendings of {len(intake.answers)} requests made '
        f'{len(requests)} tasks; {repeated} requests were repeated',
        offences=tuple(offences.values()),
    )
