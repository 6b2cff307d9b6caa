# One thing that has happened to a load.

string event                  # picked, lost, left, missing, delivered, released, found, removed or reported
float64 at_s                  # [s] team time
string task_id
string robot                  # empty if an operator has reported it
string where                  # a place, or else "x,y" or "x,y@level"
bool is_assumed               # the robot has not seen which load it was
