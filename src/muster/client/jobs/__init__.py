# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a client does when it hears the robots themselves, over ROS or in a simulation.

Nothing here imports ROS. A `Link` supplies the clock and the messages.
"""
