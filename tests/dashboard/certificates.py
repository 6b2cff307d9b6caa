# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Certificates to serve the page with."""

from __future__ import annotations

import subprocess
from pathlib import Path

from muster.dashboard.server.certificate import Certificate


def certificate_for(name: str, folder: Path) -> Certificate:
    """One that has signed itself."""
    command = (
        'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes '
        f'-subj /CN={name} -keyout {name}.key -out {name}.pem'
    )
    subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
    return Certificate(folder / f'{name}.pem', folder / f'{name}.key')
