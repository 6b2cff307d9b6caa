# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a vehicle's reading of VDA 5050 differs from the text of the standard."""

from __future__ import annotations

from typing import Annotated, Any, Literal

from pydantic import Field, model_validator

from muster.core.services.vehicles.types.messages import (
    CANCEL_ORDER,
    FACTSHEET_REQUEST,
    START_PAUSE,
    STATE_REQUEST,
    STOP_CHARGING,
    STOP_PAUSE,
)
from muster.runtime.files.yaml_file import Strict

CONTROLS = (START_PAUSE, STOP_PAUSE, CANCEL_ORDER)
INSTANT_ACTIONS = (*CONTROLS, STOP_CHARGING, STATE_REQUEST, FACTSHEET_REQUEST)
InstantKey = Literal['actions', 'instantActions', 'both']
Blocking = Literal['NONE', 'SOFT', 'HARD']
PRESETS: dict[str, dict[str, Any]] = {
    'standard': {},
    'vda-5050-lib': {'instant_key': 'instantActions'},
    'libvda5050pp': {'blocking': dict.fromkeys(CONTROLS, 'HARD'), 'text_parameters': True},
    'inorbit': {'theta': 'always', 'horizon': False},
    'isaac': {
        'instant_key': 'instantActions',
        'theta': 'always',
        'horizon': False,
        'updates': False,
        'text_parameters': True,
        'instant_actions': {
            START_PAUSE: 'startTeleop',
            STOP_PAUSE: 'stopTeleop',
            STOP_CHARGING: '',
            STATE_REQUEST: '',
        },
        'unreliable': ('paused', 'driving', 'loads'),
    },
}
"""What each implementation needs. `docs/reference/vehicles.md` names the versions that were
read."""


class Dialect(Strict):
    """The defaults are the text of the standard. A name alone stands for its preset."""

    preset: str = 'standard'
    """The [preset](docs/reference/vehicles.md#dialects) that gives the other fields their
    defaults."""
    instant_key: InstantKey = 'actions'
    """The key of the list of instant actions: `actions`, `instantActions` or `both`."""
    schema_keys: bool = False
    """In 2.0, also write `allowedDeviationXy` and `actionName`, as its schemas have them."""
    theta: Literal['at_actions', 'always'] = 'at_actions'
    """Which nodes have an orientation: `at_actions` or `always`."""
    blocking: dict[str, Blocking] = Field(default_factory=dict)
    """The blocking type of each instant action for which it is not `NONE`, such as `{startPause:
    HARD}`."""
    horizon: bool = True
    """Whether orders have nodes that are not released."""
    updates: bool = True
    """If false, each release is an order of its own, and `horizon` must be false too."""
    text_parameters: bool = False
    """The value of every parameter is sent as text."""
    instant_actions: dict[str, Annotated[str, Field(max_length=64)]] = Field(default_factory=dict)
    """The vehicle's own name for an instant action, such as `{startPause: halt}`. An empty name
    means that it has none."""
    unreliable: tuple[Literal['paused', 'driving', 'loads'], ...] = ()
    """Fields that it sends but does not keep true: `paused`, `driving` or `loads`."""

    @model_validator(mode='before')
    @classmethod
    def _begins_with_its_preset(cls, given: Any) -> Any:
        given = {'preset': given} if isinstance(given, str) else given
        if not isinstance(given, dict):
            return given
        name = given.get('preset', 'standard')
        if not isinstance(name, str) or name not in PRESETS:
            raise ValueError(f'names the preset {name!r}; choose one of {", ".join(PRESETS)}')
        preset = PRESETS[name]
        tables = {
            key: preset[key] | value
            for key, value in given.items()
            if isinstance(value, dict) and isinstance(preset.get(key), dict)
        }
        return preset | given | tables

    @model_validator(mode='after')
    def _can_be_followed(self) -> Dialect:
        for name in (*self.blocking, *self.instant_actions):
            if name not in INSTANT_ACTIONS:
                raise ValueError(
                    f'names the instant action {name!r}, which the team does not send; choose '
                    f'among {", ".join(INSTANT_ACTIONS)}'
                )
        if lacking := [name for name in CONTROLS if not self.name_of(name)]:
            raise ValueError(
                f'has no name for {lacking[0]}, without which the team cannot stop the vehicle or '
                'let it go on; name its action, or set control: watch'
            )
        if self.horizon and not self.updates:
            raise ValueError('has a horizon, which only updates can release; set horizon: false')
        return self

    def name_of(self, action: str) -> str:
        """The vehicle's name for a standard instant action; empty if it has none."""
        return self.instant_actions.get(action, action)
