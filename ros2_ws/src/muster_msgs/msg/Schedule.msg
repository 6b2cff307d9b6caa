# A recurring task: by an interval, by a cron expression, or as a standing order.

string name
TaskSpec spec                 # its times count from each occurrence
float64 every_s               # [s] 0 = not by an interval
string cron                   # five fields; empty = not by cron
string time_zone              # of cron
string whenever               # the station whose load or room makes it occur; empty = none
bool skips_missed             # missed occurrences make no task
bool skips_if_open            # an occurrence makes no task while the last one is open
float64 next_at_s             # [s] team time; 0 = no time is set
string last_task              # id of the newest task that it has made
uint64 tasks_made
