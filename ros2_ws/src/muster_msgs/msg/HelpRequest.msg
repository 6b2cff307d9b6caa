# A robot keeps its task and waits for a person.

string id
string robot
string task_id
uint32 step                   # of a mission, from 1; 0 for any other task
string cause                  # asked, stuck, fallen or out_of_retries
string reason                 # in words
Position position
float64 asked_at_s            # [s] team time
string helper                 # the person who has taken the request; empty = nobody yet
