# One term of the cost that a task would add to a robot's schedule.

string name                   # e.g. "travel", or a term of the robot's own; docs/design/allocation.md lists them
float64 cost                  # [weighted s] below 0 where the task saves something
