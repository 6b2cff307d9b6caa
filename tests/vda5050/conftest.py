# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A real Mosquitto on loopback, with TLS and a password. Its helpers are the benchmark's."""

from __future__ import annotations

import base64
import hashlib
import secrets
import subprocess
import sys
from pathlib import Path

import pytest

from muster.runtime.files.vehicles.broker import PASSWORD_VARIABLE, USERNAME_VARIABLE

sys.path.insert(0, str(Path(__file__).parents[2] / 'bench'))


@pytest.fixture
def certificates(tmp_path):
    """The folder of three self-signed certificates for 127.0.0.1, with their keys."""
    for name in ('broker', 'member', 'stranger'):
        command = (
            'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -addext '
            f'subjectAltName=IP:127.0.0.1 -subj /CN={name} -keyout {name}.key -out {name}.pem'
        )
        subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    return tmp_path


@pytest.fixture
def password(monkeypatch):
    """It is in the environment, and nowhere else."""
    secret = secrets.token_hex(12)
    monkeypatch.setenv(USERNAME_VARIABLE, 'team')
    monkeypatch.setenv(PASSWORD_VARIABLE, secret)
    return secret


@pytest.fixture
def broker(certificates, password, request):
    """An indirect parameter gives further settings; `{}` in them is the folder."""
    from peers.mosquitto import PROGRAM, Mosquitto

    if PROGRAM is None:
        pytest.skip('Mosquitto is not installed')
    salt = secrets.token_bytes(12)
    digest = hashlib.pbkdf2_hmac('sha512', password.encode(), salt, 101)
    hashed = '$'.join(base64.b64encode(one).decode() for one in (salt, digest))
    (certificates / 'users').write_text(f'team:$7$101${hashed}\n')
    settings = ('password_file {}/users', 'certfile {}/broker.pem', 'keyfile {}/broker.key')
    settings += getattr(request, 'param', ())
    with Mosquitto(certificates, [one.format(certificates) for one in settings]) as started:
        yield started
