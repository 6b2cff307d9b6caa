# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What each simulator lacks: one table, for refusals and for the manual."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.types import ConfigurationError

PYBULLET, GAZEBO, BRIDGED = 'pybullet', 'gazebo', 'gazebo-bridge'
CHOICES = (PYBULLET, GAZEBO)
"""The values of `--simulator`. Only gazebo.launch.py runs the third."""
TITLES = {PYBULLET: 'PyBullet', GAZEBO: 'Gazebo', BRIDGED: 'Gazebo through ros_gz_bridge'}

HANDS, LEVELS, FOOT_FORCES, REWINDING, OWN_SCENE = (
    'hands',
    'levels',
    'foot_forces',
    'rewinding',
    'own_scene',
)
FEATURES = {
    'walking': 'walking by a gait',
    'lockstep': 'waiting for a slow computer',
    HANDS: 'gripping and sitting',
    'doors': 'closing doors',
    'batteries': 'draining and charging batteries',
    'cameras': 'taking pictures',
    'people': 'simulating people',
    'vehicles': 'simulating vehicles',
    LEVELS: 'riding lifts between levels',
    'hoist': 'lifting a fallen robot',
    FOOT_FORCES: 'reporting contacts and foot forces',
    REWINDING: 'saving and resetting the world',
    OWN_SCENE: 'loading an SDF world',
}
_BRIDGED_FEATURES = {'walking', 'people', OWN_SCENE}
_NEED_A_WHOLE_WORLD = {
    *('torque_loss', 'locked_joint', 'payload_shift', 'slippery_floor'),
    *('battery_fault', 'brown_out', 'thermal_throttle', 'fan_failure'),
    *('poisoned_weights', 'model_kill', 'memory_pressure', 'cpu_starvation'),
    *('sensor_dropout', 'sensor_freeze', 'sensor_bias', 'sensor_drift', 'sensor_noise'),
    *('sensor_nan', 'camera_blackout', 'blocked_aisle', 'jammed_door'),
}
LACKS: Mapping[str, frozenset[str]] = {
    PYBULLET: frozenset({OWN_SCENE}),
    # Gazebo's bindings tell of no contacts, and set neither friction nor a body's velocity.
    GAZEBO: frozenset({FOOT_FORCES, REWINDING, 'payload_shift', 'slippery_floor'}),
    BRIDGED: frozenset(FEATURES.keys() - _BRIDGED_FEATURES | _NEED_A_WHOLE_WORLD),
}
"""The features and failures that each simulator does not have."""
_REMEDIES = {
    PYBULLET: 'use `--simulator gazebo`',
    GAZEBO: 'use PyBullet: `--simulator pybullet`, or sim.launch.py',
    BRIDGED: "use `muster up` or `muster demo`, or install Gazebo's bindings with `make gazebo`",
}


def why_not(simulator: str, wanted: str) -> str:
    """Why a simulator refuses a feature or a failure, with the remedy; empty if it has it."""
    if wanted not in LACKS[simulator]:
        return ''
    what = FEATURES.get(wanted, f'the failure {wanted}')
    return f'{TITLES[simulator]} does not support {what}; {_REMEDIES[simulator]}'


def require(simulator: str, *wanted: str) -> None:
    """Raise ConfigurationError unless a simulator has all these features and failures."""
    if reasons := [why for one in dict.fromkeys(wanted) if (why := why_not(simulator, one))]:
        raise ConfigurationError('\n'.join(reasons))
