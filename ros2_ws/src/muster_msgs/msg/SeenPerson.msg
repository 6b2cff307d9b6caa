# Somebody in a camera's picture, seen from the robot when the picture was taken.

float64 x                     # [m] ahead; in doubt, the nearest place that agrees with the picture
float64 y                     # [m] to the left
bool is_bound                 # the place is not measured
float64 farthest_x            # [m] with is_bound: they are here or nearer
float64 farthest_y            # [m]
