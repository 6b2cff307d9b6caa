# What one robot needs of doors and lifts now, on /building/requests. Repeated twice a second while it needs anything.

builtin_interfaces/Time stamp
string robot
string[] doors                # automatic doors to hold open; all others may close
string lift                   # the lift that the robot has reserved; empty: none
string level                  # where that lift is to go, and to hold its doors open
