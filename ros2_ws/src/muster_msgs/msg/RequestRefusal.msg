# A refused request with its code, published on /team/refusals beside the TaskResponse.

string request_id
string code                   # stable name of the cause, e.g. "not_found"; see docs/reference/requests.md
string task_id                # the task that the request was about, if there is one
string reason                 # why not, and the remedy
string answered_by            # robot name
