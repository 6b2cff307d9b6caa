# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The modelled people of drawn runs, who order work, maintain the team and make mistakes.

May import `simulation`.
"""
