# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One model on several robots: whether that pays, and how its parts are put together again.

The strategies, and when each is useful:

- Whole model on each robot: Many requests arrive at once; use sharing.
- Pipeline: some layers each: The model does not fit one robot (`--room-mb`).
- Columns: part of a layer each: One call takes much longer than a network round trip.

`--write pipeline` or `--write columns` writes each part as a ladder. Request them with a recipe
such as `detector_1|detector_2a+detector_2b|detector_3`, where `|` chains parts and `+` joins their
columns. Intermediate results pass through the requesting robot, and `micro_batches` overlaps the
stages. Give each part to two robots to survive the loss of one.

A model is cut where a single activation passes. Splitting needs the `onnx` package, and a model
without 8-bit weights.

May import `core.inference`, `core.types` and `core.site`.
"""
