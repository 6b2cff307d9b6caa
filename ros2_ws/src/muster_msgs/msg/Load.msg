# A load that the team knows.

string name
string location               # place, station, robot, vehicle, load, handed_over, gone or unknown
string holder                 # name of that place, station, robot, vehicle or load; otherwise where it was last
Position[<=1] position        # empty unless a robot has reported one
string[] contents             # the loads that are in it
LoadEvent[] history           # oldest first
