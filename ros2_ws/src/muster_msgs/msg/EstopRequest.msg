# Stops or releases robots without a leader. Publish on /team/estop until each robot has sent an EstopResponse.

string request_id             # unique per request; the part before the last slash names who asks
bool release                  # false: stop; true: release
string[] robots               # empty means all
string challenge              # signed release only: from the EstopResponse of the one robot named
uint8[] signature             # signed release only: Ed25519 of four lines: the text muster release 1, robot, challenge, request_id
