# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Says which losses a team survives, and where its squads make it weaker than it need be."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from muster.core.coordinator.peers.seats import MOST_VOTERS
from muster.core.hierarchy.base.plan import MOST_SEATS, UpperGroup
from muster.core.squads.forming import partners
from muster.core.types import RobotProfile
from muster.runtime.configure import upper_groups
from muster.runtime.files.team_file import Team


def squad_weaknesses(team: Team) -> Iterator[str]:
    """Yield each weakness with its remedy. Every robot of `team` must have its squad."""
    groups, squads = upper_groups(team), team.member_squads()
    robots = {one.name: RobotProfile(capabilities=one.capabilities) for one in team.robots}
    for names, some in partners(robots).items() if groups else ():
        if len({squads[one] for one in some}) == len(some):
            first, second, *_ = sorted(some)
            yield (
                f'no two robots with {", ".join(names)} are in one squad, so a task for two of '
                f'them is refused; in a running team, run `muster squads pin {second} --to '
                f'{squads[first]}`; for a new one, give them the same `squad`, or set '
                'between_squads.keep_partners: true'
            )
    is_weak = any(one.wanted_seats < MOST_SEATS <= len(one.robots) for one in groups)
    if is_weak and team.coordination.voters == 'auto':
        yield (
            'only five members vote above the squads, so the loss of three can stop the team; '
            f'set between_squads.least_voters: {MOST_SEATS}, which is safe in a running team'
        )


def survived_losses(team: Team) -> Iterator[str]:
    """Yield one sentence for each Raft group, or for all squads that fare alike."""
    groups, squads = upper_groups(team), team.member_squads()
    alike: dict[int, list[str]] = {}
    for squad in dict.fromkeys(squads.values()):
        members = [name for name, one in squads.items() if one == squad]
        count = min(len(members), MOST_VOTERS)
        count -= count > 2 and not count % 2
        alike.setdefault(len(_fixed_voters(team, members)) or count, []).append(squad)
    for voters, names in alike.items():
        subject = f'{"each of the squads" if names[1:] else "the squad"} {", ".join(names)}'
        yield f'{subject if groups else "the team"} {_survives(voters)}'
    for group in groups:
        votes = _votes_by_unit(team, group)
        vital = [unit for unit, count in votes.items() if 2 * count >= votes.total()]
        whole = 'but not that of a whole squad with half of the votes' if vital else ''
        subject = 'the team' if group is groups[-1] else f'the group {group.name}'
        yield f'{subject} {_survives(votes.total())}, {whole or "or that of any whole squad"}'


def _fixed_voters(team: Team, members: Sequence[str]) -> list[str]:
    rule = team.coordination.voters
    return [x for x in members if rule == 'all' or (rule == 'witnesses' and team.is_witness(x))]


def _votes_by_unit(team: Team, group: UpperGroup) -> Counter[str]:
    """Count the votes of each squad, after the leader has given out the further seats."""
    fixed, squads = _fixed_voters(team, group.robots), team.member_squads()
    seated = fixed or list(group.seats)
    votes = Counter(squads[one] for one in seated)
    while not fixed and len(seated) < group.wanted_seats:
        free = (one for one in group.robots if one not in seated)
        seated.append(min(free, key=lambda one: votes[squads[one]]))
        votes[squads[seated[-1]]] += 1
    return votes


def _survives(voters: int) -> str:
    if voters < 3:
        return f'stops if it loses {"its only voter" if voters == 1 else "either of its 2 voters"}'
    return f'survives the sudden loss of any {(voters - 1) // 2} of its {voters} voters'
