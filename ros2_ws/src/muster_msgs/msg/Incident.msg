# One cause that needs a person, with the alerts that follow from it.

uint8 LOW=0
uint8 MEDIUM=1
uint8 HIGH=2
uint8 CRITICAL=3

string id                     # made of the cause and the subject
string cause                  # the code of an alert, or a state such as "fallen" or "silent"
string subject
string subject_kind
uint8 priority
string title
string detail
string place                  # by a place that the map labels; empty if it has none
Position[<=1] where
string next_step
Remedy[] remedies             # several only if the step is a decision
string[] alert_ids            # each is "CODE:SUBJECT"
builtin_interfaces/Time since # team time; zero while that is not known
string view_of                # the cut-off robot that alone reports it, if any
uint32 returns                # how often it has come back soon after it had ended
bool is_acknowledged
