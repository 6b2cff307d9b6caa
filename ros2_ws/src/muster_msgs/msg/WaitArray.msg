# The present waits of one robot, or of the tasks and vehicles of one group.

builtin_interfaces/Time stamp
string robot                  # the publisher
string group                  # the squad whose tasks these are; empty for the whole team, or a robot's own wait
Wait[] waits                  # empty: nothing waits
