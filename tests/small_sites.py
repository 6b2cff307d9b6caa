# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sites that are small enough to work the expected values out by hand."""

import itertools

from muster.runtime.files.world_file import World


def site(places, lanes=None, **more):
    """Places are complex numbers. By default, lanes join them in their order."""
    return World.model_validate(
        {
            'name': 'site',
            'bounds': (-30, -30, 50, 50),
            'places': {name: {'x': at.real, 'y': at.imag} for name, at in places.items()},
            'lanes': list(itertools.pairwise(places))
            if lanes is None
            else list(map(tuple, lanes)),
        }
        | more
    )


def street(**more):
    """The places `a` to `f` on the x axis, 4 m apart."""
    return site({name: 4 * n for n, name in enumerate('abcdef')}, **more)


def ring(**more):
    """A square of 8 m, anticlockwise from `a` at the origin."""
    return site({'a': 0, 'b': 8, 'c': 8 + 8j, 'd': 8j}, ['ab', 'bc', 'cd', 'da'], **more)


def wall(a, b):
    """It is 0.1 m thick."""
    return {'start': (a.real, a.imag), 'end': (b.real, b.imag)}


def area(low, high, speed=None):
    corners = low, complex(high.real, low.imag), high, complex(low.real, high.imag)
    polygon = [(at.real, at.imag) for at in corners]
    return {'kind': 'slow' if speed else 'keep_out', 'polygon': polygon, 'speed': speed}


def tower(**more):
    """A lift of 2 m at (10, 3) on the levels `low` and `high`. Each has a lane from the west."""
    xs, levels = {'far': 0, 'lobby': 6, 'cabin': 10}, ('low', 'high')
    return World.model_validate(
        {
            'name': 'tower',
            'bounds': (-5, -5, 15, 10),
            'levels': {'low': {}, 'high': {'elevation': 4}},
            'places': {
                f'{k}_{on}': {'x': x, 'y': 3, 'level': on} for k, x in xs.items() for on in levels
            },
            'lanes': [
                (f'{a}_{on}', f'{b}_{on}') for a, b in itertools.pairwise(xs) for on in levels
            ],
            'lifts': {'lift': {'places': ('cabin_low', 'cabin_high')}},
        }
        | more
    )


STREET, RING, TOWER = street(), ring(), tower()
ZONED = street(zones={'narrows': {'lanes': [('c', 'd')]}})
CORRIDOR = street(walls=[wall(6 + y, 14 + y) for y in (0.65j, -0.65j)])
"""Nobody can pass another between x = 6 and 14."""
