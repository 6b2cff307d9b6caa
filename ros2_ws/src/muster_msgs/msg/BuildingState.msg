# The state of automatic doors and lifts, on /building/state. A controller names only those that it controls.

builtin_interfaces/Time stamp
string[] open_doors           # wide enough to pass
string[] shut_doors           # shut, or moving
string[] lifts
string[] lift_levels          # for each of lifts: where it stands with its doors open; empty otherwise
