# The team at a glance, by its leader, 1 Hz and on change, latched.

uint8 WORKING=0
uint8 FINISHING=1             # paused: robots finish their current tasks and start no new ones
uint8 HOLDING=2               # paused: robots stand still

builtin_interfaces/Time stamp
string team
string leader
uint64 term
uint64 commit_index
bool has_quorum
RobotSummary[] robots
uint32 tasks_pending
uint32 tasks_awarded
uint32 tasks_executing
uint32 tasks_done
uint32 tasks_failed
uint32 tasks_cancelled
uint8 pause                   # WORKING, FINISHING or HOLDING, as set by an operator
