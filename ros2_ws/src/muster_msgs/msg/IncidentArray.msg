# The open incidents, most urgent first.

builtin_interfaces/Time stamp # team time
Incident[] incidents
