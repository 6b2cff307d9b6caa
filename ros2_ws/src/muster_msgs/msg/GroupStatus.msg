# One robot's state in one consensus group, with counts since its process started. Percentiles cover the
# newest 1024 durations, and are NaN if none was measured.

uint8 FOLLOWER=0
uint8 CANDIDATE=1
uint8 LEADER=2

string group                  # name of the group: that of the squad
uint8 role                    # FOLLOWER, CANDIDATE or LEADER
uint64 term
string leader                 # who this robot follows; empty when none is known
bool is_starting              # its first record is not durable yet: it takes no part
bool is_handing_over          # it leads, and is transferring leadership
bool is_forgetful             # its log was repaired: it neither votes nor leads until it follows a newly elected leader
string left_because           # why it has stopped participating, and the remedy; empty while it participates
uint64 commit_index           # newest entry agreed on, as far as this robot knows
uint64 applied_index          # newest entry that its ledger shows
uint64 last_index             # newest entry of its log
uint64 durable_index          # newest entry that survives a crash of this robot
uint64 snapshot_index         # newest entry that its snapshot covers; 0 = no snapshot
uint64 log_entries            # entries in memory; older ones are in the snapshot
uint64 log_bytes              # [bytes] approximate memory use of those entries
uint64 disk_bytes             # [bytes] on disk, of all files of the log
uint32 disk_segments          # files of the log
uint64 elections_stood
uint64 terms_led
uint64 snapshots_taken
uint64 snapshots_installed    # received from a leader
float64 commit_p50_s          # [s] from proposal to commitment, while it led
float64 commit_p99_s          # [s]
float64 write_p50_s           # [s] from decision to durable record, queueing included
float64 write_p99_s           # [s]
float64 write_pending_s       # [s] for which the oldest write has been under way; 0 = all are durable
float64 sync_p50_s            # [s] of one write with its fsync
float64 sync_p99_s            # [s]
float64 recent_sync_p99_s     # [s] the same, of the last minute only
