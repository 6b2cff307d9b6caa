# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The section `vda5050` of a team file. May import the readers of YAML files, and `core`."""
