# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

