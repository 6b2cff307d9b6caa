# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads cost matrices as JSON, and prints the length of PyVRP's path from node 0 for each."""

from __future__ import annotations

import json
import sys
from importlib.metadata import version

from pyvrp import Model
from pyvrp.stop import MaxRuntime

PER_M = 1000


def length_m(costs: list[list[float]], seconds: float) -> float:
    model = Model()
    places = [model.add_location(0, 0) for _ in costs]
    model.add_depot(places[0])
    for place in places[1:]:
        model.add_client(place)
    model.add_vehicle_type(1)
    for start, row in zip(places, costs, strict=True):
        for number, (goal, metres) in enumerate(zip(places, row, strict=True)):
            model.add_edge(start, goal, round(PER_M * metres) if number else 0)  # A free end.
    return float(model.solve(MaxRuntime(seconds), display=False).cost()) / PER_M


if __name__ == '__main__':
    lengths = [length_m(costs, float(sys.argv[1])) for costs in json.load(sys.stdin)]
    print(json.dumps({'version': version('pyvrp'), 'lengths': lengths}))
