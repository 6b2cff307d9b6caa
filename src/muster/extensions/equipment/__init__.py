# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Links stations to real equipment: what `muster equipment` does.

`link` decides who reports a station and sends its commands. `opc_ua` and `workcells` implement its
`Device` for OPC UA and Open-RMF, `plant` opens them, and `service` runs the links.

May import `client` and everything below it.
"""
