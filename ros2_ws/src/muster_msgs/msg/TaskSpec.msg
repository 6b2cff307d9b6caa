# What is asked for. Times are in seconds of the team's node clock (simulated time when use_sim_time is set).

uint8 PRIORITY_LOW=50
uint8 PRIORITY_NORMAL=100
uint8 PRIORITY_HIGH=200

string kind                   # name of the skill that performs it, e.g. "inspect"
Stop[] stops                  # places visited, in this order
string[] capabilities         # a robot must have all of them, on top of what the skill itself requires
uint8 robots_needed 1         # 1 = a single robot; more = a coalition
float64 duration_s            # [s] estimated work at the stops, without travel
float64 energy_j              # [J] estimated energy of that work, without travel
uint8 priority 100            # 0 (last) to 255 (first)
float64 earliest_start_s      # [s] node clock before which its work does not begin; 0 means at once
float64 deadline_s            # [s] node clock by which it must have ended, or should have if it is soft; 0 means none
string[] predecessors         # ids of tasks that must be DONE first
bool exclusive true           # true: never executed by two robots at the same time
uint8 retries 2               # failed attempts that are tried again before the task is FAILED
string parameters             # JSON object handed to the skill; empty means {}
string requester              # who asked, for the record
Quantity[] quantities         # least amounts that a robot must have, e.g. payload_kg 8
float64 duration_spread_s     # [s] standard deviation of duration_s; 0 means that it is certain
bool deadline_is_soft         # true: may be missed, at late_cost; false: never planned to be missed
float64 late_cost 1.0         # [s/s] seconds of work that a second after a soft deadline counts for; 1 if not given
string[] starts_with          # ids of tasks that set out at the same moment, on other robots
TaskRole[] roles              # one for each of robots_needed, or none: all robots do the same
bool is_critical              # a second robot is kept ready for it
