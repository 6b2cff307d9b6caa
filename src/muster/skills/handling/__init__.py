# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of skills that move loads: finding a load, telling it from others, and checking it.

May import what `muster.skills` may.

A robot delivers a load in these steps.

1. It walks towards the load until it sees it. It tries the first stop and the load's last known
  place, and looks for 5 s at each. If it finds nothing, the attempt fails with `NOT_FOUND`. If it
  sees no object at all, that uses no retry: the task waits for its load, and raises
  `task_keeps_failing`. A load that was lost on its way is not waited for, nor is that of a step
  with `optional` or `retries`, or of an order whose `retries` is not the default.
2. It grasps, and checks which load it has. It repeats a failed grasp and puts a wrong load back,
  for up to eight tries.
3. It reports the load's position every 2 m, so that a teammate finds it after a crash or a power
  cut. If the load slips, the robot goes back for it.
4. It sets the load down, and checks that it lies within 1 m of the destination, or within 2 m if
  no other station is nearer.

Steps 2 and 3 use none of the task's retries. Hands may take 30 s to close and 60 s to open. For
slower ones, give the task or step a `duration_s`, which is added. An interrupted delivery leaves
its load where it blocks nobody.
"""
