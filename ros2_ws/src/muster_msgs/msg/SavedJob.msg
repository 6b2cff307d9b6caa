# A task or mission that is kept under a name.

string name
TaskSpec spec                 # its times count from each submission
