# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""VDA 5050 on the wire: the messages of versions 2.0, 2.1 and 3.0, and the connection to a broker.

`codec` translates between MQTT messages and the values of `muster.core.vehicles`, without I/O.
Only `link` does I/O, and only it needs the extra `[vda5050]`.

May import `runtime` and `core`.
"""
