# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is said against a failure that cannot be: the field, and the remedy."""

import pytest

from muster.runtime.faults.failures import (
    FAILURES,
    Failure,
    offences,
    parameters_of,
    read_parameters,
    severity_of,
)


def test_each_failure_makes_sense_as_it_is_usually() -> None:
    for name, kind in FAILURES.items():
        wanted = Failure('g1_1', name)
        assert {field for field, _ in offences(wanted)} <= {'duration_s'}
        assert (severity_of(wanted) > 0.0) == (kind.severity is not None)


@pytest.mark.parametrize(
    ('wanted', 'field', 'says'),
    [
        (Failure('a', 'rain'), 'failure', "is 'rain', but failures are push, "),
        (Failure('a', 'push', 900.0), 'severity', 'is 900, but .* at most 500 N s'),
        (Failure('a', 'torque_loss', -0.1), 'severity', 'is -0.1, but .* more than 0'),
        (Failure('a', 'process_kill', 1.0), 'severity', 'means nothing to process_kill'),
        (Failure('a', 'push', duration_s=3.0), 'duration_s', 'over at once: leave it out'),
        (Failure('a', 'partition'), 'duration_s', 'partition must end'),
        (Failure('a', 'push', joints=('knee',)), 'joints', 'means nothing to push'),
        (Failure('a', 'sensor_bias', sensor='nose'), 'sensor', "is 'nose', but sensors are odom"),
    ],
)
def test_mistakes_are_named_with_a_remedy(wanted: Failure, field: str, says: str) -> None:
    ((where, why),) = offences(wanted)
    assert where == field
    with pytest.raises(ValueError, match=says):
        raise ValueError(why)


def test_what_a_message_has_no_field_for_travels_as_parameters() -> None:
    wanted = Failure('a', 'partition', duration_s=9.0, companions=('b', 'c'))
    assert read_parameters(parameters_of(wanted)) == {'companions': ('b', 'c')}
    assert read_parameters('') == {}
    with pytest.raises(ValueError, match='may have the names with'):
        read_parameters('{"colour": "red"}')
