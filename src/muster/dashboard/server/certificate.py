# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The certificate that the page is served with."""

from __future__ import annotations

import ssl
from dataclasses import dataclass
from pathlib import Path

from muster.core.types import ConfigurationError


@dataclass(frozen=True)
class Certificate:
    """Two files in PEM format; the first has the whole chain."""

    chain: Path
    private_key: Path

    def context(self) -> ssl.SSLContext:
        """For a server; TLS 1.2 at least.

        Raises
        ------
        ConfigurationError
            if the files do not hold a certificate and its key.
        """
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        try:
            # Without a password: a server that starts by itself has nobody to ask.
            context.load_cert_chain(self.chain, self.private_key, password=b'')
        except (OSError, ssl.SSLError) as error:
            raise ConfigurationError(
                f'{self.chain} and {self.private_key} are no certificate and its private key '
                f'in PEM format: {error.strerror or error}'
            ) from error
        return context
