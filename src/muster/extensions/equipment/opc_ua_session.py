# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One session with an OPC UA server, opened when it is needed.

The library's own reconnection stays off, so that no write waits for a connection and arrives late.
"""

from __future__ import annotations

import asyncio
import math
import os
import time
from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from asyncua import Client, ua
from asyncua.common.ua_utils import data_type_to_variant_type, get_base_data_type
from asyncua.crypto import security_policies, uacrypto
from cryptography import x509

from muster.core.types import MusterError
from muster.extensions.equipment.device import UnreachableError
from muster.extensions.equipment.opc_ua_values import good_value
from muster.runtime.equipment_file import CERTIFICATE_FILES, ServerEntry
from muster.runtime.size_limit import read_limited

ANSWER_S, CLOSE_S = 4.0, 1.0
RETRY_S, LOGIN_RETRY_S = 1.0, 30.0
"""[s] between tries to connect. A server may lock an account that fails often."""
IDLE_S = 10.0
"""[s] after which an unused session is closed, by the link or else by the server."""
_NAMESPACES = ua.NodeId.from_string('i=2255')
_SERVER_STATE, _MOST_PER_READ = map(ua.NodeId.from_string, ('i=2259', 'i=11705'))
_NOT_WORKING = {1: 'Failed', 2: 'NoConfiguration', 3: 'Suspended', 4: 'Shutdown', 5: 'Test'}
"""States of a server (Part 5). In `Test`, values look good but the outputs are disconnected."""
_ABSTRACT = {26: ua.VariantType.Double, 27: ua.VariantType.Int64, 28: ua.VariantType.UInt64}
"""For Number, Integer and UInteger, which take any of their subtypes."""
_LOGIN = 'check the username and the password'
_TRUST = 'have the server trust certificate_file, and check server_certificate_file'
_REMEDIES = {
    'BadUserAccessDenied': _LOGIN,
    'BadIdentityTokenInvalid': _LOGIN,
    'BadIdentityTokenRejected': _LOGIN,
    'BadSecurityChecksFailed': _TRUST,
    'BadCertificateUntrusted': _TRUST,
}


class Session:
    """Shared by the stations of one server. `folder` holds the equipment file."""

    def __init__(self, entry: ServerEntry, folder: Path) -> None:
        self._entry, self._folder = entry, folder
        self._client: Any = None
        self._namespaces: list[str] = []
        self._most_per_read = 0
        self._opening = asyncio.Lock()
        self._problem = ''
        self._retry_at = self._used_at = -math.inf

    @asynccontextmanager
    async def connected(self, only: Any = None) -> AsyncIterator[Any]:
        """Yield the client. A failure closes it, and raises `UnreachableError`.

        With `only`, no new connection replaces that client: a restarted server has forgotten the
        earlier writes of a command, and may number its namespaces differently.
        """
        client, self._used_at = only, time.monotonic()
        try:
            client = only or await self._open()
            yield client
        except MusterError:
            raise
        except Exception as error:  # The library raises many kinds, including plain ones.
            if client is self._client:
                self._note(error)
                await self.close()
            raise UnreachableError(self._problem) from error

    def node_id(self, text: str) -> Any:
        """Resolve a node id for the present connection. No server has the null id."""
        index = 0
        if text.startswith('ns'):
            namespace, _, text = text.partition(';')
            key, _, name = namespace.partition('=')
            name = name if name in self._namespaces else unquote(name)  # Part 6: `;` is `%3B`.
            if key == 'nsu' and name not in self._namespaces:
                return ua.NodeId()
            index = self._namespaces.index(name) if key == 'nsu' else int(name)
        if text.startswith('s='):
            return ua.NodeId(text[2:], index)
        return ua.NodeId.from_string(f'ns={index};{text}')

    async def read(self, nodes: Iterable[str], attribute: str = 'Value') -> dict[str, Any]:
        """Return the `DataValue` of each node, from one request if the server takes so many."""
        names = list(dict.fromkeys(nodes))
        if not names:
            return {}
        async with self.connected() as client:
            while True:
                # A controller adds or moves a namespace when its program is loaded.
                used = self._namespaces
                *found, state, present = await self._read(
                    client,
                    *(ua.ReadValueId(self.node_id(x), ua.AttributeIds[attribute]) for x in names),
                    *(
                        ua.ReadValueId(x, ua.AttributeIds.Value)
                        for x in (_SERVER_STATE, _NAMESPACES)
                    ),
                )
                present.StatusCode.check()
                if trouble := _NOT_WORKING.get(good_value(state)):
                    raise UnreachableError(
                        f'{self._entry.url} is in the state {trouble}; set it running'
                    )
                if present.Value.Value == used:
                    return dict(zip(names, found, strict=True))
                self._namespaces = present.Value.Value

    async def _read(self, client: Any, *nodes: Any) -> list[Any]:
        found, most = [], self._most_per_read or len(nodes)
        for start in range(0, len(nodes), most):
            request = ua.ReadParameters(NodesToRead=list(nodes[start : start + most]))
            found += await asyncio.wait_for(client.uaclient.read(request), ANSWER_S)
        return found

    async def type_of(self, node: str) -> ua.VariantType:
        """Return the type of a variable."""
        async with self.connected() as client:
            data_type = await client.get_node(self.node_id(node)).read_data_type()
            return await variant_type(client.get_node(data_type))

    async def inputs_of(self, method: str) -> list[tuple[str, ua.VariantType]]:
        """Return the names and types of a method's arguments."""
        async with self.connected() as client:
            try:
                inputs = await client.get_node(self.node_id(method)).get_child('0:InputArguments')
            except ua.uaerrors.BadNoMatch:
                return []
            return [
                (one.Name, await variant_type(client.get_node(one.DataType)))
                for one in await inputs.read_value() or ()
            ]

    async def close_if_idle(self) -> None:
        if time.monotonic() - self._used_at > IDLE_S:
            await self.close()

    async def close(self) -> None:
        client, self._client = self._client, None
        if client is not None:
            await _disconnect(client)

    async def _open(self) -> Any:
        async with self._opening:
            if self._client is not None:
                return self._client
            if time.monotonic() < self._retry_at:
                raise UnreachableError(self._problem)
            client = await self._new_client()
            try:
                await client.connect()
                self._namespaces = await client.get_namespace_array()
                (most,) = await self._read(
                    client, ua.ReadValueId(_MOST_PER_READ, ua.AttributeIds.Value)
                )
                self._most_per_read = good_value(most) or 0
            except Exception as error:
                self._note(error)
                await _disconnect(client)
                raise UnreachableError(self._problem) from error
            self._client, self._used_at = client, time.monotonic()
            return client

    def _note(self, error: Exception) -> None:
        is_answer = isinstance(error, ua.UaStatusCodeError)
        name = type(error).__name__
        remedy = _REMEDIES.get(
            name, 'check the server, the network, login_s and the security settings'
        )
        problem = f'answers {name}' if is_answer else 'does not answer'
        self._problem = f'{self._entry.url} {problem}; {remedy}'
        self._retry_at = time.monotonic() + (LOGIN_RETRY_S if remedy == _LOGIN else RETRY_S)

    async def _new_client(self) -> Any:
        entry = self._entry
        client = Client(
            entry.url, timeout=max(entry.login_s, ANSWER_S), watchdog_intervall=ANSWER_S
        )
        client.name = client.description = 'muster'
        client.session_timeout = round(1000 * max(IDLE_S, entry.login_s))
        if entry.username:
            client.set_user(entry.username)
            client.set_password(self._password())
        if entry.security != 'none':
            try:
                await self._secure(client)
            except (ValueError, TypeError, IndexError, x509.ExtensionNotFound) as error:
                raise UnreachableError(
                    f'the certificates for {entry.url} are unusable; give PEM or DER files, a key '
                    "without a password, and a URI in the certificate's subjectAltName"
                ) from error
        return client

    async def _secure(self, client: Any) -> None:
        own, key, server = (
            uacrypto.CertProperties(data, 'pem' if b'-----BEGIN' in data else 'der')
            for data in map(self._file, CERTIFICATE_FILES)
        )
        certificate = await uacrypto.load_certificate(own.path_or_content, own.extension)
        names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        client.application_uri = names.get_values_for_type(x509.UniformResourceIdentifier)[0]
        policy = getattr(security_policies, f'SecurityPolicy{self._entry.security}')
        await client.set_security(policy, own, key, server_certificate=server)

    def _password(self) -> str:
        if self._entry.password_file:
            return self._file('password_file').decode('utf-8-sig', 'replace').rstrip('\r\n')
        variable = self._entry.password_variable
        if variable not in os.environ:
            raise UnreachableError(f'{variable} is not set; set it to the password on each member')
        return os.environ[variable]

    def _file(self, field: str) -> bytes:
        path: Path = self._folder / getattr(self._entry, field)
        try:
            return read_limited(path)
        except OSError as error:
            raise UnreachableError(
                f'{field} {path} cannot be read ({error.strerror}); copy it to each member'
            ) from error


async def variant_type(data_type: Any) -> ua.VariantType:
    """Return the type in which values of a data type's node are written."""
    base = await get_base_data_type(data_type)
    return _ABSTRACT.get(base.nodeid.Identifier) or await data_type_to_variant_type(base)


async def _disconnect(client: Any) -> None:
    with suppress(Exception):  # The connection may be broken in any way.
        await asyncio.wait_for(client.disconnect(), CLOSE_S)
    with suppress(Exception):
        client.disconnect_socket()
