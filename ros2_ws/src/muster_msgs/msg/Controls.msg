# What operators have set, and who waits for one; by the team's leader, on change, latched.

builtin_interfaces/Time stamp
string leader                 # robot name
uint64 term                   # Raft term of that leader; a former leader's message has a lower one
uint64 log_index              # ledger position that this shows
bool is_evacuating
bool is_shut_down
string[] paused               # robots that were paused singly; TeamStatus has the team's pause
Lane[] closed_lanes
HelpRequest[] help            # open requests, oldest first
Acknowledgement[] acknowledgements
Vehicle[] vehicles
string[] without_radio        # robots that are crossing an area in which they hear no stop
uint32 site_version           # 0 = the site was never changed
