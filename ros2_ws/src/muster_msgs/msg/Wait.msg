# Why a robot, a vehicle or a task waits.

string robot                  # empty for a task that has not started
string task_id                # empty for a robot without a task
string kind                   # e.g. "floor", "door", "station" or "predecessor"
string blocked_by             # name of the robot, task, person, place or thing; empty if it has none
string text                   # what follows "it waits for"
float64 since_s               # [s] team time; 0 = unknown
