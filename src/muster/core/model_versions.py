# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The values of a model roll-out that requests, the ledger and robots' reports carry.

Like `types`, they are stored and sent as msgpack: fields are only added, with a default.
"""

from __future__ import annotations

import enum
from typing import Literal, TypeAlias

import msgspec

LADDER_FILE = 'ladder.yaml'
"""The file of every version that names its rungs."""
RolloutAction: TypeAlias = Literal['pause', 'resume', 'promote', 'rollback']


class ModelFile(msgspec.Struct, frozen=True):
    """One file of a version. The file itself travels beside the ledger."""

    name: str
    size: int
    """[B]"""
    sha256: str
    index_sha256: str
    """Of its index, which is the SHA-256 of each of its pieces in turn."""


class Version(msgspec.Struct, frozen=True):
    """A ladder file with its models."""

    id: str
    """Derived from the files' names and contents."""
    files: tuple[ModelFile, ...]

    @property
    def size(self) -> int:
        """[B]"""
        return sum(file.size for file in self.files)


class Gates(msgspec.Struct, frozen=True, kw_only=True):
    """What a new version must show on each robot in each stage, against the old version."""

    stage_s: float = 60.0
    """[s] that a stage lasts at least."""
    min_calls: int = 50
    """Requests that the new version must have served."""
    max_slowdown: float = 1.5
    """Its median latency over that of the old version."""
    max_missed: float = 0.05
    """Share of missed deadlines beyond that of the old version."""
    max_bad_outputs: int = 0
    """Rejected outputs beyond those of the old version."""
    max_disagreement: float = 0.25
    """Of the output that differs most, by the measure that the ladder file gives it."""
    max_failed_tasks: int = 1
    max_falls: int = 0


class RolloutPlan(msgspec.Struct, frozen=True, kw_only=True):
    """What an operator asks to be rolled out, and how."""

    ladder: str
    version: Version
    gates: Gates = Gates()
    bandwidth_mbit_s: float = 20.0
    """The most that each robot sends, and receives."""
    canary: str = ''
    """The robot that acts on it first; empty: one that has passed the shadow stage."""


class Stage(str, enum.Enum):
    """How far a roll-out is."""

    TRANSFER = 'transfer'
    SHADOW = 'shadow'
    CANARY = 'canary'
    WAVE = 'wave'
    ALL = 'all'
    ROLLED_BACK = 'rolled_back'

    @property
    def is_final(self) -> bool:
        return self in (Stage.ALL, Stage.ROLLED_BACK)


class Rollout(msgspec.Struct, frozen=True, kw_only=True):
    """The newest roll-out of one ladder."""

    plan: RolloutPlan
    run: int
    """Tells it from earlier roll-outs, also of the same version."""
    previous: Version | None = None
    """What the team ran before; None: each robot's own ladder file."""
    stage: Stage = Stage.TRANSFER
    step: int = 0
    """Grows with each stage and each wave."""
    since: float = 0.0
    """[s] team time at which the step began."""
    acting: tuple[str, ...] = ()
    """Robots that act on the new version, until all do."""
    is_paused: bool = False
    is_promoted: bool = False
    """An operator has waived the rest of this step."""
    reason: str = ''
    """Why it was rolled back."""
    older: Version | None = None
    """What the team ran before `previous`."""
    can_go_further: bool = False
    """`previous` was itself rolled out, so the team can go back from it to `older`."""

    @property
    def stable(self) -> Version | None:
        """What robots run that do not act on the new version."""
        return self.plan.version if self.stage is Stage.ALL else self.previous


class Rollouts(msgspec.Struct, frozen=True):
    """All roll-outs of a team."""

    number: int = 0
    """Grows with every change: of two copies, the later one counts."""
    by_ladder: dict[str, Rollout] = {}


class Phase(str, enum.Enum):
    """How far one robot is with a step."""

    FETCHING = 'fetching'
    LOADING = 'loading'
    READY = 'ready'
    TRYING = 'trying'
    IDLE = 'idle'
    """The stage's time is over, but too few requests have come to judge."""
    PASSED = 'passed'
    FAILED = 'failed'


class ModelReport(msgspec.Struct, frozen=True, array_like=True):
    """A robot's word on a roll-out that is under way, repeated with every heartbeat."""

    ladder: str
    robot: str
    squad: str
    run: int
    step: int
    phase: Phase
    reason: str = ''
    """Why it has failed."""
