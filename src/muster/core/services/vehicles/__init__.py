# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The stored types of `muster.extensions.vehicles`. Any part of the core may import them."""
