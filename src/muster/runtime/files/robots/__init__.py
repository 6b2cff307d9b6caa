# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robot model files, the descriptions (URDF) that they name, and the XML of URDF and SDF.

May import the other readers of `files`, but not the team file.
"""
