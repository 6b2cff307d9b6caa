# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rules of the OPC UA specification that the press does not show, against asyncua's server."""

import asyncio
import socket
from pathlib import Path

import pytest
from asyncua import Server, ua

from muster.extensions.equipment.device import UnreachableError
from muster.extensions.equipment.opc_ua_session import Session
from muster.extensions.equipment.opc_ua_values import shows, status_name, variant
from muster.runtime.equipment_file import ServerEntry

NAMES = ('Number', 'Integer', 'UInteger', 'BaseDataType')


def test_flags_do_not_change_the_meaning_of_a_status():
    assert status_name(ua.StatusCodes.BadOutOfRange | 0x0600) == 'BadOutOfRange'


def test_a_null_text_is_an_empty_one():
    assert shows(ua.DataValue(ua.Variant(None, ua.VariantType.String)), '')


async def serve_and_read():
    with socket.socket() as probe:
        probe.bind(('127.0.0.1', 0))
        url = f'opc.tcp://127.0.0.1:{probe.getsockname()[1]}'
    server = Server()
    await server.init()
    server.set_endpoint(url)
    server.set_security_policy([ua.SecurityPolicyType.NoSecurity])
    index = await server.register_namespace('urn:a;b')
    for name in NAMES:
        kind = ua.NodeId(getattr(ua.ObjectIds, name))
        await server.nodes.objects.add_variable(ua.NodeId(name, index), name, 1, datatype=kind)
    await server.get_node('i=11705').write_value(ua.Variant(3, ua.VariantType.UInt32))
    nodes = [f'nsu=urn:a%3Bb;s={name}' for name in NAMES]
    session, sizes = Session(ServerEntry(url=url, security='none'), Path()), []
    async with server:
        async with session.connected() as client:
            read = client.uaclient.read
            client.uaclient.read = lambda x: sizes.append(len(x.NodesToRead)) or read(x)
        assert [shows(one, 1) for one in (await session.read(nodes)).values()] == [True] * 4
        assert max(sizes) == 3
        kinds = [variant(7, await session.type_of(x), x).VariantType.name for x in nodes]
        assert kinds == ['Double', 'Int64', 'UInt64', 'Int64']
        await server.get_node('i=2259').write_value(ua.Variant(5, ua.VariantType.Int32))
        with pytest.raises(UnreachableError, match='Test'):
            await session.read(nodes)
        await session.close()


@pytest.mark.slow
def test_escaped_namespaces_abstract_types_the_limit_of_reads_and_the_test_state():
    asyncio.run(serve_and_read())
