# What a camera ladder saw in one picture, on /<robot>/people_readings. Places are in base_footprint.

builtin_interfaces/Time stamp # of the picture, on the robot's clock
string source                 # the name of the ladder
SeenPerson[] people
float64[] floor_x             # [m] corners, counter-clockwise, of the floor on which a standing person would have been detected
float64[] floor_y             # [m]
float64 eye_x                 # [m] the point beneath the camera
float64 eye_y                 # [m]
string blindness              # why the picture shows nothing; empty if it does
bool is_delay_unknown         # the picture may be older than its stamp
