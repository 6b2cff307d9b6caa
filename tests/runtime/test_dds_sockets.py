# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose DDS socket cannot be replaced says so, until the remedy has been applied."""

import pytest

from muster.runtime.processes import dds_sockets


@pytest.mark.parametrize(
    ('is_local', 'short_queue', 'warns'),
    [(False, '', True), (False, 'default', True), (False, 'wlan0', False), (True, '', False)],
)
def test_another_middleware_gets_the_remedy(tmp_path, monkeypatch, is_local, short_queue, warns):
    for name in ('default', 'lo', 'wlan0'):
        (tmp_path / name).mkdir()
        (tmp_path / name / 'unres_qlen_bytes').write_text(
            '4096' if name == short_queue else '212992'
        )
    monkeypatch.setattr(dds_sockets, 'NEIGHBOURS', tmp_path)
    renewal = dds_sockets.SocketRenewal(is_local=is_local)  # No Fast DDS socket follows.
    warning = renewal.start()
    renewal.stop()
    assert ('unres_qlen_bytes=4096' in warning) if warns else not warning
