# One robot's answer to an EstopRequest, published on /team/estop_responses.

string request_id
string robot
bool success                  # the robot has done it
string message                # why not, or a warning
string challenge              # not empty: repeat the release with this challenge and a signature
string[] roster               # the members of the team that this robot knows; empty if it knows none yet
