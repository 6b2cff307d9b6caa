# A wheeled vehicle, as the team's leader sees it.

string name
bool is_commanded             # false: the team only keeps out of its way
bool is_heard
bool is_stopped               # by an operator's emergency stop
string unfit_reason           # empty when it takes work
Position[<=1] position        # where it was last heard; empty = never
float64 battery               # [0..1]; NaN = unknown
string activity
string task_id
string[] errors
