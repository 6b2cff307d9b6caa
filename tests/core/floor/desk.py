# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A traffic controller whose robots and ledger the test plays."""

from tests.small_sites import STREET

from muster.core.floor.config import FloorConfig
from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import FloorReport, FloorRequest, Strip
from muster.core.site.rules import RouteConditions
from muster.runtime.site_traffic import floor_graph_of

_graphs = {}


def graph_of(world):
    if id(world) not in _graphs:
        _graphs[id(world)] = world, floor_graph_of(world, FloorConfig())
    return _graphs[id(world)][1]


def strip(*line, room_m=0.2, level=''):
    return Strip.of(level, line, room_m)


class Desk:
    def __init__(self, world=STREET, **options):
        self.world, self.graph, self._options = world, graph_of(world), options
        self.now, self.ledger, self.conditions = 100.0, {}, RouteConditions()
        self.elect()

    def elect(self):
        """A new leader knows only the ledger."""
        self.controller = TrafficController(self.graph, self.ledger, self.now, **self._options)
        self.reports = {}
        """What `wait` repeats. Remove a robot to make it silent."""

    def report(self, name, *held, room_m=0.2, level='', path=(), goals=(), **fields):
        """Further fields are those of a request or a report. By default, the skill steers."""
        outer = {key: fields.pop(key) for key in FloorReport.__struct_fields__ if key in fields}
        usual = {
            'needs_floor': bool(path),
            'is_working': not (goals or outer.get('can_make_room')),
        }
        usual |= {k: Strip.of(level, x) for k, x in (('path', path), ('goals', goals)) if x}
        request = FloorRequest(Strip.of(level, held, room_m), **usual | fields)
        self.reports[name] = FloorReport(1, self.now, request, **outer)
        self.controller.heard(name, self.reports[name], self.now)

    def decide(self):
        changes = self.controller.decide(self.ledger, self.conditions, self.now)
        self.ledger |= changes
        return changes

    def wait(self, seconds):
        self.now += seconds
        for name, report in self.reports.items():
            self.controller.heard(name, report, self.now)
        return self.decide()

    def silence(self, name):
        del self.reports[name]
        self.wait(5)

    def answer(self, name='me'):
        return self.controller.grant(name, 1, self.now, True)

    def ask(self, *path, name='me', **fields):
        """The answer to a robot that stands at the start of a path, and wants floor along it."""
        self.report(name, path[0], path=path, **fields)
        self.decide()
        return self.answer(name)
