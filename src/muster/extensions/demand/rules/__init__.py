# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Forecasts where and when work arrives, and prepares robots for it, under `idle: forecast`.

The *load* is the number of robots that the expected orders keep busy, at the duration of recent
tasks.

Idle robots take the parking places, or spots beside the lanes, with the shortest expected walk to
the orders that they can do. Robots that will soon be free nearby count too. A robot moves only if
the expected saving pays for the walk. Zones, narrow aisles and areas without radio are left free.

The number of robots that wait for work is the peak load plus three times its square root, and at
least one. The others only keep off the lanes. They sit down if there is a free `seat` and they
have the skill `sit_down`. They still bid.

In a lull, an idle robot uses a free dock as follows. Above 55 %, it makes no long detour for that.
A task may call it away, also on its walk to the dock.

A robot that is not needed in the next three minutes goes below 70 %, and charges to 95 %, or to 80
% if others are low. One that is needed goes below 45 %, and charges to 65 %.

A busy team would run low all at once. The team counts as busy when tasks pile up, or when the load
takes 90 % of the time that charging leaves. The emptiest robot then charges early enough that the
others will not queue, to 80 % at most. Only urgent tasks, deadlines and work with partners go
before that.

The leader only advises. Each robot still guards its own battery, and asks for docks and floor as
usual.

The walk to a waiting place has the lowest priority on the floor, and any task ends it. A robot
that is then asked to make room, or that cannot reach its place, stays where it is. Nobody walks
during a pause or without a leader.

May import what any service may.
"""
