# A request that can end the cause of an incident.

string label                  # the text of its button
string operation              # such as "get_up" or "open_lane"
string arguments              # a JSON object
