# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks a policy for action chunks, and gives out their steps one at a time.

The executor steps a skill only while it has authority, and a player belongs to one attempt. So the
rest of a chunk, and the reply to an open request, end with the attempt. Both are also dropped when
the player was suspended, or not stepped for a while: the joints may have moved meanwhile.

`done_topic` ends the task at once, and `done_output` after the step or chunk that it marks.

While a policy plays, the skill is stepped, and `cmd_vel` is published, more often than the skills
node's `rate_hz`.
"""

from __future__ import annotations

import math
from collections import deque
from dataclasses import replace

from muster.core.types import ConfigurationError, Outcome
from muster.core.waits import Wait, WaitKind
from muster.execution.policy_link import JointCommand, PolicyLink, Readings, Request
from muster.execution.skills import BodyView, SkillStep, Trouble
from muster.runtime.files.policy_entry import PolicyEntry
from muster.skills.policy.chunk import Chunk, read_chunk
from muster.skills.policy.joining import Step, joined
from muster.skills.policy.observation import observe, why_unusable

MAX_GAP_S = 0.2
"""[s] between two calls of `step`, after which a chunk is dropped. It is the shortest
`coordinator_timeout_s`."""
MAX_WAKE_S, POLL_S = 0.05, 0.01
"""[s] until the next call of `step`: at most, and while a reply is awaited."""
RETRY_S = 0.1
"""[s] before the ladder is asked again after a gap, or after it gave no chunk."""
PATIENCE_S = 5.0
"""[s] without a step to play, besides `timeout_s`, after which the attempt fails."""
LATENCIES, LATENCY_MARGIN = 8, 1.3
"""The next chunk is asked for ahead by this multiple of the longest of so many latencies."""


class PolicyPlayer:
    """Plays one episode of a policy. Make a new one for each attempt.

    Parameters
    ----------
    policy : the task kind whose `policy` in the team file is played.
    duration_s : [s] of steps to play, without waits. With a done signal, it is the limit.
    prompt : in place of the team file's.
    """

    def __init__(self, policy: str, duration_s: float, prompt: str = '') -> None:
        if not 0.0 < duration_s < math.inf:
            raise ConfigurationError(f'{policy} needs a duration above 0 s, not {duration_s}')
        self._policy, self._duration_s, self._prompt = policy, duration_s, prompt
        self._steps: deque[Step] = deque()
        self._last_step: Step | None = None
        self._latencies: deque[float] = deque(maxlen=LATENCIES)
        self._ask_at_steps = self._played_when_asked = 0
        self._is_last_chunk = False
        self._request: Request | None = None
        self._has_asked = False
        self._played = 0
        self._suspended_s = 0.0
        self._problem = ''
        self._began_at = self._waiting_since = math.inf
        self._stepped_at = self._asked_at = self._due_at = -math.inf

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period. Return the result from your skill, until it has an outcome."""
        link = body.policies.get(self._policy)
        if link is None:
            detail = (
                f'this robot has no policy {self._policy}; declare skills.{self._policy}.policy '
                'in the team file, and give the robot the capabilities that it requires'
            )
            return _failed(Outcome.ROBOT_FAILED, Trouble.NO_POLICY, detail)
        if body.suspended_s != self._suspended_s:
            self._suspended_s = body.suspended_s
            self._drop('the attempt was suspended')
        total = max(1, round(self._duration_s * link.entry.rate_hz))
        try:
            step = self._advance(link, link.read(), total)
        except ConfigurationError as error:
            step = _failed(Outcome.TASK_FAILED, Trouble.POLICY_MISMATCH, str(error))
        is_done = step.outcome is Outcome.SUCCEEDED
        return replace(step, progress=1.0 if is_done else self._played / total)

    def _advance(self, link: PolicyLink, readings: Readings, total: int) -> SkillStep:
        entry, now = link.entry, readings.now
        gap_s = now - self._stepped_at
        if not 0.0 <= gap_s <= MAX_GAP_S:
            self._drop('the skill is stepped too rarely; reduce the load on this computer')
            # Readings that were queued during the gap look fresh: let newer ones replace them.
            self._due_at = now + RETRY_S if self._has_asked else now
            self._waiting_since += gap_s - MAX_GAP_S  # a pause is not the policy's fault
        self._stepped_at = now
        self._began_at = min(self._began_at, now)
        self._waiting_since = min(self._waiting_since, now)
        if end := self._end(link, readings, total):
            return end
        if problem := link.why_not_ready() or why_unusable(entry, readings):
            self._drop(problem)
        elif self._request is not None:
            self._receive(link, self._request, now)
        elif self._needs_chunk(entry, now, total):
            inputs = observe(link, readings, self._prompt or entry.prompt)
            self._request = link.ask(inputs, not self._has_asked)
            self._has_asked, self._asked_at, self._played_when_asked = True, now, self._played
        if self._steps and now >= self._due_at:
            return self._play(entry.ladder, 1.0 / entry.rate_hz, now)
        if not self._steps and now - self._waiting_since > PATIENCE_S + entry.timeout_s:
            return _failed(Outcome.ROBOT_FAILED, Trouble.NO_POLICY, self._problem)
        if problem:
            return SkillStep(wake_s=MAX_WAKE_S).waiting(
                Wait(WaitKind.INPUT, 'its inputs', problem)
            )
        wake_s = self._due_at - now
        if self._request is not None:
            wake_s = min(wake_s, POLL_S)
        return SkillStep(activity=f'playing {entry.ladder}', wake_s=_bounded(wake_s))

    def _needs_chunk(self, entry: PolicyEntry, now: float, total: int) -> bool:
        if self._last_step is None or not entry.overlap:
            return not self._steps and now >= self._due_at
        goes_on = not self._is_last_chunk and self._played < total
        return goes_on and len(self._steps) <= self._ask_at_steps

    def _end(self, link: PolicyLink, readings: Readings, total: int) -> SkillStep | None:
        entry = link.entry
        played = f'{self._played} steps of {entry.ladder}'
        is_due = readings.now >= self._due_at
        if readings.done_at >= self._began_at or (
            is_due and self._is_last_chunk and not self._steps
        ):
            return SkillStep(outcome=Outcome.SUCCEEDED, detail=f'done after {played}')
        if self._played < total or not is_due:
            return None
        if signal := entry.done_topic or entry.done_output:
            detail = f'{signal} did not say done within {played}; give the task a longer duration'
            return _failed(Outcome.TASK_FAILED, Trouble.NOT_DONE, detail)
        return SkillStep(outcome=Outcome.SUCCEEDED, detail=f'played {played}')

    def _receive(self, link: PolicyLink, request: Request, now: float) -> None:
        entry = link.entry
        if now - self._asked_at > entry.timeout_s:
            self._drop(
                f'the ladder {entry.ladder} does not answer within {entry.timeout_s:g} s; check '
                "the inference node, or raise timeout_s above the ladder's deadline_s"
            )
        elif (reply := request.reply()) is None:
            return
        elif reply.is_input_refused:
            raise ConfigurationError(
                f'the ladder {entry.ladder} refuses its {reply.reason}; correct state_input, '
                'state_joints, cameras or prompt_input'
            )
        elif not reply.outputs:
            self._drop(
                f'the ladder {entry.ladder} gives no actions: {reply.reason}; see its status on '
                '/diagnostics'
            )
            self._due_at = now + RETRY_S
        else:
            self._latencies.append(now - self._asked_at)
            self._adopt(entry, read_chunk(entry, reply.outputs, link.bounds), now)

    def _adopt(self, entry: PolicyEntry, chunk: Chunk, now: float) -> None:
        if not self._steps:
            self._due_at = max(self._due_at, now)
        steps = whole = [*chunk.steps, *chunk.spare]
        if entry.overlap and self._last_step is not None:
            passed, count = self._played - self._played_when_asked, entry.blend_s * entry.rate_hz
            steps = joined([self._last_step, *self._steps], whole, passed, max(1, round(count)))
        self._steps, self._is_last_chunk, self._request = deque(steps), chunk.is_last, None
        ahead = math.ceil(LATENCY_MARGIN * max(self._latencies) * entry.rate_hz) + 1
        # The steps that pass during a request are skipped in its reply, so half of it must stay.
        self._ask_at_steps = len(chunk.spare) + min(ahead, len(chunk.steps) // 2)

    def _play(self, ladder: str, period_s: float, now: float) -> SkillStep:
        # Small delays are made up for. After a long one the steps shift, and never bunch.
        self._due_at = max(self._due_at + period_s, now + period_s / 2)
        self._played, self._waiting_since = self._played + 1, math.inf
        self._last_step = self._steps.popleft()
        return SkillStep(
            activity=f'playing {ladder}',
            joints=JointCommand(self._policy, self._last_step),
            wake_s=_bounded(self._due_at - now),
        )

    def _drop(self, problem: str) -> None:
        self._is_last_chunk = self._is_last_chunk and not self._steps
        self._steps.clear()
        self._request, self._problem, self._last_step = None, problem, None


def _bounded(wake_s: float) -> float:
    return min(wake_s, MAX_WAKE_S) if wake_s > 0.0 else POLL_S


def _failed(outcome: Outcome, trouble: Trouble, detail: str) -> SkillStep:
    return SkillStep(outcome=outcome, trouble=trouble, detail=detail)
