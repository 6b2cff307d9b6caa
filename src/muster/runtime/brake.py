# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether an operator has stopped a robot.

It is written down: a robot that crashes or is restarted while it is stopped stays so, until
somebody lets it go on.
"""

from __future__ import annotations

import os
from pathlib import Path

from muster.core.coordinator.base.effects import Report
from muster.core.ledger.history import Action, Archive
from muster.core.types import STOPPED as STOPPED
from muster.core.types import RequestId, RobotId, Severity, asked_by


class Brake:
    """One robot's.

    Parameters
    ----------
    file : is there while the robot is stopped; None: nothing outlives the process.
    """

    def __init__(self, file: Path | None = None) -> None:
        self._file = file
        self.is_pulled = self._is_written = file is not None and file.exists()

    def pull(self) -> None:
        """Stop the robot, at once and whatever happens."""
        self.is_pulled = True

    def write_down(self) -> str:
        """Have a stop outlive the process: why it will not, or nothing. Takes as long as the disk
        does."""
        if self._file is None or self._is_written:
            return ''
        try:
            with self._file.open('w') as file:
                file.write(f'{STOPPED}\n')
                file.flush()
                os.fsync(file.fileno())
            _sync(self._file.parent)
        except OSError as error:
            return f'{self._file} cannot be written ({error.strerror})'
        self._is_written = True
        return ''

    def release(self) -> str:
        """Let the robot go on; returned is why it cannot, or nothing."""
        if self._file is not None:
            try:
                self._file.unlink(missing_ok=True)
                _sync(self._file.parent)
            except OSError as error:
                return f'{self._file} cannot be removed ({error.strerror})'
        self.is_pulled = self._is_written = False
        return ''


def stop_records(
    robot: RobotId, request_id: RequestId, at: float, is_release: bool, is_verified: bool
) -> tuple[Archive, Report]:
    """What a robot archives and tells of a stop or a release."""
    by = asked_by(request_id)
    action = Action(
        request_id=f'{request_id}@{robot}',  # one request, but one record for each robot
        at=at,
        by=by,
        operation='release' if is_release else 'estop',
        accepted=True,
        arguments={'robot': robot, 'is_verified': is_verified},
    )
    data: dict[str, object] = {'by': by, 'request_id': request_id, 'is_verified': is_verified}
    return Archive(actions=(action,)), (
        Report('robot_released', subject=robot, data=data)
        if is_release
        else Report('robot_stopped', Severity.WARNING, subject=robot, data=data)
    )


def _sync(folder: Path) -> None:
    """Have what was made or removed in a folder outlive a power cut."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
