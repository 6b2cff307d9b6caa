# An event, published by the robot at which it happened. Events are numbered per robot and incarnation, so a
# gap in the numbers reveals a missed one.

uint8 DEBUG=0
uint8 INFO=1
uint8 WARNING=2
uint8 ERROR=3

builtin_interfaces/Time stamp # node clock
string robot                  # the publisher
uint64 incarnation
uint64 sequence               # from 1, without gaps, per incarnation
uint8 severity
string kind                   # e.g. "task_awarded"; see docs/reference/events.md
string task_id                # empty when not about a task
uint32 attempt
string subject                # the robot that it is about; empty when that is the publisher
string detail                 # text for operators
string data                   # JSON object with further fields, for programs
