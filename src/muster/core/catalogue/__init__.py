# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every alert and every kind of event, with its meaning for users.

`python tools/reference` writes the manual's tables from these rows, so their texts are Markdown.
Imports nothing else of muster.
"""
