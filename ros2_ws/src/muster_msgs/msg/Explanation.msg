# Why a task was awarded to its robots, or why it has not been awarded.

string task_id
uint8 state                   # as in Task
uint32 attempt
string[] crew                 # the robots that have the task, or had it last; empty = none yet
string summary                # in words: who, when and why, or what it waits for
string how                    # "auction", "trade" or "backup"; empty = nothing is on record
uint32 number                 # of that auction or trade, in its leader's term
uint64 term
float64 awarded_at_s          # [s] node clock; 0 = never
float64 gain                  # [weighted s] what a trade saved the team, all its tasks taken together
Offer[] offers                # the winners' first, then the cheapest others
Refusal[] refusals            # robots that made no offer
string[] silent               # robots that were asked and did not answer in time
string[] waits_for            # for a waiting task: what it waits for, in words
