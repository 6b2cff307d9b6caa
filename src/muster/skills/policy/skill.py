# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One attempt at a task that a policy performs: walk to its stop, if it has one, and play.

Failures have these results.

- A joint's position or an image is missing or older than `max_age_s`; the controller or the
  inference node is absent: The chunk is dropped, and the robot waits.
- The ladder gives its safe output or an old one, or replies after `timeout_s`: Nothing is played,
  and the robot asks again.
- These last 5 s longer than `timeout_s`: `NO_POLICY`, with the cause. Other robots may try.
- The ladder refuses the inputs; an image cannot be decoded; actions are non-finite, out of bounds
  or of the wrong shape: `POLICY_MISMATCH`. No step of that chunk is played, and the task uses a
  retry.
- The done signal does not come: `NOT_DONE`, and the task uses a retry.
"""

from __future__ import annotations

import json
from dataclasses import replace
from functools import partial

from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec, separation
from muster.execution.skill_parameters import PROMPT, YAW, given_parameters, of_policy
from muster.execution.skills import BodyView, Skill, SkillFactory, SkillStep
from muster.runtime.files.team_file import SkillEntry
from muster.runtime.files.world_file import World
from muster.skills.policy.player import PolicyPlayer

WALK_SHARE = 0.5
"""The share of the progress that the walk to the stops counts for."""
MOVED_M = 0.2
"""[m] from its stop beyond which a robot walks there again after a suspension."""


class PolicySkill:
    """Raises ConfigurationError if the task does not give what the policy needs.

    Parameters
    ----------
    skill : the team file's entry, which has a `policy`.
    """

    def __init__(
        self, skill: SkillEntry, go_to: SkillFactory, spec: TaskSpec, world: World
    ) -> None:
        entry = skill.policy
        assert entry is not None
        given = given_parameters(spec, {one.name for one in of_policy(entry)})
        prompt = given.get(PROMPT, entry.prompt)
        if entry.prompt_input and not (prompt and isinstance(prompt, str)):
            raise ConfigurationError(
                f'parameters: {spec.kind} needs a text as {PROMPT}; give it with --parameters'
            )
        self._player = PolicyPlayer(spec.kind, spec.duration_s or skill.duration_s, prompt)
        self._walk: Skill | None = None
        self._arrived_at: Pose2D | None = None
        self._suspended_s = 0.0
        self._walk_share = WALK_SHARE if spec.stops else 0.0
        if spec.stops:
            yaw = json.dumps({YAW.name: given[YAW.name]}) if YAW.name in given else ''
            walk = TaskSpec(
                kind='go_to', stops=spec.stops, parameters=yaw, first_step=spec.first_step
            )
            self._new_walk = partial(go_to, walk, world)
            self._walk = self._new_walk()

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        share = self._walk_share
        if body.suspended_s != self._suspended_s:
            self._suspended_s = body.suspended_s
            if self._arrived_at is not None and separation(self._arrived_at, body.pose) > MOVED_M:
                self._walk, self._arrived_at = self._new_walk(), None
        if self._walk is not None:
            step = self._walk.step(body)
            if step.outcome is not Outcome.SUCCEEDED:
                return replace(step, progress=share * step.progress)
            self._walk, self._arrived_at = None, body.pose
        step = self._player.step(body)
        return replace(step, progress=share + (1.0 - share) * step.progress)
