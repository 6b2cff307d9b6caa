# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The site editor behind the page: it changes the text of a world file, and checks the result.

It keeps no state, because the browser sends the text with every edit. May import `muster.core`,
`muster.runtime` and `muster.sites`; nothing of ROS.
"""
