# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a request from reaching a team that it was not meant for.

A signature binds a request to the team that its client hears. One account can be an operator of
several teams, and a team without operators takes any request, so the client checks whom it hears.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import cached_property

from muster.core.types import ConfigurationError
from muster.runtime.files.share import find_config
from muster.runtime.processes.isolation import TEAM_VARIABLE


class MeantTeam:
    """The team of the file in MUSTER_TEAM, or else the only one that is heard."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self.file = environment.get(TEAM_VARIABLE, '')

    def refusal(self, heard: Collection[str]) -> str:
        """Say why no request may be sent while these teams are heard; empty if it may."""
        if len(heard) > 1:
            return (
                f'the teams {" and ".join(sorted(heard))} share this ROS domain and namespace, so '
                'nothing was sent: give each its own ROS_DOMAIN_ID or namespace'
            )
        if heard and self._name and self._name not in heard:
            return (
                f'{TEAM_VARIABLE} names team {self._name}, but team {min(heard)} runs here, so '
                f'nothing was sent: correct ROS_DOMAIN_ID, MUSTER_NAMESPACE or {TEAM_VARIABLE}'
            )
        return ''

    @cached_property
    def _name(self) -> str:
        if not self.file:
            return ''
        from muster.runtime.files.team_file import Team  # slow to import
        from muster.runtime.files.yaml_file import read_yaml

        try:
            return read_yaml(find_config(self.file, 'teams'), Team).team
        except ConfigurationError:  # The session has warned that the variable is ignored.
            return ''
