# The lane between two neighbouring places of the roadmap.

string lane_from
string lane_to
