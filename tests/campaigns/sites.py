# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Small campaigns that are each limited by one thing."""

import itertools
import json

from muster.scenarios.campaigns.campaign_file import read_campaign


def hall(name, west, **of_places):
    """A ring of lanes in 8 x 8 m, with a place of work at each corner."""
    ring = {'sw': (2, -2), 'w': (2, 0), 'nw': (2, 2), 'ne': (6, 2), 'e': (6, 0), 'se': (6, -2)}
    places = {
        f'{name}_{one}': {'x': west + x, 'y': y, **of_places} | ({'kind': name} if y else {})
        for one, (x, y) in ring.items()
    }
    return places, list(itertools.pairwise([*places, f'{name}_sw']))


def two_halls(width_m=1.2, **more):
    """They are joined by a corridor of 8 m."""
    (west, lanes), (east, others) = hall('a', 0), hall('b', 16)
    side = 4 - width_m / 2
    return {
        'name': 'halls',
        'bounds': [0, -4, 24, 4],
        'boxes': [
            {'name': name, 'center': [12, sign * (4 - side / 2)], 'size': [8, side, 2]}
            for name, sign in (('north', 1), ('south', -1))
        ],
        'places': west | east | {'corridor': {'x': 12, 'y': 0}},
        'lanes': [*lanes, *others, ('a_e', 'corridor'), ('corridor', 'b_w')],
    } | more


def two_levels(travel_s=12):
    (below, lanes), (above, others) = hall('a', 0), hall('b', 0, level='top')
    cabins = {'cabin': {'x': 10, 'y': 0}, 'cabin_top': {'x': 10, 'y': 0, 'level': 'top'}}
    return {
        'name': 'levels',
        'bounds': [-1, -5, 12, 5],
        'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': below | above | cabins,
        'lanes': [*lanes, *others, ('a_e', 'cabin'), ('b_e', 'cabin_top')],
        'lifts': {'goods': {'places': list(cabins), 'travel_s': travel_s}},
    }


def rates(*kinds):
    return {'workload': {'rates': list(kinds)}}


ACROSS = rates({'kind': 'carry_parcel', 'per_hour': 600, 'places': ['a_ne', 'b_nw']})
ACROSS_FROM_ALL = rates(
    *(
        {'kind': 'carry_parcel', 'per_hour': 150, 'places': [f'a_{one}', f'b_{one}']}
        for one in ('ne', 'nw', 'se', 'sw')
    )
)
"""The same load over eight stations, so that only the corridor is shared by all orders."""
SMALL_BATTERIES = {
    'motion.battery_j': [1e5],
    'robots.*.battery': [0.22],
    'motion.charge_w': [500.0],
}
SHELVES = rates({'kind': 'hold', 'per_hour': 1500, 'places': ['shelf'], 'duration_s': 10})
CASES = {
    'robots': {'robots': 2, **SHELVES},
    'docks': {'robots': 3, 'docks': 1, 'axes': SMALL_BATTERIES, **SHELVES},
    'station': {
        'robots': 3,
        **rates({'kind': 'hold', 'per_hour': 500, 'places': ['station_1'], 'duration_s': 15}),
    },
    'lift': {'robots': 3, 'site': two_levels(), **ACROSS},
    'aisle': {'robots': 9, 'site': two_halls(), **ACROSS_FROM_ALL},
}


def plan_of(folder, **fields):
    """A campaign in the warehouse, or in the world that `site` holds."""
    if isinstance(fields.setdefault('site', 'warehouse'), dict):
        (folder / 'site.yaml').write_text(json.dumps(fields['site']))
        fields['site'] = './site.yaml'
    (folder / 'study.yaml').write_text(json.dumps(fields))
    return read_campaign(folder / 'study.yaml')
