# A named amount that a robot has, or that a task requires.

string name                   # with its unit, e.g. "payload_kg" or "hands"
float64 value
