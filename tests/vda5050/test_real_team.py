# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Three robot processes drive the virtual vehicle of `vda-5050-lib` through a real broker."""

from __future__ import annotations

import os
from contextlib import suppress

import pytest

from muster.client import OutcomeUnknownError, RefusedError
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.core.types import TaskState
from muster.runtime.access.key_file import write_keys
from muster.runtime.access.signers import Role, Signer, write_signers
from muster.runtime.access.signing_key import create_key

pytestmark = [
    *(pytest.mark.ros, pytest.mark.team, pytest.mark.slow),
    pytest.mark.skipif(not os.environ.get('VDA5050_LIB'), reason='vda-5050-lib is not installed'),
]
CART = 'cart_1'


@pytest.fixture
def team(broker, tmp_path, domain, domain_id, monkeypatch):
    from parts.vda5050.mixed_team import MixedTeam

    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'alice.key'))
    signer = Signer(Role.OPERATOR, create_key(tmp_path / 'alice.key', 'alice').public_key)
    write_signers(tmp_path / 'operators', {'alice': signer})
    write_keys(tmp_path / 'keys', TeamKeys('mixed', (Key(os.urandom(SECRET_BYTES), 0.0),)))
    fields = {'keys': 'keys', 'operators': 'operators'}
    with MixedTeam(
        tmp_path, domain_id, broker, 1, str(tmp_path / 'broker.pem'), fields
    ) as started:
        yield started


def test_a_vehicle_works_through_cancel_pause_stop_and_the_death_of_its_speaker(
    team, tmp_path, password
):
    from parts.vda5050.mixed_team import LOAD, ROBOTS, position_of

    client = team.client

    def is_at(place: str) -> bool:
        return (team.pose(CART)['x'], team.pose(CART)['y']) == position_of(place)

    def actions(kind: str, note: str = 'action') -> int:
        return len(team.notes(note, type=kind))

    def end_of(task) -> TaskState:
        team.until(lambda: client.task(task.id).state.is_final, f'the end of {task.id}')
        return client.task(task.id).state

    # An action that lasts minutes keeps the order open, however slow this computer is.
    endless = client.submit('pick', ['p10'], parameters=LOAD | {'duration': 10_000})
    team.until(lambda: actions('pick'), 'the pick')
    client.pause_robot(CART)
    team.until(lambda: team.pose(CART)['is_paused'], 'the pause')
    client.resume_robot(CART)
    team.until(lambda: not team.pose(CART)['is_paused'], 'the end of the pause')
    endless.cancel()
    assert end_of(endless) is TaskState.CANCELLED
    team.until(lambda: actions('cancelOrder', 'finished'), 'the cancellation')
    assert not actions('pick', 'finished')

    def confirm(request, names, *arguments: str) -> None:
        """On a busy computer an answer can be too late, and the operator repeats."""

        def is_confirmed() -> bool:
            with suppress(RefusedError, OutcomeUnknownError):
                return set(request(*arguments).done) == set(names)
            return False

        team.until(is_confirmed, f'the answers of {names}')

    confirm(client.estop, [*ROBOTS, CART])
    team.until(lambda: team.pose(CART)['is_paused'], 'the stop')
    confirm(client.release_estop, ROBOTS, *ROBOTS)
    drive = client.submit('go_to', ['p01'], robot=CART)
    assert end_of(client.submit('go_to', ['p30'], robot='g1_3')) is TaskState.DONE
    assert is_at('p10')
    confirm(client.release_estop, [CART], CART)
    assert end_of(drive) is TaskState.DONE
    team.until(lambda: is_at('p01'), 'the vehicle at its goal')

    carry = client.submit('carry_parcel', ['p11', 'p41'], parameters=LOAD | {'duration': 32})
    speaker, dead_at, _ = team.kill_speaker(lambda: actions('pick') == 2)
    assert end_of(carry) is TaskState.DONE
    assert team.notes('order')[-1]['sent_at'] > dead_at
    assert team.until(team.speaker, 'another speaker') != speaker
    assert is_at('p41')
    assert (actions('pick'), actions('pick', 'finished'), actions('drop')) == (2, 1, 1)
    assert not team.notes('refusal')

    written = [path for path in tmp_path.rglob('*') if path.is_file()]
    assert any(path.parent.name == 'log' for path in written)
    assert not [path for path in written if password.encode() in path.read_bytes()]
