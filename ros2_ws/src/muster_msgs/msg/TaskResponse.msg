# The leader's answer, published on /team/task_responses once it is durable on a quorum.

string request_id             # id of the request that this answers
bool accepted                 # false: definitely nothing was changed, see reason
string task_id                # the task made or changed; empty for other requests
string reason                 # why not, and the remedy; empty when accepted
string answered_by            # robot name
