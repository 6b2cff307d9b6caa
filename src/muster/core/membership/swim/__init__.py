# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who lives: a failure detector without a centre, SWIM (Das, Gupta and Motivala, 2002) with the
extensions of Lifeguard (Dadgar, Phillips and Currey, 2018).

May import `core.membership`, `core.types` and `core.site`.
"""

from muster.core.membership.swim.config import SwimConfig
from muster.core.membership.swim.directory import Member
from muster.core.membership.swim.messages import Ack, Ask, Nack, Ping, Standing, SwimMessage
from muster.core.membership.swim.node import Noticed, SwimEffect, SwimNode, Tell

__all__ = [
    'Ack',
    'Ask',
    'Member',
    'Nack',
    'Noticed',
    'Ping',
    'Standing',
    'SwimConfig',
    'SwimEffect',
    'SwimMessage',
    'SwimNode',
    'Tell',
]
