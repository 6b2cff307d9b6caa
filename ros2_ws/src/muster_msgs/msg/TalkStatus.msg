# A robot's network traffic of one message kind, since its process started. Several messages can share an
# envelope; the envelopes' overhead is counted only in bytes_sent and bytes_received of RobotStatus.

string kind                   # e.g. "team.heartbeat"; see docs/reference/topics.md
uint64 sent                   # a message to the whole squad counts once
uint64 sent_bytes             # [bytes]
uint64 received
uint64 received_bytes         # [bytes]
