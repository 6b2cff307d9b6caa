# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The file of a server's webhooks. Addresses and secrets come from nowhere else."""

from __future__ import annotations

import base64
import contextlib
import json
import secrets
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Annotated
from urllib.parse import urlsplit

import msgspec

from muster.core.formats import WEBHOOKS, version_of
from muster.core.types import UNREADABLE, ConfigurationError
from muster.runtime.access.operators import NAME, locked
from muster.runtime.size_limit import read_limited
from muster.runtime.whole_file import PRIVATE, replace_file

SECRET_PREFIX = 'whsec_'
MOST_WEBHOOKS = 32
_SECRET = r'\Awhsec_([A-Za-z0-9+/]{4}){8,21}([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?\Z'


class Webhook(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One receiver of events."""

    url: str
    secret: Annotated[str, msgspec.Meta(pattern=_SECRET)]
    kinds: tuple[str, ...] = ()
    """The kinds of event that it receives; all kinds if empty."""

    def __post_init__(self) -> None:
        try:
            parts = urlsplit(self.url)
            is_valid = parts.scheme in ('http', 'https') and parts.hostname and parts.port != 0
        except ValueError:
            is_valid = False
        if not is_valid or not self.url.isprintable() or ' ' in self.url:
            raise ValueError(f'{self.url[:80]!r} is no URL such as https://wms.example/muster')

    @property
    def key(self) -> bytes:
        """The bytes with which deliveries are signed."""
        return base64.b64decode(self.secret.removeprefix(SECRET_PREFIX))


class _Contents(msgspec.Struct, forbid_unknown_fields=True):
    format_version: int
    webhooks: dict[Annotated[str, msgspec.Meta(pattern=rf'\A{NAME.pattern}\Z')], Webhook]


class WebhooksFile:
    """A file that need not exist, and that only its owner can read.

    Every method raises ConfigurationError if the file is damaged, or cannot be read or written.
    """

    def __init__(self, path: Path) -> None:
        self.path = path

    def all(self) -> dict[str, Webhook]:
        """By name."""
        try:
            content = read_limited(self.path)
            content = content.decode(json.detect_encoding(content)).encode()
            WEBHOOKS.check(version_of(content), self.path)
            return msgspec.json.decode(content, type=_Contents).webhooks
        except FileNotFoundError:
            return {}
        except OSError as error:
            raise ConfigurationError(f'{self.path} cannot be read: {error.strerror}') from error
        except UNREADABLE as error:
            raise ConfigurationError(
                f'{self.path} is damaged: {error}. Correct it, or copy it from another server'
            ) from error

    def add(self, name: str, url: str, kinds: Sequence[str] = ()) -> Webhook:
        """Enter a webhook with a new secret."""
        if not NAME.fullmatch(name):
            raise ConfigurationError(
                f'{name!r} is no name for a webhook: use up to 32 lower-case letters, digits, - '
                'and _, with a letter first'
            )
        secret = SECRET_PREFIX + base64.b64encode(secrets.token_bytes(32)).decode()
        try:
            webhook = Webhook(url, secret, tuple(kinds))
        except ValueError as error:
            raise ConfigurationError(str(error)) from None
        with self._changing() as webhooks:
            if name in webhooks:
                raise ConfigurationError(
                    f'there is a webhook {name!r}; run `muster webhook remove {name}` first'
                )
            if len(webhooks) >= MOST_WEBHOOKS:
                raise ConfigurationError(f'{MOST_WEBHOOKS} webhooks are the most; remove one')
            webhooks[name] = webhook
        return webhook

    def remove(self, name: str) -> None:
        with self._changing() as webhooks:
            if webhooks.pop(name, None) is None:
                raise ConfigurationError(
                    f'there is no webhook {name!r}; `muster webhook list` shows them'
                )

    @contextlib.contextmanager
    def _changing(self) -> Iterator[dict[str, Webhook]]:
        self.all()  # refuses a newer file before a lock is made beside it
        with locked(self.path):
            webhooks = self.all()
            yield webhooks
            content = msgspec.json.encode(_Contents(WEBHOOKS.version, webhooks))
            replace_file(self.path, msgspec.json.format(content), PRIVATE)
