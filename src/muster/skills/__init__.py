# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the humanoids can do, one class per task kind, as muster's skill protocol asks
(muster.execution.skills).

They know the world file, and what a `BodyView` tells; never the simulator. On a robot whose base
follows velocity commands and is localised they run as they are.

May import `runtime` and `core`.
"""
