# Current restrictions of a robot's body. Any node may publish them, such as a controller that has fallen back
# to a smaller model, or a temperature monitor. Publish on each change and once a second. The strictest source
# counts. A restriction lasts until its source or an operator lifts it.

string source                 # name of the publisher
float32 speed_factor          # [0..1] of its usual speed; 0: it must stand, and takes no work
string[] lost_capabilities    # capabilities from the team file that the robot lacks at present
string reason                 # text for operators; empty: no restriction
