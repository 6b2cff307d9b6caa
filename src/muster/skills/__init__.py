# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the humanoids can do, one class per task kind, as muster's skill protocol asks
(muster.execution.skills).

They know the world file, and what a `BodyView` tells; never the simulator. On a robot whose base
follows velocity commands and is localised they run as they are.

Some of the standard skills have these tolerances and rules.

- `go_to`: Stops within 15 cm and 10° of the last stop. It accepts less after 12 s, or if the spot
  is occupied.
- `inspect`: With `find`, half of the images must show the object. Objects within 1.5 m of the feet
  are out of view.
- `carry_together`: Submit with `--robots 2`. The robots exchange no messages: each picks its end
  by the same rule. Traffic control leads them as one body. If one stops, the other sets the beam
  down.
- `stand_by`: If the team file lists it, the leader creates this task whenever a robot reports a
  fall. A teammate then stands beside the fallen robot. One that falls silent without reporting one
  gets no visit.

May import `runtime` and `core`.
"""
