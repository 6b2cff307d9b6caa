# A robot's report of its own state, 2 Hz, latched.

uint8 FOLLOWER=0
uint8 CANDIDATE=1
uint8 LEADER=2

builtin_interfaces/Time stamp
string robot
string squad
uint64 incarnation            # boots so far
uint32 process_id             # of the muster_robot process, on its own host
string host
bool is_fit                   # able to take work
string unfit_reason           # empty when fit
float64 x                     # [m] map frame
float64 y                     # [m] map frame
float64 yaw                   # [rad] map frame
float64 battery               # [0..1] state of charge
string[] capabilities         # those of the healthy robot
Quantity[] quantities         # those of the healthy robot
string[] lost_capabilities    # in its present mode
Quantity[] limits             # quantities that its present mode reduces, with their reduced values
float64 speed_factor          # [0..1] of its usual speed in its present mode
string task_id                # executing; empty when idle
uint32 attempt
string activity               # what the skill says it is doing
float64 progress              # [0..1] of that task
string[] schedule             # ids of awarded tasks, in the order they will be done
uint8 raft_role               # FOLLOWER, CANDIDATE or LEADER
uint64 term
string leader                 # who this robot follows; empty when none is known
uint64 commit_index
uint64 applied_index
float64 lease_remaining_s     # [s] left of the authority to do exclusive work; 0 = none
uint64 envelopes_sent
uint64 envelopes_received
uint64 envelopes_dropped      # malformed, foreign or replayed
GroupStatus[] groups          # its state in each consensus group that it is a member of
uint64 bytes_sent             # [bytes] of those envelopes, without what the transport adds
uint64 bytes_received         # [bytes]
TalkStatus[] talk             # its network traffic by kind of message
