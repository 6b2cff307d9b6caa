# A robot's bid for a task.

string robot
bool won
float64 cost                  # [weighted s] the sum of the terms
CostTerm[] terms              # those that are not 0
