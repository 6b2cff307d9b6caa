# The team's schedules and saved jobs, by its leader, on change, latched.

builtin_interfaces/Time stamp
string leader                 # robot name
uint64 term                   # Raft term of that leader; a former leader's message has a lower one
uint64 log_index              # ledger position that this shows
Schedule[] schedules
SavedJob[] jobs
