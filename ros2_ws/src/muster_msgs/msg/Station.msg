# A station, and the newest command to its equipment.

string name
string group
string state                  # ready, empty, full, faulty or unknown
string reason                 # for that state, in words
uint32 capacity
int32 count                   # loads in it; -1 = unknown
string[] loads                # those whose names are known
StationValue[] values
string[] claims               # tasks for which it keeps a load, room or itself
uint32 waiting                # tasks that wait for it or for its group
float64 valid_until_s         # [s] team time at which the state becomes unknown; 0 = never
string command                # name of the newest command; empty = none
string command_state          # pending, sent, done, failed or unknown
string command_task_id
