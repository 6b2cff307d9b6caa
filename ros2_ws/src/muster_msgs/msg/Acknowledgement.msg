# An operator has seen the alerts of this robot and code that were raised until then.

string robot
string code                   # of the alert, or its id
string by                     # the operator
float64 at_s                  # [s] team time
