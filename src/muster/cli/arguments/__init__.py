# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Options and argument types that several commands share.

May import `terminal`; no command.
"""
