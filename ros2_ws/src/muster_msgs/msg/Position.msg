# A pose on one level of the site.

float64 x                     # [m] map frame
float64 y                     # [m] map frame
float64 yaw                   # [rad] map frame
string level                  # empty: the first level, or the only one
