# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""VDA 5050 on the wire: the messages of versions 2.0, 2.1 and 3.0, and the connection to a broker.

`codec` translates between MQTT messages and the values of the vehicles' service, without I/O.
Only `link` does I/O, and only it needs the extra `[vda5050]`.

A member without the broker starts and works, raises `broker_disconnected` with the cause, and
tries again every 0.5 s. A command is published at once or dropped, and never waits for the next
connection. A member drops these messages, with the alert `vehicle_message_dropped`:

- Malformed: It is no JSON, lacks a field that muster needs, names an unknown map, or has a
  position over 1 km from the site.
- Oversized: It has over 512 KiB. Also limit the packet size at the broker, since a member receives
  a message before it measures it.
- Stale: Its timestamp is older than the last one of its topic, or is the same and has a lower
  `headerId`. A retained state or order is stale too, as is a copy of the last state that comes
  over 2 s after it.

A vehicle's clock is compared only with itself. If it is set back, the vehicle is heard again when
it reconnects, or after 2 s of messages in rising order. A fresh state outranks a last will,
because some vehicles reconnect without saying `ONLINE`.

A received timestamp may lack its `Z`, and a factsheet may be empty. Every node has a position and
an allowed deviation of 0.3 m; only at a node with an action must the vehicle turn to an
orientation. Parameters whose value is null are left out.

Of a watched vehicle, muster also reads `visualization`, and the orders of the other system. It
therefore knows a release before the vehicle reports it, even if the vehicle's state has no node
positions.

The versions differ as follows.

- `2.0`: A parameter that is an object is sent as JSON text.
- `2.1`: The vehicle of `vda5050-sdk` 0.2.0 fails on a second action in a row at the node where it
  stands.
- `3.0`: Zones and requests are not used. An action in the state `RETRIABLE` counts as failed.
  `clearInstantActions` is sent when ten have gathered.

May import `runtime` and `core`.
"""
