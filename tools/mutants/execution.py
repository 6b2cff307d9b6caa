# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in what the executor lets a body do."""

from __future__ import annotations

from .mutant import Mutant

EXECUTION = (
    Mutant(
        'takes the fix of another odometry driver',
        'ros/skills/locator.py',
        'return sorted(bytes(one.endpoint_gid).hex() for one in found)',
        "return ['driver'] * len(found)",
        ('tests/inputs/test_body_topics.py',),
    ),
    Mutant(
        'trusts a pose whose covariance has diverged',
        'execution/senses/locator.py',
        ' or (before and math.isnan(xx + xy + yy))',
        '',
        ('tests/inputs/test_body_topics.py',),
    ),
    Mutant(
        'does not hear of a fall',
        'ros/skills/body.py',
        'self.posture.hear_fallen(message.data)',
        'pass',
        ('tests/inputs/test_body_topics.py',),
    ),
    Mutant(
        'keeps a zone after the lease has ended',
        'execution/authority.py',
        'if now < self._word.exclusive_until:',
        'if True:',
        ('tests/execution/test_authority.py',),
    ),
    Mutant(
        'admits the same attempt twice',
        'execution/fencing.py',
        'repeat) <= self',
        'repeat) < self',
        ('tests/execution/test_authority.py',),
    ),
    Mutant(
        'walks on floor that was recalled',
        'execution/floor_guard.py',
        'self.retreat.is_on) or self._is_recalled',
        'self.retreat.is_on)',
        ('tests/execution/test_floor_guard.py',),
    ),
    Mutant(
        'takes a grant that has lapsed',
        'execution/floor_guard.py',
        'grant.strip is not None and not (self._has_lapsed or self.retreat.is_on)',
        'grant.strip is not None',
        ('tests/execution/test_floor_guard.py',),
    ),
    Mutant(
        'returns floor before the body has stopped',
        'execution/floor_guard.py',
        ' and now - self._walked_at > STOPS_S',
        '',
        ('tests/execution/test_floor_guard.py',),
    ),
    Mutant(
        'takes a grant on which it cannot stop',
        'execution/held_floor.py',
        'in (at, stops_at)',
        'in (at,)',
        ('tests/execution/test_held_floor.py',),
    ),
    Mutant(
        'reports half of its pose margin',
        'execution/safeguards/pose_check.py',
        '200 * excess_m',
        '100 * excess_m',
        ('tests/execution/test_pose_check.py',),
    ),
    Mutant(
        'ignores the age of a range reading',
        'execution/safeguards/obstacle_stop.py',
        ' + ranges.age_s',
        '',
        ('tests/execution/test_range_safeguards.py',),
    ),
    Mutant(
        'obeys a repeated driving command',
        'execution/safeguards/dead_man.py',
        ' and ticket == expected',
        '',
        ('tests/execution/test_operator_control.py',),
    ),
    Mutant(
        'enters a lift that a teammate may be in',
        'execution/building_access.py',
        'is_open and self._may_call(name, here)',
        'is_open',
        ('tests/execution/test_lifts.py',),
    ),
    Mutant(
        'opens the hands of a stopped robot',
        'execution/controller.py',
        'grip=None, sit=None',
        'sit=None',
        ('tests/execution/test_controller.py',),
    ),
    Mutant(
        'forgets the grip that a stop has put off',
        'execution/controller.py',
        'self._owed_grip = grip',
        'pass',
        ('tests/execution/test_controller.py',),
    ),
    Mutant(
        'admits work during a stop',
        'execution/controller.py',
        'self.may_work and self.executor.admit',
        'self.executor.admit',
        ('tests/execution/test_controller.py',),
    ),
    Mutant(
        'lets a limit raise a speed',
        'execution/limits.py',
        'if not is_reduction(wish, step.command):',
        'if False:',
        ('tests/execution/test_limits.py',),
    ),
    Mutant(
        'leads a body with a silent detector out of a lift',
        'execution/limits.py',
        '_detectors, IN_PLACE)',
        '_detectors, (*WORK, *IN_PLACE))',
        ('tests/execution/test_limits.py',),
    ),
    Mutant(
        'takes a repeated reading for a new one',
        'execution/senses/inputs.py',
        'return self._have_advanced and',
        'return False and',
        ('tests/execution/test_senses.py',),
    ),
    Mutant(
        'walks by odometry that has become late',
        'execution/senses/odometry.py',
        ' + self._late_s\n',
        '\n',
        ('tests/execution/test_senses.py',),
    ),
)
