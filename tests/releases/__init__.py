# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Skills, drivers and files of users, which an upgrade must not break."""
