# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of invariants: who judges each in virtual time, and what a run leaves out.

Every run takes its judges from this table, whether its team is drawn from a seed or configured by
a user. `muster.simulation.referees.checks` passes the facts to them. A demo with real processes is
judged from its record, and names the rows for which it has no verdict.

Some judges narrow their own check while they run, and say so in the run's omissions:

- I15: With a custom cost or another allocator, which may hold tasks back.
- I16: For the progress and the waits of your own skills, the stock of stations, and some alerts,
  such as `cost_failed`.
- I15, I16: For waiting tasks behind the oldest 16, and if the team file sets `progress`, except in
  a shift.
- I22: The separation of an area, once the site has changed.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from muster.extensions.vehicles.simulation.referee import VehicleReferee
from muster.simulation.referees.checker import Report, Run
from muster.simulation.referees.control import ControlChecker
from muster.simulation.referees.deliveries import DeliveryChecker
from muster.simulation.referees.fairness import FairnessReferee
from muster.simulation.referees.inputs import InputChecker
from muster.simulation.referees.jobs import JobReferee
from muster.simulation.referees.judge import Judge
from muster.simulation.referees.machines import MachineChecker
from muster.simulation.referees.people import PeopleChecker
from muster.simulation.referees.places import PlaceChecker
from muster.simulation.referees.rules import RuleChecker
from muster.simulation.referees.sight import SightChecker, judged_bodies
from muster.simulation.referees.stock import StockChecker
from muster.simulation.referees.stops import StopChecker

Build = Callable[[Run, Report], Judge | None]
"""Returns the judge for a run, or None if the run has nothing of what it judges."""


@dataclass(frozen=True)
class Invariant:
    """One row. Rows that share a `judge` get the same object."""

    name: str
    promise: str
    judge: Build | None
    """None for a judge that needs a client's view. A layer above attaches it to `Checks`."""
    needs_given_team: bool = False
    """A team that is drawn from a seed has none of the features that it concerns."""
    left_out: Callable[[Run], str | None] = lambda run: None
    """Returns None if a run checks all of it. Otherwise it names the part that is left out, or is
    empty if that is everything."""


def _referee(run: Run, report: Report) -> Judge:
    """Robots and bodies call this judge themselves, so it exists before them."""
    return run.referee


def _traffic(run: Run, report: Report) -> Judge | None:
    """Bodies call this judge too. It needs the ledger only where floor or zones are granted."""
    return run.traffic if run.has_zones or run.traffic.crowd is not None else None


def _jobs(run: Run, report: Report) -> Judge | None:
    if not run.is_given and run.schedule_s is None:
        return None
    vehicles = next(iter(run.robots.values())).config.vehicles
    return JobReferee(run.shared, vehicles, run.schedule_s)


def _vehicles(run: Run, report: Report) -> Judge | None:
    config = next(iter(run.robots.values())).config
    return None if run.fleet is None else VehicleReferee(run.shared, config, run.fleet)


def _without_room(run: Run) -> str | None:
    has_room = run.is_given or run.traffic.crowd is not None
    return None if has_room else 'in runs whose bodies take up no room'


def _while_disturbed(run: Run) -> str | None:
    """A client may close the only lane, so I4 and I10 hold only 120 s after its last order."""
    return 'while a fault or an order may block the work' if run.has_clients else None


def _without_missions(run: Run) -> str | None:
    return None if run.is_given or run.schedule_s else 'in runs without missions'


def _without_schedule(run: Run) -> str | None:
    return None if run.schedule_s else '' if run.is_given else 'in runs without missions'


def _without_people(run: Run) -> str | None:
    return None if any(one.config.people for one in run.robots.values()) else ''


INVARIANTS = (
    Invariant('I1', 'One robot at a time executes an exclusive task', _referee),
    Invariant('I2', 'No acknowledged task is lost', _referee),
    Invariant('I3', 'One request id makes at most one task', _referee),
    Invariant('I4', 'Pending work is awarded in time', _referee, left_out=_while_disturbed),
    Invariant('I5', "Raft's safety properties hold", _referee),
    Invariant('I6', 'Work stops before another robot is awarded it', _referee),
    Invariant(
        'I7',
        'A fault degrades a robot, and is reported',
        InputChecker,
        needs_given_team=True,
        left_out=lambda run: '',  # Its judge knows only failed inputs, so no run claims it.
    ),
    Invariant('I8', 'No robot floods the network', _referee),
    Invariant('I9', 'Teammates do not touch', _traffic, left_out=_without_room),
    Invariant(
        'I10',
        'Traffic does not jam',
        _traffic,
        left_out=lambda run: _without_room(run) or _while_disturbed(run),
    ),
    Invariant('I11', 'The steps of a mission run in order', _jobs, left_out=_without_missions),
    Invariant('I12', 'Each occurrence makes one task', _jobs, left_out=_without_schedule),
    Invariant(
        'I13',
        'At most one robot acts on a bad model version',
        lambda run, report: run.releases,
        left_out=lambda run: None if run.releases else '',
    ),
    Invariant('I14', 'A vehicle gets only committed orders', _vehicles, needs_given_team=True),
    Invariant('I15', 'Trouble stays local', None),
    Invariant('I16', 'Nothing is stuck in silence', None),
    Invariant('I17', 'Done means done', DeliveryChecker, needs_given_team=True),
    Invariant('I18', 'A `once` step never runs twice', _jobs, needs_given_team=True),
    Invariant('I19', 'A stop holds until it is released', StopChecker, needs_given_team=True),
    Invariant('I20', 'A step runs where it belongs', PlaceChecker, needs_given_team=True),
    Invariant('I21', 'Machines and robots take turns', MachineChecker, needs_given_team=True),
    Invariant(
        'I22',
        'No robot walks into a person',
        PeopleChecker,
        needs_given_team=True,
        left_out=_without_people,
    ),
    Invariant(
        'I23',
        'A robot walks only where it has looked',
        SightChecker,
        needs_given_team=True,
        left_out=lambda run: None if judged_bodies(run) else '',
    ),
    Invariant('I24', 'Loads are booked where they are', StockChecker, needs_given_team=True),
    Invariant('I25', 'What is shown as current is true', None),
)
"""The numbered invariants of the guarantees page."""

FURTHER_RULES = (
    Invariant(
        'rules',
        'Bodies obey areas, restrictions and closed lanes',
        RuleChecker,
        needs_given_team=True,
    ),
    Invariant(
        'control',
        'A taken robot moves only as it is driven',
        ControlChecker,
        needs_given_team=True,
    ),
    Invariant(
        'starvation',
        'No task waits behind much younger ones for ever',
        lambda run, report: FairnessReferee(run.shared),
        needs_given_team=True,
    ),
)
"""Promises without a number, which are never listed as omissions."""
