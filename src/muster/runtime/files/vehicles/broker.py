# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The MQTT broker of a team file. No field holds a secret: those are in files or variables.

Every member connects with MQTT 3.1.1. It reads its credentials for each connection, so you can
replace them while the team runs. They never enter the ledger, logs or recordings.
"""

from __future__ import annotations

import re
from ipaddress import ip_address
from typing import Any

from pydantic import ConfigDict, Field, field_validator, model_validator

from muster.runtime.files.yaml_file import Strict

USERNAME_VARIABLE, PASSWORD_VARIABLE = 'MUSTER_BROKER_USERNAME', 'MUSTER_BROKER_PASSWORD'


class BrokerEntry(Strict):
    """How members reach the broker. Paths are relative to the team file."""

    model_config = ConfigDict(hide_input_in_errors=True)

    host: str
    """Host name or IP address."""
    port: int | None = Field(default=None, ge=1, le=65535)
    """Left out, 8883 with TLS and 1883 without."""
    tls: bool = True
    """The broker's certificate and host name are always verified."""
    ca_file: str = ''
    """Certificate authorities, in PEM format. Left out, those of the system."""
    certificate_file: str = ''
    """The member's certificate, if the broker asks for one."""
    key_file: str = ''
    """Its private key, without a passphrase. Left out, `certificate_file` holds it."""
    username_file: str = ''
    """A file that holds the user name. Left out, `MUSTER_BROKER_USERNAME` is read."""
    password_file: str = ''
    """A file that holds the password. Left out, `MUSTER_BROKER_PASSWORD` is read."""

    @model_validator(mode='before')
    @classmethod
    def _holds_no_secret(cls, given: Any) -> Any:
        if isinstance(given, dict) and given.keys() & {'username', 'password'}:
            raise ValueError(
                'credentials do not belong in a team file, which is copied and recorded; use '
                f'username_file and password_file, or {USERNAME_VARIABLE} and {PASSWORD_VARIABLE}'
            )
        return given

    @field_validator('host')
    @classmethod
    def _is_only_a_host(cls, host: str) -> str:
        if not re.fullmatch(r'(?:[\w-]{1,63}\.)*[\w-]{1,63}\.?', host, re.ASCII):
            try:
                ip_address(host)
            except ValueError:
                # The value is not repeated, since a URL may hold a password.
                raise ValueError(
                    'must be a host name or an IP address, without a scheme, user or port'
                ) from None
        return host

    @model_validator(mode='after')
    def _files_go_together(self) -> BrokerEntry:
        if not self.tls and (self.ca_file or self.certificate_file):
            raise ValueError('has a certificate file, but tls is false; remove one or the other')
        if self.key_file and not self.certificate_file:
            raise ValueError('has key_file, but no certificate_file; name the certificate too')
        return self

    @property
    def address(self) -> tuple[str, int]:
        """The host and the port."""
        return self.host, self.port or (8883 if self.tls else 1883)
