# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An action client for processes that send goals for months."""

from __future__ import annotations

from typing import Any

import rclpy.action


class ActionClient(rclpy.action.ActionClient):
    """Some releases of rclpy register a second future for each goal, which never completes. It
    would stay in memory, and the executor would visit it whenever the client is ready."""

    def send_goal_async(self, *arguments: Any, **options: Any) -> Any:
        before = list(self._futures)
        answer = super().send_goal_async(*arguments, **options)
        for orphan in [one for one in self._futures if one is not answer and one not in before]:
            self.remove_future(orphan)
        return answer
