# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operations on the whole team: pauses, shutdowns, evacuations, time and webhooks."""

from __future__ import annotations

from functools import partial

from muster.core import types
from muster.core.operations.row import Cli, Http, Operation, Role

_pause = partial(
    Operation,
    request=types.SetPause,
    role=Role.OPERATOR,
    command='SetPause',
    http=Http('PUT', '/pause', 'Pause the team, or let it go on.', 'set_pause', 'PauseModel'),
)
_evacuation = partial(Operation, request=types.SetEvacuation, command='SetEvacuation')
_PAUSED = 'the team is paused: {}; `muster resume` ends it'

ROWS = (
    _pause(
        'pause',
        fixed={'pause': types.Pause.FINISHING},
        cli=Cli('pause', _PAUSED.format('robots finish their current tasks')),
    ),
    _pause(
        'resume',
        fixed={'pause': types.Pause.NONE},
        cli=Cli('resume', 'the team has resumed work'),
    ),
    _pause(
        'hold',
        fixed={'pause': types.Pause.HOLDING},
        cli=Cli('pause --hold', _PAUSED.format('robots stop, and stand still')),
    ),
    Operation(
        'shutdown',
        types.ShutDown,
        Role.OPERATOR,
        http=Http('POST', '/shutdown', 'Prepare the team for being switched off.'),
        cli=Cli(
            'shutdown',
            'the team shuts down: switch each robot off once it has finished its task. Work '
            'resumes when they are switched on again, or with `muster resume`',
            'Prepare the team for being switched off, such as for the night.\n\n'
            'Robots finish their current tasks and begin no others. The votes stay where they '
            'are, and a robot that is switched off raises no alert. Work resumes by itself when '
            'the robots are switched on again; `muster resume` ends the shutdown at any time.',
        ),
    ),
    _evacuation(
        'evacuate',
        role=None,
        fixed={'is_evacuating': True},
        is_stop=True,
        http=Http(
            'POST',
            '/evacuation',
            'Have all robots leave their work and walk to the marked places.',
        ),
        cli=Cli(
            'evacuate',
            'the site is being evacuated; `muster evacuate --end` ends that',
            'Evacuate the site: robots leave their work and walk to the marked places.\n\n'
            'Each robot walks to a free place of `kind: evacuation` that needs no lift, or '
            'else to a parking place. Starting it needs no key, except over HTTP; only an '
            'operator can end it. It needs a leader: to stop robots without one, use '
            '`muster estop`.',
        ),
    ),
    _evacuation(
        'end_evacuation',
        role=Role.OPERATOR,
        fixed={'is_evacuating': False},
        http=Http('DELETE', '/evacuation', 'Let work resume.'),
        cli=Cli(
            'evacuate --end',
            'the evacuation has ended',
            'End the evacuation, so that work resumes.',
        ),
    ),
    Operation(
        'set_time',
        types.SetTime,
        Role.ADMIN,
        command='SetTime',
        http=Http('PUT', '/time', 'Correct team time.', body='TimeModel'),
        cli=Cli('clock set'),
    ),
    Operation(
        'note_delivery',
        types.NoteDelivery,
        Role.DISPATCHER,
        command='NoteDelivery',
        is_forwarded=False,
    ),
    Operation(
        'find_load',
        types.FindLoad,
        Role.OPERATOR,
        check=lambda request, team: (
            ''
            if request.place in team.roadmap.places
            else f'place: the site has no {request.place[:64]!r}; name the nearest place'
        ),
        http=Http('POST', '/loads/found', 'Say at which place a load lies.'),
        cli=Cli('load found', '{name} is at {place}', 'Say that the load NAME lies at PLACE.'),
    ),
    Operation(
        'remove_load',
        types.RemoveLoad,
        Role.OPERATOR,
        http=Http('POST', '/loads/removed', 'Say that a load has left the site.'),
        cli=Cli('load removed', '{name} is gone', 'Say that the load NAME has left the site.'),
    ),
    Operation(
        'skip_delivery',
        types.SkipDelivery,
        Role.OPERATOR,
        http=Http('POST', '/webhooks/{name}/skip', 'Have a stalled webhook go on.'),
        cli=Cli(
            'webhook skip',
            '{name} goes on with the next event',
            'Have the webhook NAME go on without what its receiver does not take.\n\n'
            'This also ends the alert about a stalled webhook that has been removed.',
        ),
    ),
)
