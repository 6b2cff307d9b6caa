# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the certificates and credentials for a broker. No error or repr here shows a secret."""

from __future__ import annotations

import os
import ssl
from dataclasses import dataclass, field
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.vehicles.broker import PASSWORD_VARIABLE, USERNAME_VARIABLE, BrokerEntry
from muster.runtime.paths import path_beside

MOST_BYTES = 65535
"""That MQTT allows for a user name or a password."""


@dataclass(frozen=True)
class Access:
    """What a connection needs beside the broker's address."""

    tls: ssl.SSLContext | None
    username: str = field(repr=False)
    password: str = field(repr=False)


class _Socket(ssl.SSLSocket):
    """paho-mqtt leaves a socket open if its handshake fails."""

    def do_handshake(self, block: bool = False) -> None:
        try:
            super().do_handshake(block)
        except OSError:
            self.close()
            raise


def read_access(broker: BrokerEntry, folder: Path) -> Access:
    """Read the files that `broker` names, from `folder`. Raises ConfigurationError."""
    username = _secret(folder, 'username_file', broker.username_file, USERNAME_VARIABLE)
    password = _secret(folder, 'password_file', broker.password_file, PASSWORD_VARIABLE)
    if password and not username:
        raise ConfigurationError(
            'vda5050.broker: there is a password, but no user name; set username_file or '
            f'{USERNAME_VARIABLE}'
        )
    return Access(_context(broker, folder) if broker.tls else None, username, password)


def _secret(folder: Path, key: str, name: str, variable: str) -> str:
    """The file's name is not repeated, since it may be the secret itself, written by mistake."""
    where = f'vda5050.broker.{key}' if name else variable
    data = os.fsencode(os.environ.get(variable, ''))
    if name:
        try:
            with _file(folder, key, name).open('rb') as file:
                data = file.read(MOST_BYTES + 1).rstrip(b'\r\n')
        except OSError as error:
            raise ConfigurationError(
                f'{where}: the file cannot be read ({error.strerror}); check its permissions'
            ) from None
    text = data.decode('utf-8-sig', errors='replace')
    if len(data) > MOST_BYTES or set(text) & set('\0\n\ufffd') or (name and not text):
        raise ConfigurationError(f'{where} must hold one line of UTF-8 text, and nothing else')
    return text


def _file(folder: Path, key: str, name: str) -> Path:
    path = path_beside(folder, name)
    if not os.path.isfile(path):  # noqa: PTH113 (that of Path raises for long names)
        raise ConfigurationError(
            f'vda5050.broker.{key} names no file; give its path, relative to {folder}'
        )
    return path


def _context(broker: BrokerEntry, folder: Path) -> ssl.SSLContext:
    ca, certificate, key = (
        _file(folder, one, name) if (name := getattr(broker, one)) else None
        for one in ('ca_file', 'certificate_file', 'key_file')
    )
    try:
        context = ssl.create_default_context(cafile=ca)
    except OSError as error:
        raise ConfigurationError(
            f'vda5050.broker.ca_file cannot be used ({error.strerror}); it must hold '
            'certificates in PEM format'
        ) from None
    try:
        if certificate is not None:
            context.load_cert_chain(certificate, key, password=b'')  # Never prompt for one.
    except OSError as error:
        raise ConfigurationError(
            f'vda5050.broker.certificate_file and its key cannot be used ({error.strerror}); they '
            'must belong together, be in PEM format, and have no passphrase'
        ) from None
    context.sslsocket_class = _Socket
    return context
