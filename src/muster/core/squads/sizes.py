# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How many robots a squad should have: enough to lose one and go on, and not so many that an
auction among them takes long.

A squad that is split gives two of which neither is too small, and one that takes others in does
not become too large: no change of size calls for another.
"""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.types import ConfigurationError


@dataclass(frozen=True)
class SizeLimits:
    """Of all squads of a team."""

    fewest_robots: int = 3
    """A squad in which fewer are heard joins another one. 1: never."""
    most_robots: int = 14
    """A squad in which more are heard is split in two. Larger: fewer squads for the group above to
    talk to, and longer auctions in each."""
    resize_after_s: float = 300.0
    """For how long a squad must have been too small or too large. Smaller: it is mended sooner;
    robots that were only restarted find themselves in another squad."""
    keeps_partners: bool = False
    """Automatic squads have up to `most_robots`, and no split separates rare capabilities."""
    voters_above: int = 0
    """A group above squads grows to so many voters. It begins with those of its plan."""

    def __post_init__(self) -> None:
        if self.fewest_robots < 1:
            raise ConfigurationError(
                f'fewest_robots is {self.fewest_robots}, but must be 1 or more'
            )
        if self.most_robots + 1 < 2 * self.fewest_robots:
            raise ConfigurationError(
                f'most_robots is {self.most_robots}, but must be {2 * self.fewest_robots - 1} or '
                f'more: halves of a larger squad would have fewer than fewest_robots, '
                f'{self.fewest_robots}'
            )
        if not self.resize_after_s > 0:
            raise ConfigurationError(
                f'resize_after_s is {self.resize_after_s}, but must be positive'
            )
