# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""What muster uses of Booster's library, for computers without it. Logs like the stand-in."""

import os
import threading
import time
from pathlib import Path
from types import SimpleNamespace as Values

FOLDER = Path(os.environ['STAND_IN_FOLDER'])
FallDownStateType = Values(IS_READY=0)
RobotMode = Values(kWalking=2, kSoccer=4)
ChannelFactory = Values(Instance=lambda: Values(Init=lambda domain, address: None))


class B1LocoClient:
    def __init__(self):
        self.Init = lambda: None
        self.GetMode = lambda: Values(mode=2)

    def GetUp(self):  # noqa: N802
        (FOLDER / 'fallen').unlink()

    def MoveCommand(self, vx, vy, wz):  # noqa: N802
        with (FOLDER / 'commands').open('a') as file:
            file.write(f'{time.monotonic()} {vx} inf\n')


def _subscriber(handler):
    def run():
        while True:
            fall = 2 * (FOLDER / 'fallen').exists()
            handler(Values(x=0.0, y=0.0, theta=0.0, soc=64.0, fall_down_state=fall))
            time.sleep(0.02)

    return Values(InitChannel=threading.Thread(target=run, daemon=True).start)


B1OdometerStateSubscriber = B1BatteryStateSubscriber = B1FallDownStateSubscriber = _subscriber
