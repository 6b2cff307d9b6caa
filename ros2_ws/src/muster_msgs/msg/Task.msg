# A task as the ledger has it.

uint8 PENDING=0               # waits for an auction
uint8 AWARDED=1               # in a robot's schedule
uint8 EXECUTING=2             # under way
uint8 DONE=3
uint8 FAILED=4                # see detail
uint8 CANCELLED=5

string id                     # e.g. "task_0007"
string request_id             # id of the request that created the task
TaskSpec spec                 # what was asked for
TaskSpec[<=1] amended         # the changed spec, which applies once the present attempt is over; empty = unchanged
uint8 state                   # PENDING, AWARDED, EXECUTING, DONE, FAILED or CANCELLED
uint32 attempt                # fencing token: grows with every award and trade; 0 before the first
string robot                  # the robot that has the task or had it last, or the first of a coalition; empty before the first award
string[] crew                 # all robots of the present attempt, in the order of spec.roles
string backup                 # the robot that takes over a critical task if its robot fails; empty = none
string trouble                # why the present attempt cannot go on; its robots are stopping. Empty = all is well
string award_reason           # why this robot, in words
float64 award_cost            # [weighted s] marginal cost of the winning bid
uint8 failures                # attempts that ended in TASK_FAILED; the task fails at spec.retries + 1
string detail                 # last outcome or release, in words
float64 submitted_at_s        # [s] team time
float64 awarded_at_s          # [s] team time; 0 = never
float64 started_at_s          # [s] team time; 0 = never
float64 ended_at_s            # [s] team time; 0 = not yet
