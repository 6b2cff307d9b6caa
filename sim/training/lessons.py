# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a small network learns from a large one to make robots walk: DAgger.

The small network walks in the simulator; the large one says at every step what it would have
done there; the small one learns from all that was ever said (Ross, Gordon and Bagnell, *A
Reduction of Imitation Learning and Structured Prediction to No-Regret Online Learning*, AISTATS
2011). Plain imitation of the large one's own walks is not enough: the first mistake leads where it
never was, and the robot falls. Where the small one is about to fall, the large one takes over
until the robot is upright again: much is learned there, and nothing from a robot on the floor.
"""

from __future__ import annotations

import time

import numpy as np
import torch
from practice import ROBOTS, floor, walk
from torch import nn
from walking_teacher import teacher

from muster_sim.walking.networks import Network

BATCH = 1024
GRAVITY = slice(-5, -3)
"""Where the observation has gravity's direction, along the body's x and y."""
COMMAND = slice(32, 35)
PHASES = [35, 36, 98, 99]
"""Of the gait."""
VARIANTS = 3
"""Of each moment, with other commands and positions."""
SHIFT = 0.1
"""Share of the difference between two robots by which a third one is moved."""
TILTED, UPRIGHT = 0.1, 0.05
"""Sines of the tilt at which the teacher takes over, and gives back."""
STANDS = 0.25
"""Share of the commands that are to stand."""


class Lesson:
    """A network that has another one act, and writes down what it would have done itself."""

    def __init__(self, teacher: Network, pupil: nn.Module) -> None:
        self.pupil = pupil
        self.pupils_share = 0.0
        """Of the robots that do as the pupil says."""
        self._teacher = teacher
        self._is_rescued = np.zeros(ROBOTS, bool)
        self.begin()

    def begin(self) -> None:
        """A new round."""
        self.steps = self.rescued = 0
        """Robot-steps, and those of them in which the teacher had to take over."""
        self.seen: list[np.ndarray] = []
        self.told: list[np.ndarray] = []

    def answer(self, observation: np.ndarray) -> np.ndarray:
        told = self._teacher.answer(observation)
        with torch.no_grad():
            said = self.pupil(torch.from_numpy(observation)).numpy()
        tilt = np.hypot(*observation[:, GRAVITY].T)
        self._is_rescued = tilt > np.where(self._is_rescued, UPRIGHT, TILTED)
        self._last = observation.copy(), told
        chosen = np.arange(ROBOTS) < round(self.pupils_share * ROBOTS)
        self.steps += ROBOTS
        self.rescued += int(self._is_rescued.sum())
        return np.where((chosen & ~self._is_rescued)[:, np.newaxis], said, told)

    def note(self, is_up: np.ndarray) -> None:
        """Keep what was just seen and told, of the robots that are on their feet."""
        seen, told = self._last
        self.seen.append(seen[is_up])
        self.told.append(told[is_up])


class Course:
    """Rounds in which robots walk, and all that was seen and told in them."""

    def __init__(self) -> None:
        self._teacher = teacher().requires_grad_(False)
        self.seen = self._asked = self._told = torch.empty(0)
        self._world = floor()
        (policy,) = self._world.locomotion.policies
        _, self.joints = policy.shape
        self.lesson = Lesson(policy.network, self._teacher)
        self._random = np.random.default_rng(0)
        self._rounds = 0
        self._began = time.monotonic()

    def walk(self, seconds: float, pupils_share: float = 1.0) -> None:
        """One round more."""
        lesson = self.lesson
        lesson.pupils_share = pupils_share
        lesson.begin()
        fallen = walk(
            self._world, lesson, self._random, self._rounds, seconds, STANDS, lesson.note
        )
        seen = torch.from_numpy(np.concatenate(lesson.seen))
        self.seen = torch.cat((self.seen, seen))
        asked = torch.cat((seen, *(varied(seen) for _ in range(VARIANTS))))
        self._asked = torch.cat((self._asked, asked))
        self._told = torch.cat((self._told, self._teacher(asked)))
        self._rounds += 1
        print(
            f'round {self._rounds}: {fallen:.0%} fell, {lesson.rescued / lesson.steps:.1%} '
            f'rescued, {len(self.seen)} samples, {time.monotonic() - self._began:.0f} s',
            flush=True,
        )

    def learn(self, steps: int, rate: float) -> None:
        """Fit the pupil to all that was ever said, ever more gently."""
        optimiser = torch.optim.Adam(self.lesson.pupil.parameters(), lr=rate)
        gentler = torch.optim.lr_scheduler.CosineAnnealingLR(optimiser, steps)
        for _ in range(steps):
            chosen = torch.randint(len(self._asked), (BATCH,))
            said = self.lesson.pupil(self._asked[chosen])
            error = nn.functional.mse_loss(said, self._told[chosen])
            optimiser.zero_grad()
            error.backward()
            optimiser.step()
            gentler.step()
        print(f'error {error.detach().sqrt():.4f}', flush=True)


def varied(seen: torch.Tensor) -> torch.Tensor:
    """The same robots, asked for something else, and in slightly other positions.

    In what was seen, a robot mostly moves as it was asked to. From that alone a pupil cannot tell
    whether it is to heed the command or the movement.
    """
    walks = seen[:, COMMAND].abs().amax(dim=1) > 0.0
    robots = seen[walks]
    one, other, asked = (robots[torch.randperm(len(robots))] for _ in range(3))
    moved = robots + SHIFT * torch.randn(len(robots), 1) * (one - other)
    moved[:, PHASES] = robots[:, PHASES]
    moved[:, COMMAND] = asked[:, COMMAND]
    return moved
